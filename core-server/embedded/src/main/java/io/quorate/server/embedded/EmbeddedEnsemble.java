package io.quorate.server.embedded;

import io.quorate.client.Drainable;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.status.NodeStatus;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble of real servers in this JVM, for tests of your application.
 *
 * <pre>{@code
 * try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3)) {
 *   QuorateClient client = ensemble.client("a");
 *   client.create("/a", bytes);
 *   ensemble.killLeader();
 *   client.get("/a");
 * }
 * }</pre>
 *
 * <p>The servers use sockets on loopback and files in a temporary directory. They replace a lost
 * leader within half a second. By default they do not sync their files: data survives {@link
 * #kill}, like SIGKILL, but not a crash of the machine. See {@link Builder#fsync}.
 *
 * <p>Every method waits until its effect is visible, at most {@link #WAIT_TIMEOUT}. Then it throws
 * an {@link IllegalStateException} that names the missing effect and the state of each server. Use
 * it from one thread at a time; only {@link #client} is thread-safe.
 *
 * <p>A method that takes the id of a server throws {@link IllegalArgumentException} if there is no
 * such server.
 */
public final class EmbeddedEnsemble implements AutoCloseable {
  /** Longest time that a method of this class waits. */
  public static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

  /** Shortest session timeout that the servers accept. */
  public static final Duration SESSION_TIMEOUT_MIN = Duration.ofMillis(750);

  /**
   * Session timeout of the clients that {@link #client} creates. A client survives if a busy
   * machine stops it for some seconds.
   */
  public static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int SERVERS_MAX = 9;

  private final FakeClock clock = new FakeClock();
  private final ServerClock serverClock = new ServerClock(clock);
  private final List<EmbeddedServer> servers;
  private final EnsembleDirectory directory;
  private final EnsembleClients clients;

  /** Ids of the servers that {@link #isolate} has disconnected. */
  private final Set<Integer> isolated = new TreeSet<>();

  private EmbeddedEnsemble(Builder wanted) {
    directory = EnsembleDirectory.open(wanted.directory);
    EnsembleTls tls = wanted.tls ? new EnsembleTls(directory) : null;
    clients = new EnsembleClients(clock, tls);
    ServerConfig base = tls == null ? wanted.config : tls.secure(wanted.config);
    servers =
        directory.configs(base, wanted.servers, wanted.observers).stream()
            .map(own -> new EmbeddedServer(own, wanted.fsync, serverClock, wanted.starter))
            .toList();
  }

  /**
   * Starts an ensemble, and waits until all servers serve clients.
   *
   * @param servers 1 to 9; three are usual
   * @return the ensemble, which you must close
   * @throws IllegalArgumentException if the number is out of range
   */
  public static EmbeddedEnsemble start(int servers) {
    return builder().servers(servers).start();
  }

  /** {@return a builder for an ensemble with other settings} */
  public static Builder builder() {
    return new Builder();
  }

  // ---- clients ---------------------------------------------------------------------------------

  /** {@return the addresses of all servers, running or not, for {@link QuorateClient#builder}} */
  public String connectString() {
    return servers.stream().map(EmbeddedServer::clientAddress).collect(Collectors.joining(","));
  }

  /**
   * {@return the address of one server}
   *
   * @param id one of the {@link #ids}
   */
  public String connectString(int id) {
    return server(id).clientAddress();
  }

  /**
   * {@return the base URL of one server's HTTP API, such as {@code http://127.0.0.1:15001}}
   *
   * @param id one of the {@link #ids}
   */
  public URI httpUri(int id) {
    return server(id).httpUri();
  }

  /**
   * {@return the address at which one server answers DNS queries, over UDP and TCP} It stays the
   * same after a restart.
   *
   * @param id one of the {@link #ids}
   * @throws IllegalStateException without the {@linkplain Builder#setting setting} {@code
   *     dns.services}
   */
  public InetSocketAddress dnsAddress(int id) {
    return server(id).dnsAddress();
  }

  /**
   * {@return a new client of all servers, which is closed with the ensemble}
   *
   * @param name the name of the client
   */
  public QuorateClient client(String name) {
    return client(clientBuilder(name));
  }

  /**
   * {@return a new client of one server, which is closed with the ensemble}
   *
   * @param id one of the {@link #ids}
   * @param name the name of the client
   */
  public QuorateClient clientOf(int id, String name) {
    return client(clients.builder(connectString(id), name));
  }

  /**
   * {@return a builder for a client with other settings} Pass it to {@link #client}.
   *
   * @param name the name of the client
   */
  public QuorateClientBuilder clientBuilder(String name) {
    return clients.builder(connectString(), name);
  }

  /**
   * {@return a new client, which is closed with the ensemble}
   *
   * @param builder usually from {@link #clientBuilder(String)}
   */
  public QuorateClient client(QuorateClientBuilder builder) {
    return clients.open(builder);
  }

  /**
   * {@return a directory with a client certificate, for {@link QuorateClientBuilder#tls(Path)}} See
   * {@link CertificateAuthority#issue} for its files.
   *
   * @param subject for example {@code CN=billing}, which gives the identity {@code x509:CN=billing}
   * @throws IllegalStateException without {@link Builder#tls}
   */
  public Path certificate(String subject) {
    return clients.certificate(subject);
  }

  // ---- servers ---------------------------------------------------------------------------------

  /** {@return the ids of all servers, running or not} */
  public List<Integer> ids() {
    return servers.stream().map(EmbeddedServer::id).toList();
  }

  /**
   * {@return whether the server is running}
   *
   * @param id one of the {@link #ids}
   */
  public boolean isRunning(int id) {
    return server(id).isRunning();
  }

  /** {@return the id of the leader, after waiting until one serves} */
  public int leader() {
    awaitLeader(WAIT_TIMEOUT);
    return leading().map(EmbeddedServer::id).orElseGet(this::leader);
  }

  private Optional<EmbeddedServer> leading() {
    return servers.stream().filter(s -> s.leads() && !isolated.contains(s.id())).findFirst();
  }

  /** {@return the ids of the running servers that vote and do not lead} */
  public List<Integer> followers() {
    int leader = leader();
    return servers.stream()
        .filter(server -> server.isRunning() && !server.isObserver() && server.id() != leader)
        .map(EmbeddedServer::id)
        .toList();
  }

  /** {@return the ids of the observers, running or not} */
  public List<Integer> observers() {
    return servers.stream().filter(EmbeddedServer::isObserver).map(EmbeddedServer::id).toList();
  }

  /**
   * Stops the leader like SIGKILL, so that its connections break.
   *
   * @return the id of the stopped server
   */
  public int killLeader() {
    int leader = leader();
    kill(leader);
    return leader;
  }

  /**
   * Stops a running server like SIGKILL.
   *
   * @param id one of the {@link #ids}
   * @throws IllegalStateException if the server is not running
   */
  public void kill(int id) {
    server(id).kill();
  }

  /**
   * Shuts a server down.
   *
   * @param id one of the {@link #ids}
   */
  public void stop(int id) {
    server(id).close();
  }

  /**
   * Starts a server with its files, and shuts it down before if it is running. The server may not
   * serve clients yet when this returns; see {@link #awaitServing}.
   *
   * @param id one of the {@link #ids}
   */
  public void restart(int id) {
    EmbeddedServer server = server(id);
    server.close();
    server.start();
    applyIsolation();
  }

  // ---- faults ----------------------------------------------------------------------------------

  /**
   * Disconnects a server from all other servers, but not from its clients, until {@link #heal}.
   * Several isolated servers are also disconnected from each other.
   *
   * @param id one of the {@link #ids}
   */
  public void isolate(int id) {
    server(id);
    isolated.add(id);
    applyIsolation();
  }

  /** Connects all servers again and returns when there is a leader. */
  public void heal() {
    isolated.clear();
    applyIsolation();
    List<EmbeddedServer> voters = servers.stream().filter(s -> !s.isObserver()).toList();
    if (2 * voters.stream().filter(EmbeddedServer::isRunning).count() > voters.size()) {
      awaitLeader(WAIT_TIMEOUT);
    }
  }

  private void applyIsolation() {
    for (EmbeddedServer one : servers) {
      for (EmbeddedServer other : servers) {
        if (one.isRunning() && one != other) {
          boolean cut = isolated.contains(one.id()) || isolated.contains(other.id());
          one.running().peers().mute(other.id(), cut);
        }
      }
    }
  }

  /**
   * Ends the session of a client as if its timeout had passed. Returns when all serving servers
   * have applied this. The client learns it from its server.
   *
   * @param client the client; this method first waits until it has a session
   */
  public void expireSession(QuorateClient client) {
    await("a session of client " + client.clientName(), () -> client.sessionId() != 0);
    expireSession(client.sessionId());
  }

  /**
   * Ends a session like {@link #expireSession(QuorateClient)}.
   *
   * @param sessionId the id of the session; nothing happens if it is not open
   */
  public void expireSession(long sessionId) {
    String end = "the end of session 0x%x".formatted(sessionId);
    await(end, () -> server(leader()).expire(sessionId));
    long appliedZxid = servers.stream().mapToLong(EmbeddedServer::appliedZxid).max().orElse(0);
    await(
        end + " at every server",
        () -> servers.stream().noneMatch(s -> s.serves() && s.appliedZxid() < appliedZxid));
  }

  /**
   * Pauses a client while the clocks continue, like SIGSTOP or a long pause of its JVM. Returns
   * when its I/O thread and its callbacks have stopped.
   *
   * @param client the client to pause
   * @return a subscription; close it to resume the client
   * @throws IllegalStateException if a callback is still running after 10 s
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Subscription freeze(QuorateClient client) throws InterruptedException {
    return clients.freeze(client);
  }

  // ---- time ------------------------------------------------------------------------------------

  /**
   * Advances the clocks by this time without waiting: an hour takes seconds. Connected clients keep
   * their sessions. Sessions of clients that are frozen, cut off or closed expire, as do znodes and
   * timeouts. Returns when the clients see the results.
   *
   * <p>This affects the servers, the clients that this ensemble created, and {@link #clock}. Other
   * clients use real time and may lose their sessions.
   *
   * @param duration the time that passes
   * @throws IllegalArgumentException if the time is negative
   */
  public void advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("time can only move forward, found " + duration);
    }
    new TimeLapse(clock, serverClock, servers, clients).pass(duration);
  }

  /**
   * {@return the clock that {@link #advance} moves forward, for code under test that uses a {@link
   * java.time.Clock}}
   */
  public FakeClock clock() {
    return clock;
  }

  // ---- waiting ---------------------------------------------------------------------------------

  /**
   * Waits until a server that is not isolated leads.
   *
   * @param atMost the longest time to wait
   */
  public void awaitLeader(Duration atMost) {
    await("a leader that serves", atMost, () -> leading().isPresent());
  }

  /**
   * Waits until there is one leader, and every running server serves clients. Ignores isolated
   * servers.
   */
  public void awaitServing() {
    // Followers go on serving until they notice that their leader is gone.
    await(
        "one leader, and every running server to serve",
        () -> {
          List<EmbeddedServer> connected =
              servers.stream().filter(s -> s.isRunning() && !isolated.contains(s.id())).toList();
          return connected.stream().allMatch(EmbeddedServer::serves)
              && connected.stream().filter(EmbeddedServer::leads).count() == 1;
        });
  }

  /**
   * Waits until the server serves clients.
   *
   * @param id one of the {@link #ids}
   */
  public void awaitServing(int id) {
    await("server " + id + " to serve", server(id)::serves);
  }

  /**
   * Waits until all running servers serve clients and have applied the same entries, and then
   * compares their states. No client may write meanwhile.
   *
   * @throws IllegalStateException if the states differ
   */
  public void awaitEqualStates() {
    awaitServing();
    Set<Long> digests = new HashSet<>();
    await(
        "equal positions of all running servers",
        () -> {
          digests.clear();
          Set<Long> positions = new HashSet<>();
          for (EmbeddedServer server : servers) {
            NodeStatus status = server.status();
            if (status != null) {
              positions.add(status.appliedZxid());
              // A server can apply entries that its own disk does not have yet.
              positions.add(Math.min(status.appliedZxid(), status.replica().durableZxid()));
              digests.add(status.digest());
            }
          }
          return positions.size() <= 1;
        });
    if (digests.size() > 1) {
      throw new IllegalStateException("the states differ: " + describe());
    }
  }

  /**
   * Waits for a condition, at most {@link #WAIT_TIMEOUT}.
   *
   * @param what describes the condition in the message of the exception
   * @param condition checked on the calling thread
   */
  public void await(String what, BooleanSupplier condition) {
    await(what, WAIT_TIMEOUT, condition);
  }

  /**
   * Checks a condition every few milliseconds until it is true.
   *
   * @param what describes the condition in the message of the exception
   * @param atMost the longest time to wait
   * @param condition checked on the calling thread
   * @throws IllegalStateException after {@code atMost}, or if the thread is interrupted; the
   *     message contains the state of each server
   */
  public void await(String what, Duration atMost, BooleanSupplier condition) {
    long end = System.nanoTime() + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException(
            "waited %d ms for %s; %s".formatted(atMost.toMillis(), what, describe()));
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for " + what);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * Waits until the consumers of a work queue have finished all its items, at most {@link
   * #WAIT_TIMEOUT}. See {@link #drain(Drainable, Duration)}.
   *
   * @param queue a {@code WorkQueue}
   */
  public void drain(Drainable queue) {
    drain(queue, WAIT_TIMEOUT);
  }

  /**
   * Waits until each item of a work queue is acknowledged or a dead letter.
   *
   * <p>If only delays and backoffs are left, this {@linkplain #advance advances} the clocks over
   * them, by at most seven days. That needs a queue and consumers whose clients this ensemble has
   * created. With other clients, it waits in real time.
   *
   * @param queue a {@code WorkQueue}
   * @param atMost the longest time to wait, without the time that advancing the clocks takes
   * @throws IllegalStateException if items are left. The message names the reason: no consumer, a
   *     pause, a key that a dead letter blocks, or the time
   */
  public void drain(Drainable queue, Duration atMost) {
    new QueueDrain(this, queue.spi(), atMost).run();
  }

  /** {@return the state of each server, in one line} */
  public String describe() {
    return servers.stream().map(EmbeddedServer::describe).collect(Collectors.joining("; "))
        + (isolated.isEmpty() ? "" : "; isolated: " + isolated);
  }

  EnsembleClients clients() {
    return clients;
  }

  EmbeddedServer server(int id) {
    return servers.stream()
        .filter(server -> server.id() == id)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected the id of a server, one of " + ids() + "; found " + id));
  }

  // ---- closing ---------------------------------------------------------------------------------

  /** Closes the clients, then the servers, and deletes the temporary directory. */
  @Override
  public void close() {
    clients.close();
    servers.forEach(EmbeddedServer::close);
    directory.close();
  }

  /** Settings of a new ensemble. */
  public static final class Builder {
    private int servers = 3;
    private int observers;
    private @Nullable Path directory;
    private boolean fsync;
    private boolean tls;
    private BiFunction<ServerConfig, ServerOptions, QuorateServer> starter = QuorateServer::start;
    private ServerConfig config = EmbeddedServer.DEFAULTS;

    private Builder() {}

    /**
     * Sets the number of voting servers.
     *
     * @param count 1 to 9; 3 by default
     * @return this
     * @throws IllegalArgumentException if {@code count} is out of range
     */
    public Builder servers(int count) {
      this.servers = checked(count, 1, "servers");
      return this;
    }

    /**
     * Sets the number of observers. They serve clients but do not vote, and have the highest ids.
     *
     * @param count 0 to 9; 0 by default
     * @return this
     * @throws IllegalArgumentException if {@code count} is out of range
     */
    public Builder observers(int count) {
      this.observers = checked(count, 0, "observers");
      return this;
    }

    private static int checked(int count, int min, String what) {
      if (count < min || count > SERVERS_MAX) {
        throw new IllegalArgumentException(
            "expected " + min + " to " + SERVERS_MAX + " " + what + ", found " + count);
      }
      return count;
    }

    /**
     * Sets a directory for the data, which is kept. An ensemble continues with the data of an
     * earlier one.
     *
     * @param path the directory; a temporary one by default
     * @return this
     */
    public Builder directory(Path path) {
      this.directory = path;
      return this;
    }

    /**
     * Sets whether writes wait for the disk, as in production. Only a crash of the machine shows
     * the difference.
     *
     * @param on false by default, which is much faster on some disks
     * @return this
     */
    public Builder fsync(boolean on) {
      this.fsync = on;
      return this;
    }

    /**
     * Sets whether all ports require TLS, with certificates of a new authority. The clients that
     * the ensemble creates then have the identity {@code x509:CN=client}.
     *
     * @param on false by default
     * @return this
     */
    public Builder tls(boolean on) {
      this.tls = on;
      return this;
    }

    /**
     * Changes a setting of every server, as in {@code setting("snapshot.every.commands", "100")}.
     * The ensemble chooses the ports for clients and peers itself. With {@code dns.services}, it
     * also opens DNS ports: free ones, or consecutive ones from {@code dns.port}.
     *
     * @param name a setting from {@code docs/operations/configuration.md}
     * @param value the value as in a configuration file
     * @return this
     * @throws IllegalArgumentException if there is no such setting
     */
    public Builder setting(String name, String value) {
      this.config = config.with(name, value);
      return this;
    }

    /** Replaces {@link QuorateServer#start}, for tests that change or observe the servers. */
    Builder starter(BiFunction<ServerConfig, ServerOptions, QuorateServer> function) {
      this.starter = function;
      return this;
    }

    /**
     * Starts the servers, and waits until all of them serve clients.
     *
     * @return the ensemble, which you must close
     * @throws IllegalStateException if they do not serve within {@link
     *     EmbeddedEnsemble#WAIT_TIMEOUT}
     */
    public EmbeddedEnsemble start() {
      EmbeddedEnsemble ensemble = new EmbeddedEnsemble(this);
      boolean started = false;
      try {
        ensemble.servers.forEach(EmbeddedServer::start);
        ensemble.awaitServing();
        started = true;
        return ensemble;
      } finally {
        if (!started) {
          ensemble.close();
        }
      }
    }
  }
}
