/**
 * The mechanism of the work queue. ADR 0058 gives the reasons.
 *
 * <ul>
 *   <li>{@code QueueLayout}, {@code Ticket} and {@code Envelope} know the znodes, their names and
 *       their data.
 *   <li>{@code ItemProducer} sends the puts of a handle in order.
 *   <li>{@code ConsumerMachine} and {@code Lanes} decide when a consumer takes which items. They do
 *       no I/O.
 *   <li>{@code Taker} keeps a consumer registered, and {@code ConsumerSession} runs the machine for
 *       one registration. Its {@code Lookout} and {@code IdleOffer} wait for work, and its {@code
 *       Keeper} returns the items of dead consumers.
 *   <li>{@code QueueReader} and {@code QueueRepairs} serve operators.
 * </ul>
 *
 * <p>Producers and consumers run on the client's I/O thread. They never call the application there.
 */
@NullMarked
package io.quorate.recipes.queue.internal;

import org.jspecify.annotations.NullMarked;
