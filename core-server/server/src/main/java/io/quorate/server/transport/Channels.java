package io.quorate.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;

/** Calls on a channel whose future is not needed. The pipeline gets the exception of a failure. */
public final class Channels {
  private Channels() {}

  /** Closes at once, even if TLS has bytes to send; {@code channelInactive} follows. */
  @SuppressWarnings("FutureReturnValueIgnored") // see the class comment
  public static void close(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    (tls == null ? channel : tls).close();
  }

  /** Tells the other side that no more data follows. The connection can still receive. */
  public static void closeOutput(DuplexChannel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    ChannelFuture told = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
    told.addListener(done -> channel.shutdownOutput().addListener(shut -> {}));
  }

  /** Runs a task on the channel's loop after a delay, unless the channel closes before. */
  public static void after(Channel channel, Duration delay, Runnable task) {
    ScheduledFuture<?> timer = Threads.after(channel.eventLoop(), delay, task);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  /**
   * Runs a task on the channel's loop after the loop has served its other sockets. An exception
   * goes to the pipeline.
   */
  public static void later(Channel channel, Runnable task) {
    var unused =
        Threads.after(
            channel.eventLoop(),
            Duration.ZERO,
            () -> {
              try {
                task.run();
              } catch (Throwable e) {
                channel.pipeline().fireExceptionCaught(e);
              }
            });
  }

  /** Writes without a promise of its own; a failure comes as an exception in the pipeline. */
  @SuppressWarnings("FutureReturnValueIgnored") // see the class comment
  public static void write(Channel channel, Object message) {
    channel.write(message, channel.voidPromise());
  }
}
