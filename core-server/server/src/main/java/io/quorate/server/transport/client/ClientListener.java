package io.quorate.server.transport.client;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.Invariant;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.Need;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.ListeningPort;
import io.quorate.server.transport.PendingConnections;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Listens on the client ports, counts the connections, and gives each to its first handler.
 *
 * <p>The thread that owns the server calls the methods. They block for a limited time.
 */
public final class ClientListener implements AutoCloseable {
  /** Time that clients have to close their connections when the server closes. */
  static final long FAREWELL_MILLIS_MAX = 300;

  private static final long CLOSE_MILLIS_MAX = 1_000;
  private static final int BACKLOG = 4_096;
  private static final int ACCEPTS_MAX = 64;

  /** Reads of up to 64 KiB from one socket in a turn. The turn waits for those of all sockets. */
  private static final int READS_MAX = 2;

  /** Unsent bytes at which the server stops reading from a client, and continues. */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(64 << 10, 256 << 10);

  private final Security security;
  private final ClientConfig config;
  private final EventLoops loops;
  private final ConnectionRoom room;

  /**
   * The connections that have sent nothing yet, or that are being refused. They may use the room of
   * absent clients, and give way to newer ones. So they keep out neither a client nor a probe.
   */
  private final PendingConnections pending;

  private final PortMeters meters;
  private final ChannelGroup channels;
  private final List<Channel> listeners = new ArrayList<>();

  /**
   * Without {@code respectMaybeMoreData(false)}, Netty's epoll transport accepts one connection in
   * a turn, whatever the limit.
   */
  private final MaxMessagesRecvByteBufAllocator accepts =
      new ServerChannelRecvByteBufAllocator().respectMaybeMoreData(false);

  private volatile @Nullable ProtocolDetector detector;

  /** False during an election, which needs short turns. Confined to the event loop. */
  private boolean serves = true;

  /** Opens nothing before {@link #bind}. */
  public ClientListener(Security security, EventLoops loops, PortMeters meters) {
    this.security = security;
    this.config = security.config().client();
    this.loops = loops;
    this.meters = meters;
    this.room = new ConnectionRoom(config);
    this.pending =
        new PendingConnections(
            this::pendingMax, evicted -> meters.closed(PortMeters.Cause.TOO_MANY));
    this.channels = new DefaultChannelGroup("client connections", loops.next(), true);
    accepts.maxMessagesPerRead(acceptsPerTurn());
  }

  /**
   * Opens the client ports, which accept connections after {@link #accept()}.
   *
   * @param port replaces {@code client.port}
   * @return the address of {@code client.port}
   * @throws UncheckedIOException if the port cannot be opened; the message contains the port
   */
  public InetSocketAddress bind(int port) {
    TlsConfig tls = security.config().tls();
    InetSocketAddress address = bind(config.bind(), port, tls.clientMode());
    if (tls.clientPort() >= 0) {
      bind(
          Objects.requireNonNullElse(tls.clientBind(), config.bind()),
          tls.clientPort(),
          Need.REQUIRED);
    }
    return address;
  }

  private InetSocketAddress bind(String host, int port, Need tls) {
    ServerBootstrap bootstrap =
        ListeningPort.bootstrap(loops, channel -> accept(channel, tls))
            .group(loops.group())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.RECVBUF_ALLOCATOR, accepts)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_MAX))
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            // The default allocator does not pool buffers of a megabyte, and fills them with zeros.
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT);
    Channel opened = ListeningPort.open(bootstrap, "client port", host, port, "");
    listeners.add(opened);
    channels.add(opened);
    return (InetSocketAddress) opened.localAddress();
  }

  /**
   * Returns how many connections a port accepts in one turn. Turns are long during a failover, and
   * clients give up if they wait in the backlog. But a batch must fit into the room that is left
   * for {@link #pending} connections, or it would displace them before their first read.
   */
  private int acceptsPerTurn() {
    return serves ? Math.max(1, Math.min(ACCEPTS_MAX, pendingMax() / 4)) : 1;
  }

  private int pendingMax() {
    return room.left() + config.pendingConnectionsMax();
  }

  /**
   * Connects the ports to the node and the protocols.
   *
   * @param inbox the node
   * @param other serves the connections that are not native
   * @param http returns the HTTP API, which starts after the node
   * @param faults told when a connection cannot continue because of an error of the JVM
   * @return the HTTP pages of the other protocol
   */
  public Monitors start(
      ClientInbox inbox,
      MemberStatuses members,
      ClientProtocol other,
      Supplier<@Nullable HttpProtocol> http,
      FaultHandler faults) {
    Invariant.check(!listeners.isEmpty(), "bind() comes before start()");
    security.follow(other.files());
    ClientPort port = new ClientPort(inbox, security, meters, faults).relaying(members);
    detector = new ProtocolDetector(port, other, http);
    return other.monitors(port, listeners.get(0).eventLoop());
  }

  /** Begins to accept connections. Call it after {@link #start}. */
  public void accept() {
    listeners.forEach(listener -> listener.config().setAutoRead(true));
  }

  private void accept(SocketChannel channel, Need tls) {
    ProtocolDetector present = detector;
    if (present == null) {
      Channels.close(channel);
      return;
    }
    meters.opened();
    channel.closeFuture().addListener(closed -> meters.gone());
    channels.add(channel);
    channel.pipeline().addLast(present.firstHandler(() -> admit(channel), tls));
    pending.add(channel);
    present.inbox().ask(view -> serves = view.service() != ServerView.Service.NONE);
    accepts.maxMessagesPerRead(acceptsPerTurn());
  }

  /** Decides about a connection whose first bytes have arrived. */
  private Admission admit(SocketChannel channel) {
    InetAddress address = channel.remoteAddress().getAddress();
    Admission admission = room.enter(address);
    if (admission != Admission.SHED) {
      pending.remove(channel);
    }
    channel.closeFuture().addListener(closed -> room.leave(address, admission));
    return admission;
  }

  /**
   * Closes the port and all connections. Clients that the node has refused have {@link
   * #FAREWELL_MILLIS_MAX} to read the reason.
   */
  @Override
  public void close() {
    closePort();
    channels.newCloseFuture().awaitUninterruptibly(FAREWELL_MILLIS_MAX);
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }

  /** Closes everything at once, as the end of the process would. */
  public void kill() {
    closePort();
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }

  private void closePort() {
    listeners.forEach(listener -> listener.close().awaitUninterruptibly(CLOSE_MILLIS_MAX));
  }
}
