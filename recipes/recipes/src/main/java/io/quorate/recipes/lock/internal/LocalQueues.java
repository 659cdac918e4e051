package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.RecipeMeters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The calls of one client that wait for a grant. Threads queue here, and only a few requests queue
 * at the servers. See docs/adr/0040-turns-and-tokens.md.
 *
 * <p>Each method returns a future that can complete on any thread, including the I/O thread. Ending
 * it in any way withdraws the call. A timeout limits only the wait for other owners, so the servers
 * always get the request timeout to answer.
 *
 * <p>Thread-safe. The monitor of this object guards all its queues, so that one thread can pass a
 * lock directly to the next. Code that holds the monitor neither waits nor calls the application.
 */
public final class LocalQueues {
  /** Above this number of idle cached locks, the client releases the one idle for the longest. */
  public static final int IDLE_LOCKS_MAX = 1000;

  /** A view on the I/O thread. It has no request timeout, because each call brings its own. */
  final QuorateClient client;

  /** The cohorts whose turn has no grant in use, the oldest first. */
  final Set<Cohort> idle = new LinkedHashSet<>();

  final WriteBudget emptyWrites;

  /** By path. Like the other maps, it has only queues that are in use. */
  private final Map<String, Cohort> cohorts = new HashMap<>();

  private final Map<String, Window> windows = new HashMap<>();
  private final Map<String, PermitQueue> semaphores = new HashMap<>();
  private final List<Runnable> deferred = new ArrayList<>();

  private LocalQueues(QuorateClient client) {
    this.client = client.spi().onIoThread().spi().withoutRequestTimeout();
    this.emptyWrites = new WriteBudget(client.spi());
  }

  static LocalQueues of(QuorateClient client) {
    return client.spi().shared(LocalQueues.class, () -> new LocalQueues(client));
  }

  /** Acquires an exclusive lock. All calls for its path share one request at the servers. */
  public static CompletableFuture<? extends AbstractGrant> inCohort(
      QuorateClient client, LockOptions lock, RecipeMeters meters, Duration timeout) {
    LocalQueues queues = of(client);
    Waiter<LockOptions, TurnGrant> waiter =
        new Waiter<>(client, lock.what(), lock, meters, timeout);
    queues.update(
        () ->
            queues
                .cohorts
                .computeIfAbsent(
                    lock.path(),
                    path -> new Cohort(queues, path, it -> queues.cohorts.remove(path, it)))
                .add(waiter));
    return waiter.result;
  }

  /** Acquires with a request of its own, which is sent when the path's {@link Window} has room. */
  public static CompletableFuture<ZnodeGrant> inWindow(
      QuorateClient client, AcquireRequest request, Duration timeout) {
    LocalQueues queues = of(client);
    String path = request.directory;
    return queues.in(
        client,
        () ->
            queues.windows.computeIfAbsent(
                path, any -> new Window(queues, path, it -> queues.windows.remove(path, it))),
        request,
        timeout);
  }

  /** Acquires permits through the {@link PermitQueue} of their semaphore. */
  public static CompletableFuture<? extends AbstractGrant> forPermits(
      QuorateClient client, AcquireRequest request, Duration timeout) {
    LocalQueues queues = of(client);
    String path = request.directory;
    return queues.in(
        client,
        () ->
            queues.semaphores.computeIfAbsent(
                path,
                any -> new PermitQueue(queues, path, it -> queues.semaphores.remove(path, it))),
        request,
        timeout);
  }

  /** Acquires with a request of its own, which is sent at once because others must see it. */
  public static CompletableFuture<ZnodeGrant> alone(
      QuorateClient client, AcquireRequest request, Duration timeout) {
    LocalQueues queues = of(client);
    return queues.in(
        client, () -> new Window(queues, request.directory, it -> {}), request, timeout);
  }

  private <G extends AbstractGrant> CompletableFuture<G> in(
      QuorateClient caller,
      Supplier<LocalQueue<AcquireRequest, G>> queue,
      AcquireRequest request,
      Duration timeout) {
    Waiter<AcquireRequest, G> waiter =
        new Waiter<>(caller, request.what, request, request.meters, timeout);
    update(() -> queue.get().add(waiter));
    return waiter.result;
  }

  /** Changes queues with the monitor, and then runs the deferred tasks without it. */
  void update(Runnable change) {
    if (Thread.holdsLock(this)) {
      throw new IllegalStateException("A change of a local queue must defer further changes.");
    }
    List<Runnable> tasks;
    synchronized (this) {
      change.run();
      tasks = List.copyOf(deferred);
      deferred.clear();
    }
    tasks.forEach(Runnable::run);
  }

  /** Runs a task after the present {@link #update}, because it wakes a thread or calls others. */
  void defer(Runnable task) {
    deferred.add(task);
  }
}
