/**
 * The links between servers over TCP: one port, one authenticated connection per pair, checksummed
 * frames. The bytes are drawn in {@code docs/protocol-peer.md}.
 *
 * <p>Confined to the event loop that it shares with the node and with the client port.
 *
 * <p>Starting points: {@link io.quorate.server.transport.peer.NettyPeerTransport}, then {@code
 * PeerHandshake}, which knows neither sockets nor clocks.
 */
@NullMarked
package io.quorate.server.transport.peer;

import org.jspecify.annotations.NullMarked;
