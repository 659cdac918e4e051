package io.quorate.server.transport.peer;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.config.Need;
import io.quorate.server.config.Secret;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.peer.PeerInbox;
import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.security.Security;
import io.quorate.server.security.TlsPort;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.ListeningPort;
import io.quorate.server.transport.PendingConnections;
import io.quorate.server.transport.TlsDetector;
import io.quorate.tls.TlsHandshake;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Links to the other servers over TCP.
 *
 * <p>Of each two servers, the one with the higher id dials, and tries again until it succeeds. Both
 * prove that they know the shared secret before the link is up. With TLS, each also needs a
 * certificate for its host in the membership. A newer authenticated connection replaces an older
 * one, whose end this server may not have noticed.
 *
 * <p>A server that has lost its disk may not know its former peers. So an unknown server gets a
 * link as well if it passes the handshake. The replica accepts only greetings from such a stranger.
 *
 * <p>Confined to one event loop, which is the node's. Other threads call only {@link #bind}, {@link
 * #start}, {@link #mute} and {@link #close}, which wait for the loop.
 */
public final class NettyPeerTransport implements PeerTransport, AutoCloseable {

  /** Links with servers that this one does not know. */
  static final int STRANGERS_MAX = 16;

  private static final long CLOSE_MILLIS_MAX = 1_000;

  final int self;
  final EnsembleConfig config;
  final EventLoop loop;
  final NodeClock clock;
  final RandomSource random;
  final PeerLogger log;
  final PeerMeters meters;
  final TlsPort tls;
  private final List<byte[]> secrets;
  private final EventLoops loops;
  private final FaultHandler faults;
  private final PeerDialler dialler;
  private final Owner owner = new Owner();

  /** The links by the id of the peer. */
  private final TreeMap<Integer, PeerLink> links = new TreeMap<>();

  /** Accepted connections that are in their handshake. */
  private final PendingConnections unauthenticated;

  /** All sockets. Once it is closed, it closes those that are added. */
  private final ChannelGroup channels;

  /** Why the last handshake with a member has failed, unless a link was up since. */
  private final Map<Integer, String> refusals = new ConcurrentHashMap<>();

  /** The index of the secret with which each peer was dialled last, unless a link was up since. */
  private final Map<Integer, Integer> handshakes = new HashMap<>();

  private @Nullable PeerInbox inbox;
  private @Nullable Channel listener;

  /**
   * Opens nothing yet.
   *
   * @param random cryptographically secure, because the nonces come from it
   */
  public NettyPeerTransport(
      Security security,
      EventLoops loops,
      NodeClock clock,
      RandomSource random,
      ServerMeters meters,
      FaultHandler faults) {
    this.self = security.config().serverId();
    this.config = security.config().ensemble();
    this.tls = security.peerTls();
    this.secrets = config.acceptedSecrets().stream().map(Secret::bytes).toList();
    this.loops = loops;
    this.loop = loops.next();
    this.clock = clock;
    this.random = random;
    this.log = new PeerLogger(self, clock);
    this.meters = new PeerMeters(meters);
    this.faults = faults;
    int handshakesMax = security.config().client().pendingConnectionsMax();
    String crowded = "more than " + handshakesMax + " handshakes are in progress";
    this.unauthenticated =
        new PendingConnections(
            handshakesMax, channel -> refused(LinkRefusal.CROWDED, 0, channel, crowded));
    this.dialler = new PeerDialler(self, loop, loops.channelType());
    this.channels = new DefaultChannelGroup("peer connections", loop, true);
  }

