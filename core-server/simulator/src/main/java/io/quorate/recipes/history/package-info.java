/**
 * The history of a torture run and its checkers. The code is pure: it uses no clock, file or
 * thread.
 *
 * <p>Start with {@link io.quorate.recipes.history.Entry} and {@link
 * io.quorate.recipes.history.HistoryChecker}.
 */
@NullMarked
package io.quorate.recipes.history;

import org.jspecify.annotations.NullMarked;
