/**
 * The mechanisms that all recipes share. Applications do not use this package.
 *
 * <p>It has no threads: everything runs on the client's own callback threads.
 */
@NullMarked
package io.quorate.recipes.internal;

import org.jspecify.annotations.NullMarked;
