package io.quorate.client.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.util.concurrent.ImmediateExecutor;
import io.quorate.data.internal.Credential;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.SocketFailure;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.tls.TlsHandshake;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.StringJoiner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one of the addresses of a server. Encodes and decodes its messages.
 *
 * <p>Each address that it tries has its own channel. Confined to the I/O thread.
 */
@ChannelHandler.Sharable
final class ServerConnection extends ChannelInboundHandlerAdapter implements SessionIo.Link {
  /** The time for an address to accept the TCP connection at the first try. */
  private static final int CONNECT_MILLIS = 300;

  /**
   * How often the last address gets a new socket. A load balancer sends all packets of a socket to
   * the same server, even if that one is gone.
   */
  private static final int RETRIES_MAX = 2;

  /**
   * What an attempt needs from the resolver and from files.
   *
   * @param tls null for plain text
   * @param login null for none
   */
  record Target(
      List<InetAddress> addresses, @Nullable SSLContext tls, @Nullable Credential login) {}

  private final Bootstrap bootstrap;
  private final String host;
  private final int port;
  private final LinkedHashSet<InetAddress> tried;
  private final SessionIo.Events events;
  private final ArrayDeque<InetAddress> untried = new ArrayDeque<>();
  private final StringJoiner causes = new StringJoiner(", ");
  private @Nullable Channel channel;
  private @Nullable SSLContext tls;
  private @Nullable Credential login;
  private int retries;

  /** Whether an address has accepted the TCP connection. */
  private boolean connected;

  /** Whether the connection has failed or was closed. No events follow. */
  private boolean over;

  /**
   * @param tried the addresses of this host name that were tried so far, with the most recent one
   *     at the end
   */
  ServerConnection(
      Bootstrap bootstrap,
      String host,
      int port,
      LinkedHashSet<InetAddress> tried,
      SessionIo.Events events) {
    this.bootstrap = bootstrap;
    this.host = host;
    this.port = port;
    this.tried = tried;
    this.events = events;
  }

  // ---- connecting -------------------------------------------------------------------------------

  /** Connects to one of the addresses that a lookup has found. */
  void found(@Nullable Target target, @Nullable Throwable failure) {
    if (over) {
      return;
    }
    if (target == null || target.addresses().isEmpty()) {
      goDown(failure == null ? "unknown host" : SocketFailure.reason(failure));
      return;
    }
    tls = target.tls();
    login = target.login();
    tried.retainAll(target.addresses());
    untried.addAll(target.addresses());
    untried.removeAll(tried);
    untried.addAll(tried);
    connectNext();
  }

  private void connectNext() {
    InetAddress address = untried.remove();
    tried.remove(address);
    tried.add(address);
    // The last try has no limit of its own, so that a distant server can be reached.
    boolean limited = retries < RETRIES_MAX;
    ChannelFuture connecting =
        bootstrap
            .clone()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limited ? CONNECT_MILLIS << retries : 0)
            .handler(this)
            .connect(address, port);
    channel = connecting.channel();
    connecting.addListener(
        done -> {
          Throwable cause = done.cause();
          if (cause == null || over) {
            return;
          }
          if (limited && untried.isEmpty() && cause instanceof ConnectTimeoutException) {
            retries++;
            untried.add(address);
          } else {
            causes.add(SocketFailure.reason(cause));
          }
          if (untried.isEmpty()) {
            goDown(causes.toString());
          } else {
            connectNext();
          }
        });
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** Returns the channel if the connection is established; otherwise null. */
  private @Nullable Channel established() {
    Channel current = channel;
    return current != null && current.isActive() && !over ? current : null;
  }

  @Override
  public void write(ClientMessage message) {
    Channel to = established();
    if (to == null) {
      return;
    }
    byte[] body = NativeCodec.encode(message);
    ByteBuf frame = to.alloc().buffer(Framing.LENGTH_BYTES + body.length);
    frame.writeInt(body.length).writeBytes(body);
    var unused = to.write(frame, to.voidPromise());
  }

  @Override
  public void flush() {
    Channel to = established();
    if (to != null) {
      to.flush();
    }
  }

  @Override
  public void read(boolean wanted) {
    Channel from = established();
    if (from != null) {
      from.config().setAutoRead(wanted);
    }
  }

  @Override
  public void close() {
    flush();
    over = true;
    Channel open = channel;
    if (open != null) {
      var unused = open.close();
    }
  }

  // ---- receiving --------------------------------------------------------------------------------

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    var unused =
        added
            .pipeline()
            .addFirst(
                new LengthFieldBasedFrameDecoder(
                    Framing.BODY_BYTES_MAX, 0, Framing.LENGTH_BYTES, 0, Framing.LENGTH_BYTES));
    if (tls != null) {
      SSLEngine engine = tls.createSSLEngine(host, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS"); // checks the host name
      engine.setSSLParameters(parameters);
      added
          .pipeline()
          .addFirst(TlsHandshake.handlers(engine, ImmediateExecutor.INSTANCE, new Handshake()));
    }
  }

  /** Receives the result of the TLS handshake of one channel. */
  private final class Handshake implements TlsHandshake.Outcome {
    @Override
    public void succeeded() {}

    @Override
    public void failed(String reason) {
      if (connected) {
        goDown("TLS handshake failed: " + reason);
      }
    }
  }

  /**
   * Sends the magic and the login. The server answers a login only if it refuses it. TLS holds all
   * messages back until it has verified the server.
   */
  @Override
  public void channelActive(ChannelHandlerContext active) {
    connected = true;
    Channel to = active.channel();
    var unused = to.write(Unpooled.wrappedBuffer(Framing.magic()), to.voidPromise());
    if (login != null) {
      write(new ClientMessage.Auth(0, login.scheme(), login.bytes()));
    }
    events.up();
  }

  @Override
  public void channelRead(ChannelHandlerContext from, Object message) {
    ByteBuf frame = (ByteBuf) message;
    try {
      if (!over) {
        events.received(NativeCodec.decodeServer(frame.nioBuffer()));
      }
    } catch (ProtocolException e) {
      fail(from, "server fault: " + e.getMessage());
    } finally {
      frame.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext from) {
    events.idle();
  }

  @Override
  public void channelInactive(ChannelHandlerContext inactive) {
    goDown("closed by the server");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext failed, Throwable thrown) {
    fail(failed, SocketFailure.reason(thrown));
  }

  private void fail(ChannelHandlerContext failed, String cause) {
    goDown(cause);
    var unused = failed.close();
  }

  private void goDown(String cause) {
    if (!over) {
      over = true;
      events.down(cause);
      events.idle();
    }
  }
}
