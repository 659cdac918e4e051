package io.quorate.server.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.protocol.Framing;
import io.quorate.protocol.LogLimit;
import io.quorate.server.config.Need;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.PendingConnections;
import io.quorate.tls.TlsHandshake;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the protocol of a connection by its first bytes, so that all protocols share one port.
 *
 * <p>The native protocol begins with {@code D1 'Q' 'R' version}. TLS begins with {@code 0x16}, and
 * the first decrypted bytes then name the protocol. Other first bytes are offered to the {@link
 * ClientProtocol}. A connection that nobody serves, or that sends no bytes in time, is closed.
 */
final class ProtocolDetector {
  private static final Logger LOG = LoggerFactory.getLogger(ProtocolDetector.class);

  private static final int NATIVE = Framing.MAGIC >>> 24;

  private final ClientPort port;
  private final ClientProtocol other;
  private final Supplier<@Nullable HttpProtocol> http;

  /** The connections of ports with TLS, until their protocol is known. */
  private final PendingConnections handshakes;

  /** A port scan must not fill the log. */
  private final LogLimit logLimit = new LogLimit(10, TimeUnit.MINUTES.toNanos(1));

  /**
   * @param other serves the connections that are not native
   */
  ProtocolDetector(ClientPort port, ClientProtocol other, Supplier<@Nullable HttpProtocol> http) {
    this.http = http;
    this.port = port;
    this.other = other;
    int max = port.security().config().tls().handshakesMax();
    handshakes =
        new PendingConnections(
            max,
            channel ->
                reportTls(
                    channel,
                    "more than " + max + " handshakes are open (client.tls.handshakes.max)"));
  }

  ClientInbox inbox() {
    return port.inbox();
  }

  /**
   * Creates the first handler of a connection.
   *
   * @param admission called once, when the first bytes have arrived
   * @param tls of the port that has accepted it
   */
  ChannelHandler firstHandler(Supplier<Admission> admission, Need tls) {
    return new FirstBytes(admission, tls);
  }

  /** Creates the handler that serves a connection; null if no protocol begins like this. */
  private @Nullable ChannelHandler connection(ByteBuf start, Channel channel, Admission admission) {
    int firstByte = start.getUnsignedByte(start.readerIndex());
    if (isHttp(firstByte)) {
      HttpProtocol api = http.get();
      return api == null ? null : api.connection(port, admission);
    }
    if (firstByte != NATIVE) {
      return other.connection(firstByte, port, channel, admission);
    }
    // A client of another version is told which version this server has.
    return start.getUnsignedMedium(start.readerIndex()) == Framing.MAGIC >>> 8
        ? new NativeConnection(port, channel, admission)
        : null;
  }

  /** Appends the handlers for a TLS handshake, and for the first bytes after it. */
  private void beginTls(Channel channel, Admission admission) {
    Consumer<String> failed =
        reason -> {
          if (handshakes.remove(channel)) {
            reportTls(channel, reason);
          }
        };
    // The bytes are decrypted then, so no second handshake may follow.
    Runnable succeeded =
        () -> channel.pipeline().addLast(new FirstBytes(() -> admission, Need.OFF));
    port.security().clientTls().accept(channel, succeeded, failed);
    Duration timeout = port.config().handshakeTimeout();
    Channels.after(
        channel,
        timeout,
        () -> {
          if (handshakes.remove(channel)) {
            reportTls(channel, "the handshake did not finish within " + timeout.toMillis() + " ms");
            Channels.close(channel);
          }
        });
  }

  /** HTTP's methods are in upper case, and the four-letter words in lower case. */
  private static boolean isHttp(int firstByte) {
    return firstByte >= 'A' && firstByte <= 'Z';
  }

  private void reportTls(Channel channel, String reason) {
    port.meters().closed(PortMeters.Cause.TLS);
    if (logLimit.permits(System.nanoTime())) {
      LOG.warn(
          "No TLS connection with client {}: {}.{}",
          channel.remoteAddress(),
          reason,
          logLimit.suppressed());
    }
  }

  private void reportUnknown(Channel channel, int firstByte) {
    if (firstByte == TlsHandshake.FIRST_BYTE) {
      reportTls(channel, "it uses TLS, but client.tls is off");
    } else {
      port.meters().closed(PortMeters.Cause.UNKNOWN_PROTOCOL);
      LOG.debug(
          "client {}: closed, first byte 0x{} belongs to no known protocol",
          channel.remoteAddress(),
          Integer.toHexString(firstByte));
    }
  }

  /**
   * Waits for the first bytes, and replaces itself by the handler for them, which gets them again.
   */
  private final class FirstBytes extends ByteToMessageDecoder {
    private final Supplier<Admission> admission;
    private final Need tls;
    private @Nullable ScheduledFuture<?> deadline;

    FirstBytes(Supplier<Admission> admission, Need tls) {
      this.admission = admission;
      this.tls = tls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      deadline =
          Threads.after(
              context.executor(), port.config().handshakeTimeout(), () -> silent(context));
      if (tls != Need.OFF) {
        handshakes.add(context.channel());
      }
    }

    private void silent(ChannelHandlerContext context) {
      port.meters().closed(PortMeters.Cause.SILENT);
      LOG.debug("client {}: closed, no first bytes in time", context.channel().remoteAddress());
      Channels.close(context.channel());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      int firstByte = in.getUnsignedByte(in.readerIndex());
      if (firstByte == NATIVE && in.readableBytes() < Framing.MAGIC_BYTES) {
        return;
      }
      Channel channel = context.channel();
      if (firstByte == TlsHandshake.FIRST_BYTE && tls != Need.OFF) {
        beginTls(channel, admission.get());
        context.pipeline().remove(this);
        return;
      }
      ChannelHandler connection =
          tls == Need.REQUIRED ? refusal(in, channel) : connection(in, channel, admission.get());
      if (connection != null) {
        handshakes.remove(channel);
        context.pipeline().addLast(connection).remove(this);
        return;
      }
      if (tls != Need.REQUIRED) {
        reportUnknown(channel, firstByte);
      }
      in.skipBytes(in.readableBytes());
      Channels.close(channel);
    }

    /** Refuses plain text. Returns the handler that tells a native client why; null for others. */
    private @Nullable ChannelHandler refusal(ByteBuf start, Channel channel) {
      reportTls(channel, "it sends plain text, but this port requires TLS");
      int firstByte = start.getUnsignedByte(start.readerIndex());
      return firstByte == NATIVE || isHttp(firstByte)
          ? connection(start, channel, Admission.UNENCRYPTED)
          : null;
    }

    /** The connection ended before its protocol was known. */
    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      in.skipBytes(in.readableBytes());
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException)) {
        LOG.error(
            "Closed the connection of client {} after an unexpected error.",
            context.channel().remoteAddress(),
            cause);
      }
      Channels.close(context.channel());
    }
  }
}