  /**
   * Opens the peer port. Accepts no connection before {@link #start}.
   *
   * @return the address of the port
   * @throws UncheckedIOException if the port can't be opened; the message names it
   */
  public InetSocketAddress bind() {
    ServerBootstrap bootstrap =
        ListeningPort.bootstrap(loops, this::accept)
            .group(loop, loop)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true);
    Channel opened = ListeningPort.open(bootstrap, "peer port", config.bind(), config.port(), "");
    listener = opened;
    channels.add(opened);
    return (InetSocketAddress) opened.localAddress();
  }

  /** Begins to accept and to dial. */
  public void start(PeerInbox node) {
    Channel listening = Invariant.present(listener, "bind() comes before start()");
    loop.submit(
            () -> {
              inbox = node;
              listening.config().setAutoRead(true);
              links.values().forEach(PeerLink::dialNow);
            })
        .syncUninterruptibly();
  }

  @Override
  public void connect(List<EnsembleMember> peers) {
    Map<Integer, List<EnsembleMember>> byId =
        peers.stream().collect(Collectors.groupingBy(EnsembleMember::id));
    for (int id : List.copyOf(links.keySet())) {
      boolean stranger = link(id).isStranger();
      if (stranger == byId.containsKey(id)) { // the host of a stranger has not been checked
        link(id).close("server " + id + (stranger ? " is now known" : " is no longer a member"));
        links.remove(id);
      }
    }
    byId.forEach(
        (id, addresses) -> {
          PeerLink link = links.computeIfAbsent(id, added -> new PeerLink(added, this));
          link.setAddresses(addresses);
          if (inbox != null) {
            link.dialNow(); // a server that has just joined must not wait for the backoff
          }
        });
  }

  @Override
  public boolean hasAnsweredAllCalls() {
    return inbox != null && unauthenticated.isEmpty();
  }

  @Override
  public void send(int peer, byte[] body) {
    Invariant.check(loop.inEventLoop(), "messages are sent on the event loop");
    Invariant.check(
        body.length > 0 && body.length <= PeerFrames.BODY_BYTES_MAX,
        "peer message of 1 to %d bytes expected, found %d",
        PeerFrames.BODY_BYTES_MAX,
        body.length);
    PeerLink link = links.get(peer);
    if (link != null) {
      link.send(body);
    }
  }

  @Override
  public void flush() {
    links.values().forEach(PeerLink::flush);
  }

  @Override
  public void reset(int peer, String reason) {
    PeerLink link = links.get(peer);
    if (link != null) {
      link.down(reason);
    }
  }

  /**
   * Returns why the last handshake with a member has failed, unless a later one succeeded.
   * Thread-safe.
   */
  public Optional<String> refusalOf(int peer) {
    return Optional.ofNullable(refusals.get(peer));
  }

  /** Whether the configuration or a membership names the server. */
  boolean knows(int peer) {
    PeerLink link = links.get(peer);
    return link != null && !link.isStranger();
  }

  private boolean dialsItself(int caller) {
    return knows(caller) && link(caller).refusesCall();
  }

  private PeerLink link(int peer) {
    PeerLink link = links.get(peer);
    if (link == null) { // it was removed during its handshake
      throw new LinkRefusedException(
          LinkRefusal.UNKNOWN_PEER, "server " + peer + " is no longer a member");
    }
    return link;
  }

  /**
   * For tests: loses all messages to a peer while the link stays up.
   *
   * @param on false ends this and begins with a new link
   */
  public void mute(int peer, boolean on) {
    loop.submit(() -> link(peer).mute(on)).syncUninterruptibly();
  }

  /**
   * Reports that all links are down, and closes everything. Waits for this for at most two seconds.
   * The inbox hears nothing afterwards.
   */
  @Override
  public void close() {
    if (!loop.isShuttingDown()) {
      loop.submit(() -> links.values().forEach(link -> link.close("this server is closing")))
          .awaitUninterruptibly(CLOSE_MILLIS_MAX);
    }
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
    dialler.close();
  }

  // --- connections -------------------------------------------------------------------------------

  private void accept(SocketChannel channel) {
    channels.add(channel);
    unauthenticated.add(channel);
    Runnable begin =
        () ->
            begin(
                channel, PeerHandshake.acceptor(self, secrets, nonce(), this::dialsItself), false);
    if (tls.mode() == Need.OFF) {
      begin.run();
      return;
    }
    Runnable beginTls =
        () ->
            tls.accept(
                channel,
                begin,
                reason -> refused(LinkRefusal.TLS, EnsembleMember.NOBODY, channel, reason));
    channel.pipeline().addLast(new TlsDetector(beginTls, begin));
    limitTls(channel, EnsembleMember.NOBODY);
  }

  /** Begins one attempt. The link is told how it ends. */
  void dial(EnsembleMember peer, int attempt, boolean useTls, PeerLink link) {
    dialler.dial(
        peer, attempt, channel -> dialled(channel, peer.id(), useTls, link), link::unreachable);
  }

  private void dialled(Channel channel, int peer, boolean useTls, PeerLink link) {
    channels.add(channel);
    Runnable begin =
        () -> begin(channel, PeerHandshake.dialler(self, peer, nextSecret(peer), nonce()), true);
    if (!useTls) {
      begin.run();
      return;
    }
    tls.connect(
        channel,
        begin,
        reason -> {
          if (peer < self) {
            refused(LinkRefusal.TLS, peer, channel, reason);
          }
          link.handshakeFailed(true);
        });
    limitTls(channel, peer);
  }

  /** The dialler proves first, so it tries one secret in each handshake until a link is up. */
  private byte[] nextSecret(int peer) {
    return secrets.get(handshakes.merge(peer, 0, (last, first) -> (last + 1) % secrets.size()));
  }

  /** Closes a connection whose first byte or TLS handshake takes too long. */
  private void limitTls(Channel channel, int peer) {
    Channels.after(
        channel,
        config.handshakeTimeout(),
        () -> {
          if (channel.pipeline().get(PeerConnection.class) == null) {
            refused(
                LinkRefusal.DEADLINE,
                peer,
                channel,
                "no TLS handshake within " + config.handshakeTimeout().toMillis() + " ms");
            Channels.close(channel);
          }
        });
  }

  private void begin(Channel channel, PeerHandshake handshake, boolean dialled) {
    channel.pipeline().addLast(new PeerConnection(channel, owner, handshake, dialled, config));
  }

  private void refused(LinkRefusal why, int peer, Channel channel, String reason) {
    meters.refused(why);
    if (knows(peer)) {
      refusals.put(peer, reason);
    }
    // The log remembers each id, and anybody can claim any.
    log.refused(
        why,
        knows(peer) ? peer : EnsembleMember.NOBODY,
        String.valueOf(channel.remoteAddress()),
        reason);
  }

  private byte[] nonce() {
    ByteBuffer nonce = ByteBuffer.allocate(PeerHandshake.NONCE_BYTES);
    while (nonce.hasRemaining()) {
      nonce.putLong(random.nextLong());
    }
    return PeerVersion.announce(PeerVersion.NEWEST, nonce.array());
  }

  PeerInbox inbox() {
    return Invariant.present(inbox, "start() comes before the first link");
  }

  /** Assigns connections to links. */
  private final class Owner implements PeerConnection.Owner {
    @Override
    public void identified(PeerConnection connection) {
      int peer = connection.peer();
      if (connection.usesTls() && knows(peer)) {
        List<String> hosts = link(peer).hosts();
        HostNames names = HostNames.of(TlsHandshake.remoteChain(connection.channel()).get(0));
        if (hosts.stream().noneMatch(names::include)) {
          throw new LinkRefusedException(
              LinkRefusal.TLS,
              "server %d needs a certificate for %s, found one for %s"
                  .formatted(peer, String.join(" or ", hosts), names));
        }
      } else if (!connection.usesTls() && tls.mode() == Need.REQUIRED) {
        throw new LinkRefusedException(
            LinkRefusal.TLS,
            "server %d requires TLS, but server %d sends plain text; check its peer.tls and its log"
                .formatted(self, peer));
      }
    }

    @Override
    public void authenticated(PeerConnection connection) {
      unauthenticated.remove(connection.channel());
      refusals.remove(connection.peer());
      handshakes.remove(connection.peer());
      links.values().removeIf(link -> link.isStranger() && !link.isUp());
      if (!links.containsKey(connection.peer())
          && links.values().stream().filter(PeerLink::isStranger).count() >= STRANGERS_MAX) {
        throw new LinkRefusedException(
            LinkRefusal.UNKNOWN_PEER, STRANGERS_MAX + " unknown servers are already connected");
      }
      links
          .computeIfAbsent(connection.peer(), id -> new PeerLink(id, NettyPeerTransport.this))
          .up(connection);
    }

    @Override
    public void received(PeerConnection connection, byte[] body) {
      link(connection.peer()).received(connection, body);
    }

    @Override
    public void ended(PeerConnection connection, @Nullable LinkRefusal why, String reason) {
      // The server with the lower id dials only on the chance that its peer cannot.
      boolean expected =
          why == LinkRefusal.WRONG_DIRECTION
              || (connection.isDialled()
                  && connection.peer() > self
                  && !connection.isAuthenticated());
      if (why != null && !expected) {
        refused(why, connection.peer(), connection.channel(), reason);
      }
      PeerLink link = links.get(connection.peer());
      if (link != null) {
        link.ended(connection, reason);
      }
    }

    @Override
    public void failed(Throwable cause) {
      faults.fatal("peer transport", cause);
    }
  }
}
