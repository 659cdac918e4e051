/**
 * Runs callbacks one at a time and in order.
 *
 * <p>Starting point: {@link io.quorate.client.dispatch.CallbackDispatcher}.
 */
@NullMarked
package io.quorate.client.dispatch;

import org.jspecify.annotations.NullMarked;
