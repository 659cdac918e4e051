package io.quorate.server.http;

import io.quorate.client.ClientSpi;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionRunner;
import io.quorate.client.session.SessionConfig;
import io.quorate.server.QuorateServer;
import io.quorate.server.threads.Threads;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The clients through which requests reach the node. All requests of a user share one client, whose
 * session owns no znodes. Those belong to {@link Leases}.
 */
final class LocalClients {
  /** The longest time that a request waits for the ensemble. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Longer than the pause between two reads of a {@link Feed}, so subscribers keep their client.
   */
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  private final QuorateServer server;
  private final FairScheduler scheduler;

  /** Negative, so that no id equals that of a socket. */
  private final AtomicLong lastConnectionId = new AtomicLong();

  /** The least recently used one comes first. */
  private final Map<User, Used> clients = new LinkedHashMap<>();

  private record Used(QuorateClient client, ReadLimiter reads, long nanos) {}

  LocalClients(QuorateServer server, FairScheduler scheduler) {
    this.server = server;
    this.scheduler = scheduler;
    var unused = Threads.every(scheduler.loop(), TIMEOUT, this::closeIdle);
  }

  /** Returns the client of a user. Its futures and listeners run on the event loop. */
  QuorateClient of(User user) {
    return use(user).client();
  }

  /** Runs a read whose size depends on the tree, within the limits of {@link ReadLimiter}. */
  <T> CompletableFuture<T> read(User user, Function<QuorateClient, CompletableFuture<T>> read) {
    Used used = use(user);
    return used.reads().run(used.client(), read);
  }

  /** Like {@link #read}, after this server has applied all earlier changes. */
  <T> CompletableFuture<T> readLatest(
      User user, Function<QuorateClient, CompletableFuture<T>> read) {
    return of(user).syncAsync().thenCompose(done -> read(user, read));
  }

  private Used use(User user) {
    Used before = clients.remove(user);
    QuorateClient client =
        before != null
            ? before.client()
            : builder(user)
                .clientName(user.via() + " of server " + server.id())
                .build()
                .spi()
                .onIoThread();
    ReadLimiter reads =
        before != null
            ? before.reads()
            : new ReadLimiter(scheduler.of(user), server.config().client().pendingBytesMax());
    Used used = new Used(client, reads, System.nanoTime());
    clients.put(user, used);
    closeIdle();
    return used;
  }

  private void closeIdle() {
    long now = System.nanoTime();
    for (Iterator<Used> all = clients.values().iterator(); all.hasNext(); ) {
      Used oldest = all.next();
      if (now - oldest.nanos() < IDLE_MAX.toNanos()
          && clients.size() <= server.config().client().connectionsMax()) {
        return;
      }
      all.remove();
      oldest.client().close();
    }
  }

  /** Returns a builder for a client with a session of its own. Thread-safe. */
  QuorateClientBuilder builder(User user) {
    return builder(new LocalIo(server, scheduler, user, lastConnectionId::decrementAndGet));
  }

  /** Returns a client whose requests run in the session of a lease. */
  QuorateClient inSession(User user, LeaseSession session) {
    LocalIo io =
        new LocalIo(server, scheduler, user, lastConnectionId::decrementAndGet) {
          @Override
          public SessionRunner runner(
              SessionConfig config,
              LongSupplier clock,
              LongSupplier random,
              SessionDriver.Sink sink) {
            return session.runner(this, sink);
          }
        };
    return builder(io).build().spi().onIoThread();
  }

  private QuorateClientBuilder builder(LocalIo io) {
    ClientPlatform jvm = ClientPlatform.ofJvm(io);
    ClientPlatform platform = new ClientPlatform(jvm.clock(), jvm.random(), io, io::execute);
    return ClientSpi.builder("localhost:" + server.clientAddress().getPort(), security -> platform)
        .requestTimeout(TIMEOUT);
  }

  void close() {
    clients.values().forEach(used -> used.client().close());
    clients.clear();
  }
}
