package io.quorate.server.transport.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.quorate.protocol.SocketFailure;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.threads.Worker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.function.Consumer;

/**
 * Finds the address of a peer and connects to it. Each attempt looks up the name again, because a
 * server may move. If a name has several addresses, they are tried in turn.
 *
 * <p>The system's resolver may block for long, so a lookup has a thread of its own.
 */
final class PeerDialler implements AutoCloseable {
  private static final int CONNECT_MILLIS_MAX = 1_000;

  /** Lookups that may hang before they delay the lookups of other peers. */
  private static final int LOOKUPS_MAX = 16;

  private final EventLoop loop;
  private final Class<? extends SocketChannel> channelType;
  private final Worker lookups;

  PeerDialler(int self, EventLoop loop, Class<? extends SocketChannel> channelType) {
    this.loop = loop;
    this.channelType = channelType;
    this.lookups = new Worker("quorate-" + self + "-peer-lookup", LOOKUPS_MAX);
  }

  /**
   * Begins one attempt.
   *
   * @param attempt counts up; chooses one of several addresses
   * @param connection called on the event loop with the new connection, to add its handlers
   * @param failed called on the event loop with the reason if there is no connection
   */
  void dial(
      EnsembleMember peer, int attempt, Consumer<Channel> connection, Consumer<String> failed) {
    lookups.execute(
        () -> {
          try {
            InetAddress[] found = InetAddress.getAllByName(peer.host());
            InetAddress next = found[Math.floorMod(attempt, found.length)];
            InetSocketAddress address = new InetSocketAddress(next, peer.peerPort());
            onLoop(() -> connect(address, connection, failed));
          } catch (UnknownHostException e) {
            onLoop(() -> failed.accept("name " + peer.host() + " has no address"));
          }
        });
  }

  private void onLoop(Runnable task) {
    if (!loop.isShuttingDown()) { // else this server was closed during the lookup
      loop.execute(task);
    }
  }

  private void connect(
      InetSocketAddress address, Consumer<Channel> connection, Consumer<String> failed) {
    new Bootstrap()
        .group(loop)
        .channel(channelType)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .handler(new ChannelInboundHandlerAdapter())
        .connect(address)
        .addListener(
            (ChannelFuture connected) -> {
              if (connected.isSuccess()) {
                connection.accept(connected.channel());
              } else {
                failed.accept(SocketFailure.reason(connected.cause()));
              }
            });
  }

  @Override
  public void close() {
    lookups.close();
  }
}
