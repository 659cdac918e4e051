/**
 * Runs a session machine with real sockets and timers.
 *
 * <p>A client has one I/O thread, a Netty event loop. The session machine and the connection are
 * confined to it. Other threads look up host names. No code of the application runs here.
 *
 * <p>Starting point: {@link io.quorate.client.connection.SessionDriver}.
 *
 * <h2>Timeouts of a connection</h2>
 *
 * <p>The timeout for the TCP connection is the session timeout / (number of servers + 1), between
 * 0.1 s and 2 s. After a lost connection, it starts with at most 1 s, or twice the time that the
 * lost one took to connect. It grows with the number of timeouts, up to half of the session
 * timeout. A client that was delayed itself, for example by garbage collection, waits once more.
 *
 * <p>The handshake, including TLS, ends at the limit for silence, which is a tenth of the session
 * timeout and at least 1 s. While the server answers probes, the client waits for a third of the
 * session timeout, but for at most two thirds of the time until {@code safeUntil}. It never waits
 * less than for the TCP connection.
 *
 * <p>If a host name has several addresses, an attempt tries each one for 300 ms. The last or only
 * address gets three sockets in turn: for 300 ms, for 600 ms, and for the remaining time. A
 * Kubernetes service can thus choose another pod if the first one is gone.
 */
@NullMarked
package io.quorate.client.connection;

import org.jspecify.annotations.NullMarked;
