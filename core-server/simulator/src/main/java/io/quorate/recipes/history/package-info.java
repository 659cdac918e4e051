/**
 * What clients and servers of a torture run went through, and whether it can be true. Pure: no
 * clock, no file, no thread.
 *
 * <p>Starting points: {@link io.quorate.recipes.history.Entry}, {@link
 * io.quorate.recipes.history.Checker}.
 */
@NullMarked
package io.quorate.recipes.history;

import org.jspecify.annotations.NullMarked;
