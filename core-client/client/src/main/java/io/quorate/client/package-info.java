/**
 * The client: futures for every operation, and the same operations as blocking calls.
 *
 * <p>A client keeps a session with the ensemble, moves it to another server when a connection
 * fails, and opens a new session when it has lost one. Within a session, every write takes effect
 * at most once: the client numbers it and sends it again after a reconnect, and the server returns
 * the first result.
 *
 * <p><b>Threads.</b> Every method can be called on any thread. Methods that return a result of the
 * ensemble wait for it, unless their name ends in {@code Async}. Callbacks run one at a time on the
 * callback executor, never on the I/O thread. If one is slow, the others continue without it.
 *
 * <p>Starting points: {@link io.quorate.client.QuorateClient}, {@link io.quorate.client.Op}, {@link
 * io.quorate.client.QuorateException}. Libraries such as the recipes also use {@link
 * io.quorate.client.internal.ClientSpi}. The subpackages are internal: {@code session} contains the
 * logic of a session, {@code connection} its sockets, and {@code dispatch} its callback threads.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
