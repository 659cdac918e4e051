/**
 * The client port: accepting, limits, and what the connections of all protocols have in common.
 *
 * <p>All connections are served by the event loop that runs the node. They call the node as {@link
 * io.quorate.server.request.ClientInbox}.
 *
 * <p>Starting points: {@link io.quorate.server.transport.client.ClientListener}, {@link
 * io.quorate.server.transport.client.ClientSocket}.
 *
 * <h2>Limits</h2>
 *
 * <p>When there are too many silent connections or unfinished TLS handshakes, the busiest address
 * loses its oldest one. An attacker therefore displaces mostly its own connections.
 *
 * <p>Unread answers and incomplete requests are in direct memory, of which clients may use a
 * quarter. Above an eighth, each client gets one large answer at a time. At the limit, the server
 * closes the client that has held the most for the longest time.
 */
@NullMarked
package io.quorate.server.transport.client;

import org.jspecify.annotations.NullMarked;
