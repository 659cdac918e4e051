/**
 * Runs a session machine with real sockets and timers.
 *
 * <p>A client has one I/O thread, a Netty event loop. The session machine and the connection are
 * confined to it. Other threads look up host names. No code of the application runs here.
 *
 * <p>Starting point: {@link io.quorate.client.connection.SessionDriver}.
 */
@NullMarked
package io.quorate.client.connection;

import org.jspecify.annotations.NullMarked;
