package io.quorate.server.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionIo;
import io.quorate.client.connection.SessionRunner;
import io.quorate.client.session.SessionConfig;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.threads.Threads;
import io.quorate.server.threads.Worker;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The clients through which requests reach the node. All requests of a user share one client, whose
 * session owns no znodes. Those belong to {@link Leases}.
 */
final class LocalClients {
  /** The longest time that a request waits for the ensemble. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Longer than the pause between two reads of a {@link Feed}, so polls keep their client. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /** The heap of one client and its connection, as measured with 10,000 leases. */
  private static final long CLIENT_BYTES = 12 << 10;

  private final QuorateServer server;
  private final FairScheduler scheduler;

  /** Negative, so that no id equals that of a socket. */
  private final AtomicLong lastConnectionId = new AtomicLong();

  private final Cache<User, Entry> clients;

  /** The clients of {@link #readState}. They have no session that would need to be closed. */
  private final Cache<User, Entry> stateReaders;

  private final Worker parser;

  private record Entry(QuorateClient client, ReadLimiter reads) {}

  LocalClients(QuorateServer server, FairScheduler scheduler) {
    this.server = server;
    this.scheduler = scheduler;
    parser = new Worker("quorate-" + server.id() + "-parser");
    clients =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterAccess(IDLE_MAX)
            .<User, Entry>removalListener(
                (user, entry, cause) -> Objects.requireNonNull(entry).client().close())
            .build();
    stateReaders =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterAccess(IDLE_MAX)
            .maximumSize(idleMax(server))
            .build();
    var unused = Threads.every(scheduler.loop(), TIMEOUT, clients::cleanUp);
  }

  /** Returns how many clients a cache may keep although no request needs them. */
  static long idleMax(QuorateServer server) {
    ClientConfig limits = server.config().client();
    return Math.min(limits.connectionsMax(), limits.pendingBytesMax() / CLIENT_BYTES);
  }

  /** Returns the id of the ensemble of a connected client, as the API shows it. */
  static String ensembleOf(QuorateClient client) {
    return Long.toHexString(client.spi().clusterId());
  }

  /** Returns the client of a user. Its futures and listeners run on the event loop. */
  QuorateClient of(User user) {
    return use(user).client();
  }

  /** Runs a read whose size depends on the tree, within the limits of {@link ReadLimiter}. */
  <T> CompletableFuture<T> read(User user, Function<QuorateClient, CompletableFuture<T>> read) {
    Entry entry = use(user);
    return entry.reads().run(entry.client(), read);
  }

  /**
   * Runs reads with a {@link StateReader}, which has all permissions. They wait only for other such
   * reads of the user.
   */
  <T> CompletableFuture<T> readState(
      User user, Function<QuorateClient, CompletableFuture<T>> read) {
    Entry entry =
        stateReaders.get(
            user,
            any ->
                entryOf(
                    user,
                    runBy(user, (io, sink) -> new StateReader(server, scheduler.of(user), sink))));
    // The pages of a long queue come one after the other, so their sum needs no limit.
    return entry.reads().run(entry.client(), limited -> read.apply(entry.client()));
  }

  /** Like {@link #read}, with a thread for syntax checks, which would stall the event loop. */
  <T> CompletableFuture<T> parse(
      User user, BiFunction<QuorateClient, Executor, CompletableFuture<T>> action) {
    return read(
        user,
        client -> {
          CompletableFuture<T> onLoop = new CompletableFuture<>();
          Futures.then(
              action.apply(client, parser),
              scheduler.of(user),
              onLoop::complete,
              onLoop::completeExceptionally);
          return onLoop;
        });
  }

  Executor parser() {
    return parser;
  }

  /** Like {@link #read}, after this server has applied all earlier changes. */
  <T> CompletableFuture<T> readLatest(
      User user, Function<QuorateClient, CompletableFuture<T>> read) {
    return of(user).syncAsync().thenCompose(done -> read(user, read));
  }

  /**
   * Closes the client that was idle longest if there are too many. Caffeine's own size limit would
   * close those of new users, which have requests under way.
   */
  private Entry use(User user) {
    Entry entry = clients.get(user, this::connect);
    if (clients.estimatedSize() > server.config().client().connectionsMax()) {
      clients.invalidateAll(clients.policy().expireAfterAccess().orElseThrow().oldest(1).keySet());
    }
    return entry;
  }

  private Entry connect(User user) {
    QuorateClient client =
        builder(user).clientName(user.via() + " of server " + server.id()).build();
    return entryOf(user, client.spi().onIoThread());
  }

  private Entry entryOf(User user, QuorateClient client) {
    return new Entry(
        client, new ReadLimiter(scheduler.of(user), server.config().client().pendingBytesMax()));
  }

  /** Returns a builder for a client with a session of its own. Thread-safe. */
  QuorateClientBuilder builder(User user) {
    return builder(new LocalIo(server, scheduler, user, lastConnectionId::decrementAndGet));
  }

  /** Returns a client whose requests run in the session of a lease. */
  QuorateClient inSession(User user, LeaseSession session) {
    return runBy(user, session::runner);
  }

  private QuorateClient runBy(
      User user, BiFunction<SessionIo, SessionDriver.Sink, SessionRunner> runner) {
    LocalIo io =
        new LocalIo(server, scheduler, user, lastConnectionId::decrementAndGet) {
          @Override
          public SessionRunner runner(
              SessionConfig config,
              LongSupplier clock,
              LongSupplier random,
              SessionDriver.Sink sink) {
            return runner.apply(this, sink);
          }
        };
    return builder(io).build().spi().onIoThread();
  }

  private QuorateClientBuilder builder(LocalIo io) {
    ClientPlatform jvm = ClientPlatform.ofJvm(io);
    ClientPlatform platform = new ClientPlatform(jvm.clock(), jvm.random(), io, io::execute);
    return QuorateClient.builder("localhost:" + server.clientAddress().getPort())
        .spi()
        .platform(security -> platform)
        .requestTimeout(TIMEOUT);
  }

  void close() {
    parser.close();
    clients.invalidateAll();
  }

  /**
   * Returns the name of a session; empty if it is unknown. The future completes on the node thread.
   */
  CompletableFuture<String> nameOf(long sessionId) {
    CompletableFuture<String> name = new CompletableFuture<>();
    server.post(
        node -> {
          SessionInfo info =
              node.view().hasState() ? node.view().state().sessions().info(sessionId) : null;
          name.complete(info == null ? "" : info.clientName());
        });
    return name;
  }
}
