package io.quorate.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.admin.AdminPages;
import io.quorate.server.admin.AdminServer;
import io.quorate.server.admin.MonitorPage;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.audit.JournalRecorder;
import io.quorate.server.backup.LastBackup;
import io.quorate.server.backup.LiveBackups;
import io.quorate.server.config.Need;
import io.quorate.server.config.Platform;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.metrics.Load;
import io.quorate.server.metrics.NodeMeters;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.metrics.StorageMeters;
import io.quorate.server.node.Node;
import io.quorate.server.node.NodeRunner;
import io.quorate.server.node.RealClock;
import io.quorate.server.node.RebuildingFaultHandler;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.security.Security;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.RetryingDisk;
import io.quorate.server.storage.file.StorageOptions;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.client.ClientListener;
import io.quorate.server.transport.client.ClientProtocol;
import io.quorate.server.transport.client.HttpProtocol;
import io.quorate.server.transport.client.Monitors;
import io.quorate.server.transport.client.PortMeters;
import io.quorate.server.transport.client.ServerInfo;
import io.quorate.server.transport.peer.NettyPeerTransport;
import io.quorate.server.transport.peer.PeerInquiries;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: a {@link NodeRunner} with its data directory, threads, ports and {@link
 * Frontends}. The command line and the test kit both start their servers with {@link #start}.
 *
 * <p>All methods are thread-safe.
 */
public final class QuorateServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateServer.class);

  /** A handover takes milliseconds unless a peer or a disk hangs. */
  private static final Duration DEPARTURE_MAX = Duration.ofSeconds(2);

  private final ServerConfig config;
  private final ServerOptions options;

  /** Serializes starts and stops, which the owner and the rebuilding thread can request. */
  private final Object lifecycle = new Object();

  @GuardedBy("lifecycle")
  private boolean closed;

  /** Replaced when the state has to be rebuilt. */
  private volatile Running running;

  // These continue during a rebuild.
  private final JournalRecorder recorder;
  private final Security security;
  private final LastBackup lastBackup;
  private final @Nullable AdminServer admin;
  private final Frontends.@Nullable Port dns;
  private volatile @Nullable WebConsole console;
  private volatile @Nullable HttpProtocol http;

  /** The parts that the node uses. They are closed after it, in reverse order. */
  private final List<AutoCloseable> belowNode = new ArrayList<>();

  /** The parts that use the node. They are closed before it, in reverse order. */
  private final List<AutoCloseable> aboveNode = new ArrayList<>();

  /** The sockets of a server, all bound. */
  private record Sockets(
      EventLoops loops,
      NettyPeerTransport peers,
      ClientListener clients,
      InetSocketAddress peerAddress,
      InetSocketAddress clientAddress) {}

  /**
   * All that runs, from one start to the next.
   *
   * @param opened closed in reverse order
   */
  private record Running(
      Sockets sockets,
      NodeRunner node,
      PeerInquiries inquiries,
      Monitors monitors,
      Supplier<Load> load,
      List<AutoCloseable> opened) {
    void close() {
      closeReversed(opened);
    }

    /** Tells nobody and drops what the log thread has not begun. */
    void kill() {
      node.kill();
      sockets.clients().kill();
      close();
    }
  }

  private QuorateServer(ServerConfig config, ServerOptions options) {
    this.config = FileDescriptors.fit(config.requireConsistent()).fittedToBudget();
    this.options = options;
    Running first = null;
    boolean started = false;
    // A rebuild must wait until the start is complete.
    synchronized (lifecycle) {
      try {
        recorder = new JournalRecorder(config, options.clock());
        belowNode.add(recorder);
        security = new Security(this.config, recorder::loginFailed);
        belowNode.add(security);
        requireAdminForClosedRoot(config);
        lastBackup = new LastBackup(config.dataDir());
        admin = config.admin().isOn() ? bindAdmin() : null;
        AdminServer metricsPort = config.zooKeeper().metricsPort() < 0 ? null : bindMetricsPort();
        Path ready = config.admin().readyFile();
        ReadyFile readyFile = ready == null ? null : above(new ReadyFile(ready, config.serverId()));

        first = open(this.config, null);
        running = first;
        showInStatus("");
        security.reportProblemsTo(this::showInStatus);
        Frontends.find(Frontends.Http.class).ifPresent(api -> http = above(api.start(this)));
        dns = config.dns().isOn() ? startDns() : null;
        first.sockets().clients().accept();

        Frontends.find(Frontends.Console.class).ifPresent(web -> console = above(web.start(this)));
        serveOperators(metricsPort, readyFile);
        started = true;
      } finally {
        if (!started) {
          Running opened = first;
          closeAround(opened == null ? () -> {} : opened::close);
        }
      }
    }
    LOG.info(
        "started; server={} version={} clients={} peers={} admin={} data={} servers={}",
        config.serverId(),
        release(),
        clientAddress(),
        peerAddress(),
        admin == null ? "off" : admin.address(),
        config.dataDir(),
        config.ensemble().servers());
    warnAboutSettings();
    warnAboutMachine();
  }

  private void showInStatus(String fileProblems) {
    ServerStatus.Host host =
        new ServerStatus.Host(
            admin == null ? 0 : admin.address().getPort(),
            config.tls().adminMode() != Need.OFF,
            security.firstExpiry().map(Instant::toEpochMilli).orElse(0L),
            Build.CURRENT.commit());
    post(
        node -> {
          node.setFileProblems(fileProblems);
          node.setHost(host);
        });
  }

  private <T extends AutoCloseable> T above(T part) {
    aboveNode.add(part);
    return part;
  }

  private Frontends.Port startDns() {
    Frontends.Dns frontend =
        Frontends.find(Frontends.Dns.class)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "dns.port is set, but quorate-dns is not on the class path."));
    return above(frontend.start(this));
  }

  private void serveOperators(@Nullable AdminServer metricsPort, @Nullable ReadyFile readyFile) {
    // A probe must not succeed before the HTTP API can answer.
    if (http != null && config.client().http() && (admin != null || readyFile != null)) {
      http.prepare();
    }
    LiveBackups backups = new LiveBackups(() -> running.node(), recorder, config, lastBackup);
    if (admin != null) {
      if (console != null) {
        admin.serve(console);
      }
      admin.start(pages(path -> running.monitors().atAdminPort(path)), backups);
    }
    if (metricsPort != null) {
      metricsPort.start(pages(path -> running.monitors().atMetricsPort(path)), backups);
    }
    if (readyFile != null) {
      AdminPages probes = pages(path -> null);
      readyFile.follow(() -> readyLine(probes.whyNotReady()));
    }
  }

  private String readyLine(String whyNotReady) {
    return whyNotReady.isEmpty()
        ? "Mode: " + ServerInfo.modeOf(status().toServerStatus(options.clock()))
        : whyNotReady;
  }

  private void warnAboutSettings() {
    if (config.zooKeeper().skipsAcl()) {
      LOG.warn(
          "ACCESS CONTROL IS OFF (zookeeper.skip.acl or skipACL). Any ZooKeeper client can read,"
              + " change and delete all znodes. server={}",
          config.serverId());
    }
    if (!config.unencryptedPorts().isEmpty()) {
      LOG.warn(
          "These ports accept plain text from other machines: {}. See docs/security.md to turn TLS"
              + " on. server={}",
          String.join(", ", config.unencryptedPorts()),
          config.serverId());
    }
  }

  private void warnAboutMachine() {
    if (Platform.isWindows()) {
      LOG.warn(
          "Use this server only for development. Java cannot sync a directory on Windows, so a"
              + " power failure can lose acknowledged writes. server={}",
          config.serverId());
    }
    long free = config.dataDir().toFile().getUsableSpace();
    if (free < config.storage().diskReserveBytes()) {
      LOG.warn(
          "The disk has only {} MiB free, but storage.disk.reserve is {} MiB. The ensemble refuses"
              + " writes if a majority has so little. Use a larger volume. server={} data={}",
          free >> 20,
          config.storage().diskReserveBytes() >> 20,
          config.serverId(),
          config.dataDir());
    }
    String withoutEpoll = EventLoops.whyWithoutEpoll();
    if (!withoutEpoll.isEmpty()) {
      LOG.info(
          "Using the slower sockets of the JDK, because Netty's native library cannot be loaded:"
              + " {}. It needs a writable java.io.tmpdir without noexec; server={}",
          withoutEpoll,
          config.serverId());
    }
  }

  /** Nobody could ever create a znode in a new ensemble with a closed root and without an admin. */
  private static void requireAdminForClosedRoot(ServerConfig config) {
    if (config.auth().closesRoot()
        && !config.hasAdmin()
        && !RealDisk.hasHistory(config.dataDir())) {
      throw new IllegalArgumentException(
          "auth.required reserves the root of a new ensemble for admins, but no admin can log in,"
              + " so nobody could create a znode. Set auth.admins to an identity that this server"
              + " can verify, or set auth.open.root = on.");
    }
  }

  private @Nullable AdminServer bindAdmin() {
    AdminServer server =
        new AdminServer(
            AdminServer.Options.of(config.admin().bind(), config.admin().port()),
            security,
            "quorate-" + config.serverId() + "-admin");
    try {
      server.bind();
      aboveNode.add(server);
      return server;
    } catch (UncheckedIOException e) {
      server.close();
      if (options.needsAdminPort()) {
        throw e;
      }
      LOG.warn(
          "Starting without the admin endpoints; server={}: {}", config.serverId(), e.getMessage());
      return null;
    }
  }

  private AdminServer bindMetricsPort() {
    AdminServer server =
        new AdminServer(
            AdminServer.Options.of(
                config.zooKeeper().metricsBind(), config.zooKeeper().metricsPort()),
            security,
            "quorate-" + config.serverId() + "-metrics");
    aboveNode.add(server);
    server.bind("metrics port", " (zookeeper.metrics.port; in a zoo.cfg metricsProvider.httpPort)");
    return server;
  }

  private AdminPages pages(Function<String, @Nullable MonitorPage> monitors) {
    Supplier<String> scrape =
        options.meters() instanceof PrometheusMeterRegistry prometheus ? prometheus::scrape : null;
    return new AdminPages(
        this::status,
        this::logBusyNanos,
        options.clock(),
        scrape,
        monitors,
        () -> dns == null ? "" : dns.whyNotReady());
  }

  /** Opens and starts everything. Closes it again if a part fails. */
  private Running open(ServerConfig at, @Nullable Divergence rebuilt) {
    List<AutoCloseable> opened = new ArrayList<>();
    boolean started = false;
    try {
      Sockets sockets = bind(at.client().port(), opened);
      RealDisk disk = RealDisk.open(at.dataDir());
      opened.add(disk);
      StorageLogger log = new StorageLogger(at.serverId());
      RetryingDisk retrying = new RetryingDisk(options.disk().apply(disk));
      Storage storage = new FileStorage(retrying, at.serverId(), storageOptions(at), log::found);
      opened.add(storage);
      NodeMeters meters = new NodeMeters(options.meters(), options.clock(), at.serverId());
      StorageMeters storageMeters = new StorageMeters(options.meters(), at.serverId());
      ServerInfo info = info(sockets);
      meters.registerFiles(info.logBytes(), info.snapshotBytes());
      NodeRunner node =
          new NodeRunner(
              sockets.loops().next(),
              at,
              options.versions(),
              replicaConfig(at),
              storage,
              options.clock(),
              new SecureRandom()::nextLong,
              new RebuildingFaultHandler(at.serverId(), this::rebuild, options.faults()),
              List.of(
                  new NodeLogger(at.serverId()),
                  log,
                  meters,
                  recorder,
                  storageMeters,
                  options.observer()));
      opened.add(node);
      node.start(sockets.peers(), rebuilt);
      PeerInquiries inquiries =
          new PeerInquiries(
              sockets.peers(),
              node,
              StatusRelay.responder(
                  () -> node.status().toServerStatus(options.clock()), this::answerPeer));
      sockets.peers().start(inquiries);
      Monitors monitors =
          sockets
              .clients()
              .start(
                  node,
                  new StatusRelay(inquiries),
                  Frontends.find(ClientProtocol.Factory.class)
                      .map(frontend -> frontend.start(info))
                      .orElse(ClientProtocol.NONE),
                  () -> http,
                  options.faults());
      if (at.storage().diskReserveBytes() > 0) {
        retrying.waitForRoom(node::waitsForRoom);
      }
      started = true;
      return new Running(
          sockets, node, inquiries, monitors, () -> meters.load(storageMeters), opened);
    } finally {
      if (!started) {
        closeReversed(opened);
      }
    }
  }

  // ---- divergence ------------------------------------------------------------------------------

  /**
   * Restarts everything at the same addresses, with the snapshots and the log that can be trusted.
   */
  private void rebuild(Divergence divergence) {
    synchronized (lifecycle) {
      if (!closed) {
        Running before = running;
        before.kill();
        ServerMeters.removeAll(options.meters(), id());
        running = open(atSamePort(before.sockets()), divergence);
        running.sockets().clients().accept();
      }
    }
  }

  /** Clients know the port that the first start has chosen. */
  private ServerConfig atSamePort(Sockets sockets) {
    return config.with("client.port", sockets.clientAddress().getPort());
  }

  private ServerInfo info(Sockets sockets) {
    return new ServerInfo(
        atSamePort(sockets),
        Build.CURRENT.version(),
        () -> RealDisk.logBytes(config.dataDir()),
        () -> RealDisk.snapshotBytes(config.dataDir()),
        options.meters());
  }

  /** Returns the version and the commit of this program, for logs, metrics and the console. */
  public static String release() {
    return Build.CURRENT.label();
  }

  /**
   * Starts a server. On return, its storage is recovered and its ports are open. It serves clients
   * when it has found a quorum.
   *
   * @throws IllegalArgumentException if the configuration, or a file that it names, is invalid
   * @throws java.io.UncheckedIOException if a port cannot be opened; the message contains the port
   * @throws io.quorate.server.storage.StorageException if the data directory is in use or cannot be
   *     used; the message contains it
   */
  public static QuorateServer start(ServerConfig config, ServerOptions options) {
    return new QuorateServer(config, options);
  }

  /** Opens the ports. This comes first, because it fails if the server is running already. */
  private Sockets bind(int clientPort, List<AutoCloseable> opened) {
    // One thread for all sockets and the node, so that no message has to wake a second one.
    EventLoops loops = EventLoops.start("quorate-" + config.serverId() + "-node", 1);
    opened.add(loops);
    ServerMeters meters = new ServerMeters(options.meters(), config.serverId());
    meters.gauge(
        "quorate.server.tls.expiry.seconds",
        "Time until this server's certificate or its CA expires; NaN without TLS.",
        security::secondsUntilExpiry);
    meters.gauge(
        "quorate.server.audit.lost", "Audit lines lost since the start.", recorder::lostLines);
    meters.gauge(
        "quorate.server.backup.age.seconds",
        "Age of the last quorate backup from this server; +Inf without one.",
        lastBackup::ageSeconds);
    meters.gauge("quorate.server.release", "Always 1.", () -> 1, "version", release());
    NettyPeerTransport peers =
        new NettyPeerTransport(
            security,
            loops,
            new RealClock(),
            new SecureRandom()::nextLong,
            meters,
            options.faults());
    opened.add(peers);
    ClientListener clients = new ClientListener(security, loops, new PortMeters(meters));
    opened.add(clients);
    return new Sockets(loops, peers, clients, peers.bind(), clients.bind(clientPort));
  }

  private static void closeReversed(List<AutoCloseable> opened) {
    for (int i = opened.size() - 1; i >= 0; i--) {
      try {
        opened.get(i).close();
      } catch (Exception e) {
        LOG.warn("A part of the server could not be closed.", e);
      }
    }
  }

  // ---- configuration of the parts --------------------------------------------------------------

  private static StorageOptions storageOptions(ServerConfig config) {
    return new StorageOptions(
        config.storage().segmentBytes(),
        config.storage().snapshotsKept(),
        config.storage().logKeptBytes(),
        config.storage().diskReserveBytes(),
        config.ensemble().servers().size() == 1);
  }

  private static ReplicaConfig replicaConfig(ServerConfig config) {
    Membership membership = MembersZnode.membershipOf(config.ensemble().servers());
    long electionNanos = config.ensemble().electionTimeout().toNanos();
    return new ReplicaConfig(
        config.serverId(),
        membership,
        config.ensemble().heartbeatInterval().toNanos(),
        electionNanos,
        2 * electionNanos,
        config.staysWhenRemoved(),
        config.ensemble().needsImport(),
        config.foundingDelay().toNanos(),
        config.restoreDelay().toNanos(),
        new ReplicaConfig.Limits(config.withinBudget(ReplicaConfig.Limits.TAIL_CACHE_BYTES)));
  }

  // ---- while it runs ---------------------------------------------------------------------------

  /** The id of this server. */
  public int id() {
    return config.serverId();
  }

  /** The address for clients. */
  public InetSocketAddress clientAddress() {
    return running.sockets().clientAddress();
  }

  /** The address for the other servers. */
  public InetSocketAddress peerAddress() {
    return running.sockets().peerAddress();
  }

  /** The address of the admin endpoints; null if there are none. */
  public @Nullable InetSocketAddress adminAddress() {
    return admin == null ? null : admin.address();
  }

  /** The address for DNS queries; null if {@code dns.port} is off. */
  public @Nullable InetSocketAddress dnsAddress() {
    return dns == null ? null : dns.address();
  }

  /** Returns the status at the end of the last turn. */
  public NodeStatus status() {
    return running.node().status();
  }

  /** Leader, follower, observer, looking or unfounded. */
  public String role() {
    return status().replica().role().name().toLowerCase(Locale.ROOT);
  }

  /** Whether clients are served at the moment. */
  public boolean serves() {
    return status().serving();
  }

  /** Calls the node on its thread, soon; never if the server is closed before. Must not throw. */
  public void post(Consumer<Node> call) {
    running.node().post(call);
  }

  /** For tests: the connections with the other servers, which a test can cut. */
  public NettyPeerTransport peers() {
    return running.sockets().peers();
  }

  // ---- for the frontends -----------------------------------------------------------------------

  /** Returns the HTTP API, whose module must be on the class path. */
  public HttpProtocol http() {
    return Objects.requireNonNull(http, "quorate-http is not on the class path");
  }

  private CompletableFuture<byte[]> answerPeer(byte[] question) {
    WebConsole present = console;
    return present == null ? new CompletableFuture<>() : present.answerPeer(question);
  }

  public ServerConfig config() {
    return config;
  }

  public ServerOptions options() {
    return options;
  }

  public JournalRecorder recorder() {
    return recorder;
  }

  /** Returns the way to ask the consoles of the other servers. A rebuild replaces it. */
  public PeerInquiries inquiries() {
    return running.inquiries();
  }

  /** Returns the work of the node so far. A rebuild starts it at zero again. */
  public Load load() {
    return running.load().get();
  }

  /** Returns the time until the first certificate expires; NaN without TLS. */
  public double secondsUntilCertificateExpiry() {
    return security.secondsUntilExpiry();
  }

  /** Returns how long the log thread has waited for the disk; 0 if it does not. */
  public long logBusyNanos() {
    return running.node().logBusyNanos();
  }

  // ---- its end ---------------------------------------------------------------------------------

  /**
   * Hands over leadership, answers the accepted requests, moves the clients to other servers, and
   * closes this server. After two seconds or an interrupt, it skips to {@link #close}. Must not be
   * called on the node thread.
   */
  public void closeGracefully() {
    try {
      if (!running.node().depart(DEPARTURE_MAX)) {
        LOG.warn(
            "Shutting down before the handover is complete, because a server or a disk has not"
                + " answered for {} s; server={}",
            DEPARTURE_MAX.toSeconds(),
            config.serverId());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close();
  }

  /** Refuses the clients, finishes the work on the log, and closes everything. */
  @Override
  public void close() {
    end(
        ending -> {
          LOG.info("Shutting down on request; server={}", config.serverId());
          ending.close();
        });
  }

  /**
   * For tests: ends as if the process were killed. Clients hear nothing, and storage work that has
   * not begun is lost. On return, another server can open the data directory.
   */
  public void kill() {
    end(Running::kill);
  }

  private void end(Consumer<Running> ending) {
    synchronized (lifecycle) {
      if (!closed) {
        closeAround(() -> ending.accept(running));
        ServerMeters.removeAll(options.meters(), id());
      }
    }
  }

  @GuardedBy("lifecycle")
  private void closeAround(Runnable closeNode) {
    closed = true;
    closeReversed(aboveNode);
    closeNode.run();
    closeReversed(belowNode);
  }
}
