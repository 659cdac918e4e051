/**
 * The requests of clients: sessions, order, reads, writes, watches and replies. Independent of the
 * protocol.
 *
 * <p>No Netty, no I/O. All classes are confined to the event loop that runs the node.
 *
 * <p>Starting points: {@link io.quorate.server.request.RequestPath}, {@link
 * io.quorate.server.request.ClientConnection}.
 */
@NullMarked
package io.quorate.server.request;

import org.jspecify.annotations.NullMarked;
