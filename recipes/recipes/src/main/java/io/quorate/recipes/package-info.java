/**
 * What all recipes have in common: a {@link io.quorate.recipes.Grant} is something that a client
 * holds, and a {@link io.quorate.recipes.Codec} converts values to bytes.
 *
 * <h2>Options</h2>
 *
 * <p>An option changes its recipe and returns the same object, so you can chain options in any
 * order or call them one by one. After the start or the first use of the recipe, an option throws
 * {@link java.lang.IllegalStateException}, and so does a second {@code start}.
 *
 * <ul>
 *   <li>A repeated option replaces the earlier value. Listeners, checks and conditions add up.
 *   <li>For two variants of a lock, create two recipes with the same path.
 *   <li>You can add {@code onChange}, {@code onProblem} and {@code onPresenceChange} at any time,
 *       because they first receive the current state.
 *   <li>A method such as {@code withPermits} is no option. It returns a view for single requests,
 *       and leaves the recipe unchanged.
 *   <li>Arguments such as {@code Instance}, {@code Strategy} and {@code Stages} are immutable
 *       values. Their methods return a new value.
 * </ul>
 *
 * <h2>Threads and failures</h2>
 *
 * <ul>
 *   <li>Recipes are thread-safe.
 *   <li>A method that declares {@link java.lang.InterruptedException} blocks. On a callback thread
 *       of the client it throws {@link java.lang.IllegalStateException} instead.
 *   <li>A method with the suffix {@code Async} does not block. Its future fails with the exceptions
 *       of the blocking method, but it may throw directly for an invalid argument or state.
 *   <li>Listeners run on the client's callback executor. Each gets its calls one after another.
 *   <li>Each request can fail with a {@link io.quorate.client.QuorateException}. It is an {@link
 *       io.quorate.client.UnavailableException} if no server answers in time, and an {@link
 *       io.quorate.client.OutcomeUnknownException} if a write may have been applied.
 * </ul>
 */
@NullMarked
package io.quorate.recipes;

import org.jspecify.annotations.NullMarked;
