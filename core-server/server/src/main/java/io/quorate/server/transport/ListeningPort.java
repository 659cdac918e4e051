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
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens ports.
 *
 * <p>If a port is in use, it tries again for a short time. The system may not have released the
 * port of a server that was killed a moment ago. It also waits for a host name to resolve, because
 * a container can start before its name is registered.
 */
public final class ListeningPort {
  private static final Logger LOG = LoggerFactory.getLogger(ListeningPort.class);

  private static final Duration NAME_WAIT_MAX = Duration.ofMinutes(2);
  private static final Duration NAME_PAUSE = Duration.ofMillis(500);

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
    InetSocketAddress address = resolve(what, host, port);
    long begin = System.nanoTime();
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    while (isInUse(bound)
        && System.nanoTime() - begin < TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
      bound = bootstrap.bind(address).awaitUninterruptibly();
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

  private static InetSocketAddress resolve(String what, String host, int port) {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      LOG.warn(
          "Waiting up to {} s for an address of the name {}, to open the {}.",
          NAME_WAIT_MAX.toSeconds(),
          host,
          what);
    }
    long begin = System.nanoTime();
    while (address.isUnresolved()) {
      if (System.nanoTime() - begin > NAME_WAIT_MAX.toNanos()
          || Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(
            new IOException(
                "%s %s:%d can't be opened: the name has no address".formatted(what, host, port)));
      }
      LockSupport.parkNanos(NAME_PAUSE.toNanos());
      address = new InetSocketAddress(host, port);
    }
    return address;
  }

  /** By the text: each transport has its own exception for it. */
  private static boolean isInUse(ChannelFuture bound) {
    return !bound.isSuccess()
        && String.valueOf(bound.cause().getMessage())
            .toLowerCase(Locale.ROOT)
            .contains("already in use");
  }
}
