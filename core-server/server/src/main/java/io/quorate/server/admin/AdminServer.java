package io.quorate.server.admin;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.quorate.protocol.LogLimit;
import io.quorate.server.base.Invariant;
import io.quorate.server.config.Need;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.ListeningPort;
import io.quorate.server.transport.PendingConnections;
import io.quorate.server.transport.TlsDetector;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP port for probes, metrics, status, backups and the console, with a thread of its own.
 * Each connection gets one answer and is closed. Only the owner calls the methods.
 */
public final class AdminServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private static final int LINE_BYTES_MAX = 8 << 10;
  private static final int HEADER_BYTES_MAX = 8 << 10;

  /** Holds a value that is edited in the console. */
  private static final int BODY_BYTES_MAX = 128 << 10;

  private static final long CLOSE_MILLIS_MAX = 1_000;

  /**
   * @param bind host name or address of this machine
   * @param port 0 for any free port
   * @param connectionsMax a further connection closes an older one
   * @param deadline after which a connection is closed, unless it receives a backup
   */
  public record Options(String bind, int port, int connectionsMax, Duration deadline) {
    private static final int CONNECTIONS_MAX = 64;
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    public static Options of(String bind, int port) {
      return new Options(bind, port, CONNECTIONS_MAX, DEADLINE);
    }
  }

  private final Options options;
  private final Security security;
  private final EventLoops loops;

  private final PendingConnections opened;

  private final LogLimit logLimit = new LogLimit(10, TimeUnit.MINUTES.toNanos(1));

  /** Null until {@link #start}. */
  private volatile @Nullable Supplier<AdminHandler> handlers;

  private volatile @Nullable WebConsole console;
  private @Nullable Channel listener;

  /**
   * @param thread name of the thread that serves the port
   */
  public AdminServer(Options options, Security security, String thread) {
    this.options = options;
    this.security = security;
    opened =
        new PendingConnections(
            Math.min(options.connectionsMax(), security.config().client().pendingConnectionsMax()),
            evicted -> {});
    loops = EventLoops.start(thread, 1);
  }

  /**
   * Opens the port, which answers requests after {@link #start}.
   *
   * @throws UncheckedIOException if the port cannot be opened; the message contains the port
   */
  public void bind() {
    bind("admin port", " (admin.port = off does without; in a zoo.cfg admin.enableServer=false)");
  }

  /** Opens the port like {@link #bind()}, with another name and advice in the message. */
  public void bind(String name, String advice) {
    ServerBootstrap bootstrap = ListeningPort.bootstrap(loops, this::accept).group(loops.group());
    listener = ListeningPort.open(bootstrap, name, options.bind(), options.port(), advice);
  }

  /** Where the port listens. Illegal before {@link #bind}. */
  public InetSocketAddress address() {
    return (InetSocketAddress) Invariant.present(listener, "the port is not open").localAddress();
  }

  /** Begins to answer requests. Called once, after {@link #bind}. */
  public void start(AdminPages pages, BackupSource source) {
    BackupPage backups = new BackupPage(source, opened);
    handlers = () -> new AdminHandler(pages, backups, console, security);
    Invariant.present(listener, "the port is not open").config().setAutoRead(true);
  }

  /** Lets a console answer the requests for its paths. */
  public void serve(WebConsole webConsole) {
    console = webConsole;
  }

  private void accept(SocketChannel channel) {
    Supplier<AdminHandler> present = handlers;
    if (present == null) {
      Channels.close(channel);
      return;
    }
    opened.add(channel);
    Channels.after(
        channel,
        options.deadline(),
        () -> {
          if (opened.remove(channel)) {
            Channels.close(channel);
          }
        });
    Runnable http = () -> serveHttp(channel, present);
    Runnable tls =
        () -> {
          if (security.adminTls().mode() == Need.OFF) {
            reportTls(channel, "it uses TLS, but admin.tls is off");
            Channels.close(channel);
          } else {
            security.adminTls().accept(channel, http, reason -> reportTls(channel, reason));
          }
        };
    channel.pipeline().addLast(new TlsDetector(tls, http));
  }

  private void reportTls(Channel channel, String reason) {
    if (logLimit.permits(System.nanoTime())) {
      LOG.warn(
          "No TLS connection with {} at the admin port: {}.{}",
          channel.remoteAddress(),
          reason,
          logLimit.suppressed());
    }
  }

  private void serveHttp(Channel channel, Supplier<AdminHandler> present) {
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(
                new HttpDecoderConfig()
                    .setMaxInitialLineLength(LINE_BYTES_MAX)
                    .setMaxHeaderSize(HEADER_BYTES_MAX)))
        .addLast(new Aggregator())
        .addLast(present.get());
  }

  /** Passes a request that is too large on as malformed, because Netty's own answer has no body. */
  private static final class Aggregator extends HttpObjectAggregator {
    Aggregator() {
      super(BODY_BYTES_MAX);
    }

    @Override
    protected @Nullable Object newContinueResponse(
        HttpMessage start, int bytesMax, ChannelPipeline pipeline) {
      return HttpUtil.is100ContinueExpected(start) && !isContentLengthInvalid(start, bytesMax)
          ? super.newContinueResponse(start, bytesMax, pipeline)
          : null;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
      HttpMessage failed =
          new DefaultFullHttpRequest(oversized.protocolVersion(), HttpMethod.POST, "/");
      failed.setDecoderResult(
          DecoderResult.failure(
              new TooLongFrameException(
                  "Expected a body of at most " + BODY_BYTES_MAX + " bytes.")));
      context.fireChannelRead(failed);
    }
  }

  /** Closes the port, every connection and the thread. */
  @Override
  public void close() {
    Channel listening = listener;
    if (listening != null) {
      listening.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
    }
    opened.closeAll();
    loops.close();
  }
}
