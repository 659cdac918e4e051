/**
 * The client port: accepting, limits, and what the connections of all protocols have in common.
 *
 * <p>All connections are served by the event loop that runs the node. They call the node as {@link
 * io.quorate.server.request.ClientInbox}.
 *
 * <p>Starting points: {@link io.quorate.server.transport.client.ClientListener}, {@link
 * io.quorate.server.transport.client.ClientSocket}.
 */
@NullMarked
package io.quorate.server.transport.client;

import org.jspecify.annotations.NullMarked;
