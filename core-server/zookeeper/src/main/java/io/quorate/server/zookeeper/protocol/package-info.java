/**
 * Decodes the requests and encodes the replies of ZooKeeper's client protocol.
 *
 * <p>The formats are those of ZooKeeper 3.9. The page {@code docs/protocol-zookeeper.md} lists the
 * intended differences.
 *
 * <p>Starting points: {@link io.quorate.server.zookeeper.protocol.RequestCodec}, {@link
 * io.quorate.server.zookeeper.protocol.ReplyCodec}, {@link
 * io.quorate.server.zookeeper.protocol.Handshake}.
 */
@NullMarked
package io.quorate.server.zookeeper.protocol;

import org.jspecify.annotations.NullMarked;
