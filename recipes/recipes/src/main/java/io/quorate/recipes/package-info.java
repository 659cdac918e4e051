/**
 * What all recipes have in common: a {@link io.quorate.recipes.Grant} is something that a client
 * holds, and a {@link io.quorate.recipes.Codec} converts values to bytes.
 *
 * <h2>Threads and failures</h2>
 *
 * <ul>
 *   <li>Recipes are thread-safe. If a recipe has a {@code start} method, set its options first.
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
