package io.quorate.server.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.quorate.protocol.SocketFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Opens ports.
 *
 * <p>If a port is in use, it tries again for a short time. The system may not have released the
 * port of a server that was killed a moment ago.
 */
public final class ListeningPort {
  /** How long it waits for a port that is in use. */
  static final long WAIT_MILLIS_MAX = 2_000;

  private static final long PAUSE_MILLIS = 50;

  private ListeningPort() {}

  /**
   * Returns a bootstrap that passes each new connection to {@code accept}. Its port accepts nothing
   * until the caller turns auto-read on. The caller also sets the event loops.
   */
  public static ServerBootstrap bootstrap(EventLoops loops, Consumer<SocketChannel> accept) {
    return new ServerBootstrap()
        .channel(loops.serverChannelType())
        .option(ChannelOption.AUTO_READ, false)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                accept.accept(channel);
              }
            });
  }

  /**
   * Opens a port. Blocks while it waits for the port.
   *
   * @param what for the message: "client port"
   * @param hint for the message, after "can't be opened"; may be empty
   * @throws UncheckedIOException if the port can't be opened; the message names it
   */
  public static Channel open(
      ServerBootstrap bootstrap, String what, String host, int port, String hint) {
    bootstrap.option(ChannelOption.SO_REUSEADDR, true);
    long begin = System.nanoTime();
    ChannelFuture bound = bind(bootstrap, host, port);
    while (isInUse(bound)
        && System.nanoTime() - begin < TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
      bound = bind(bootstrap, host, port);
    }
    if (!bound.isSuccess()) {
      throw new UncheckedIOException(
          new IOException(
              "%s %s:%d can't be opened%s: %s"
                  .formatted(what, host, port, hint, SocketFailure.reason(bound.cause())),
              bound.cause()));
    }
    return bound.channel();
  }

  private static ChannelFuture bind(ServerBootstrap bootstrap, String host, int port) {
    return bootstrap.bind(new InetSocketAddress(host, port)).awaitUninterruptibly();
  }

  /** By the text: each transport has its own exception for it. */
  private static boolean isInUse(ChannelFuture bound) {
    return !bound.isSuccess()
        && String.valueOf(bound.cause().getMessage())
            .toLowerCase(Locale.ROOT)
            .contains("already in use");
  }
}
