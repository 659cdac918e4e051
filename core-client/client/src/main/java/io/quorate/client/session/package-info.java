/**
 * The logic of a session on the client. It has no sockets, threads or clock: it receives inputs and
 * returns outputs.
 *
 * <p>Confined to one thread, the I/O thread of the client. The package {@code client.connection}
 * runs it with real sockets, and the simulator with simulated ones.
 *
 * <p>Starting points: {@link io.quorate.client.session.SessionMachine}, {@link
 * io.quorate.client.session.SessionInput}, {@link io.quorate.client.session.SessionOutput}.
 */
@NullMarked
package io.quorate.client.session;

import org.jspecify.annotations.NullMarked;
