package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.Task;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.lock.internal.LocalQueues;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a cached lock waits for no server, and keeps the promises of a lock. Method: real servers.
 */
@Tag("slow")
class CachedLockTest extends LockTestBase {

  /** Leaves the lock idle and ready for the next request. Returns the last grant. */
  private static Grant warm(DistributedLock lock) throws InterruptedException {
    lock.acquire(LONG).close();
    Grant second = lock.acquire(LONG);
    second.close();
    return second;
  }

  @Tag("smoke")
  @Test
  void idleLock_isTakenWithoutAnyThreadOfTheClient() throws InterruptedException {
    Quorate ann = recipes("ann");
    for (int i = 0; i < 10; i++) {
      warm(ann.lock(path).cached());
    }
    try (Grant grant = ann.lock(path).cached().acquire(LONG)) {
      await("the watch on the znode", () -> !grant.safeUntil().isBefore(ann.client().safeUntil()));
    }
    long token = warm(ann.lock(path).cached()).fencingToken();
    for (int i = 0; i < 10; i++) {
      ann.client().sync(); // lets the reservation of further tokens finish
    }

    try (Subscription frozen = ensemble.freeze(ann.client())) {
      assertThat(frozen).isNotNull();
      DistributedLock lock = ann.lock(path).cached();
      try (Grant grant = lock.acquire(LONG)) {
        assertThat(grant.fencingToken()).isGreaterThan(token);
        Deadline earlier = ann.client().safeUntil();
        Deadline safe = grant.safeUntil();
        assertThat(safe.isBefore(earlier)).isFalse();
        assertThat(ann.client().safeUntil().isBefore(safe)).isFalse();
        assertThat(ann.grants()).hasSize(1);
      }
      assertThat(lock.call(LONG, Grant::fencingToken)).isGreaterThan(token);
      Lock jdk = lock.asLock();
      assertThat(jdk.tryLock()).isTrue();
      jdk.unlock();
    }
    assertThat(ann.grants()).isEmpty();
    assertThat(recipes("bob").lock(path).acquire(LONG).fencingToken()).isGreaterThan(token);
  }

  @Test
  void busyLoop_keepsItsZnode_andHasANewTokenForEachGrant() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock lock = ann.lock(path).cached();
    warm(lock);
    List<String> kept = names(ann.client());

    List<Long> tokens = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      tokens.add(lock.call(LONG, Grant::fencingToken));
    }
    assertThat(names(ann.client())).isEqualTo(kept);
    tokens.add(recipes("bob").lock(path).call(LONG, Grant::fencingToken));

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void busyThreads_excludeEachOther_andLetAnotherClientIn() throws InterruptedException {
    DistributedLock lock = recipes("ann").lock(path).cached();
    AtomicInteger inside = new AtomicInteger();
    Task<Grant, RuntimeException> work =
        grant -> {
          assertThat(inside.incrementAndGet()).isOne();
          inside.decrementAndGet();
        };
    CompletableFuture<Void> stop = new CompletableFuture<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<CompletableFuture<Void>> loops = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      loops.add(CompletableFuture.runAsync(() -> loop(lock, work, stop), threads));
    }
    try {
      Quorate bob = recipes("bob");
      for (int i = 0; i < 10; i++) {
        bob.lock(path).run(LONG, work);
        bob.lock(path).cached().run(LONG, work);
      }
    } finally {
      stop.complete(null);
      threads.shutdown();
    }
    loops.forEach(LockTestBase::get);
  }

  private static void loop(
      DistributedLock lock, Task<Grant, RuntimeException> work, CompletableFuture<Void> stop) {
    try {
      while (!stop.isDone()) {
        lock.run(LONG, work);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void localWaiters_shareOneZnode_inTheirOrder_andYieldToARemoteOne() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock lock = ann.lock(path).cached();
    Grant first = lock.acquire(LONG);
    CompletableFuture<Grant> second = lock.acquireAsync();
    CompletableFuture<Grant> cancelled = lock.acquireAsync();
    CompletableFuture<Grant> third = lock.acquireAsync();
    cancelled.cancel(false);
    assertThat(lock.tryAcquire()).isEmpty();
    assertThatThrownBy(() -> lock.acquire(Duration.ofMillis(20)))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("this client itself");
    assertThat(names(ann.client())).hasSize(1);

    first.close();
    assertThat(get(second).fencingToken()).isGreaterThan(first.fencingToken());
    first.close();
    assertThat(get(second).isHeld()).isTrue();

    CompletableFuture<Grant> remote = recipes("bob").lock(path).acquireAsync();
    awaitQueued(ann.client(), 2);
    get(second).close();
    assertThat(get(remote).isHeld()).isTrue();
    assertThat(third).isNotDone();
    get(remote).close();
    assertThat(get(third).fencingToken()).isGreaterThan(get(remote).fencingToken());
  }

  @Test
  void waiterThatCameBeforeTheGrant_isNotOvertaken() throws InterruptedException {
    Quorate ann = recipes("ann");
    Grant blocker = recipes("bob").lock(path).acquire(LONG);
    CompletableFuture<Grant> first = ann.lock(path).cached().acquireAsync();
    awaitQueued(ann.client(), 2);
    String foreign =
        ann.client().create(path + "/1a__rlock__", null, CreateMode.EPHEMERAL_SEQUENTIAL).path();
    blocker.close();
    get(first);
    CompletableFuture<Grant> second = ann.lock(path).cached().acquireAsync();

    get(first).close();

    await(
        "the reader to hold the lock",
        () -> ann.requests(path).stream().anyMatch(it -> it.granted() && it.kind().equals("read")));
    assertThat(second).isNotDone();
    long foreignToken = ann.client().get(foreign).stat().czxid();
    ann.client().delete(foreign);
    assertThat(get(second).fencingToken()).isGreaterThan(foreignToken);
  }

  @Test
  void tryAcquire_waitsForAnIdleHolderToYield() throws Exception {
    DistributedLock lock = recipes("ann").lock(path).cached();
    DistributedLock other = recipes("bob").lock(path);

    assertMeasured(
        true,
        () -> {
          warm(lock);
          try (Grant grant = other.tryAcquire().orElse(null)) {
            return grant != null;
          }
        });

    try (Grant inUse = lock.acquire(LONG)) {
      assertThat(other.tryAcquire()).isEmpty();
      assertThat(inUse.isHeld()).isTrue();
    }
  }

  @Test
  void releasedGrant_isOver_althoughItsZnodeStays() throws InterruptedException {
    Quorate ann = recipes("ann");
    Grant released = warm(ann.lock(path).cached());

    assertThat(released.isHeld()).isFalse();
    assertThatThrownBy(() -> ann.client().multi(released.guard()))
        .isInstanceOf(GrantLostException.class);

    Grant next = ann.lock(path).cached().acquire(LONG);
    ann.client().multi(next.guard());
    assertThat(released.isHeld()).isFalse();
  }

  @Test
  void lateTransactionOfAnEarlierGrant_isRefused() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:cached-lock;DB_CLOSE_DELAY=-1");
    FencedTransactions transactions = FencedTransactions.on(database);
    DistributedLock lock = recipes("ann").lock(path).cached();
    Grant earlier = warm(lock);
    Grant later = lock.acquire(LONG);
    assertThat(later.fencingToken()).isGreaterThan(earlier.fencingToken());

    transactions.run(later, connection -> {});

    assertThatThrownBy(() -> transactions.run(earlier, connection -> {}))
        .isInstanceOf(GrantLostException.class);
  }

  @Test
  void brokenLock_isALossOnlyForTheGrantInUse() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock lock = ann.lock(path).cached();
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    ann.onGrantLost(losses::add);
    Grant idle = warm(lock).onLost(losses::add);

    breakLock(ann.client());
    Grant next = lock.acquire(LONG);
    assertThat(next.fencingToken()).isGreaterThan(idle.fencingToken());
    CompletableFuture<Grant> waiter = lock.acquireAsync();
    breakLock(ann.client());

    assertThat(take(losses).fencingToken()).isEqualTo(next.fencingToken());
    assertThat(next.isHeld()).isFalse();
    assertThat(get(waiter).fencingToken()).isGreaterThan(next.fencingToken());
    assertThat(losses).isEmpty();
  }

  private void breakLock(QuorateClient client) throws InterruptedException {
    client.delete(path + "/" + names(client).get(0));
    assertThat(names(client)).isNotNull(); // the event has arrived after this round trip
  }

  @Test
  void lostSession_dropsTheCache() throws InterruptedException {
    Quorate ann = recipes("ann");
    Grant idle = warm(ann.lock(path).cached());
    long session = ann.client().sessionId();

    ensemble.expireSession(ann.client());
    await("the loss", () -> ann.client().sessionId() != session);

    assertThat(ann.lock(path).cached().acquire(LONG).fencingToken())
        .isGreaterThan(idle.fencingToken());
  }

  @Test
  void lostConnection_dropsTheCache() throws InterruptedException {
    int server = ensemble.followers().get(0);
    Quorate ann = Quorate.on(clientOf(server, "ann"));
    WeakReference<String> used = warmAndForget(ann, path);

    ensemble.stop(server);
    await("the cut", () -> ann.client().state() != ConnectionState.CONNECTED);
    ensemble.restart(server);

    awaitQueued(client("bob"), 0);
    awaitForgotten(List.of(used));
  }

  @Test
  void recall_releasesAnIdleLock_andReachesTheGrantInUse() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock other = recipes("bob").lock(path);
    warm(ann.lock(path).cached());
    names(other.client);
    assertThat(other.recall()).hasSize(1);
    awaitQueued(ann.client(), 0);

    CompletableFuture<Boolean> recalled = new CompletableFuture<>();
    Grant grant = ann.lock(path).cached().acquire(LONG).onRecall(() -> recalled.complete(true));
    names(other.client);
    other.recall();
    get(recalled);
    grant.close();
    assertThat(names(ann.client())).isEmpty();
  }

  @Test
  void idleHolder_isShownAsSuch_untilItUsesTheLock() throws InterruptedException {
    DistributedLock lock = recipes("ann").lock(path).cached();
    long token = warm(lock).fencingToken();

    await("an idle holder", () -> lock.holder().orElseThrow().idle());
    assertThat(lock.holder().orElseThrow().clientName()).isEqualTo("ann");

    Grant grant = lock.acquire(LONG);
    await("a busy holder", () -> !lock.holder().orElseThrow().idle());
    grant.close();
    assertThat(lock.call(LONG, Grant::fencingToken)).isGreaterThan(token);
  }

  @Test
  void frequentShortUses_endTheIdleState() throws Exception {
    DistributedLock lock = recipes("ann").lock(path).cached();
    long token = warm(lock).fencingToken();
    await("an idle holder", () -> lock.holder().orElseThrow().idle());

    assertMeasured(
        false,
        () -> {
          assertThat(lock.call(LONG, Grant::fencingToken)).isGreaterThan(token);
          ensemble.advance(Duration.ofMillis(500));
          return lock.holder().orElseThrow().idle();
        });
  }

  /** Leaves a lock idle. Returns its path as an object that only the client refers to. */
  private static WeakReference<String> warmAndForget(Quorate quorate, String path)
      throws InterruptedException {
    String copy = String.valueOf(path.toCharArray());
    warm(quorate.lock(copy).cached());
    return new WeakReference<>(copy);
  }

  private void awaitForgotten(List<WeakReference<String>> paths) {
    await(
        "a client that keeps nothing of the locks",
        () -> {
          System.gc();
          return paths.stream().allMatch(each -> each.get() == null);
        });
  }

  @Test
  void unusedLock_isReleasedInTheEnd() throws InterruptedException {
    Quorate ann = recipes("ann");
    WeakReference<String> used = warmAndForget(ann, path);

    ensemble.advance(Duration.ofSeconds(61));

    awaitQueued(ann.client(), 0);
    awaitForgotten(List.of(used));
  }

  @Test
  void manyNames_keepALimitedNumberOfZnodesAndWatches() throws InterruptedException {
    int server = ensemble.leader();
    Quorate ann =
        Quorate.on(client(ensemble.clock().clientBuilder(ensemble.connectString(server))));
    long session = ann.client().sessionId();
    List<CompletableFuture<Grant>> grants = new ArrayList<>();
    List<WeakReference<String>> used = new ArrayList<>();
    for (int i = 0; i < LocalQueues.IDLE_LOCKS_MAX + 50; i++) {
      String name = path + i;
      used.add(new WeakReference<>(name));
      grants.add(ann.lock(name).cached().acquireAsync());
      if (i % 50 == 0) {
        get(grants.get(i));
      }
    }
    grants.forEach(grant -> get(grant).close());

    await(
        "the limit",
        () -> withoutAliases(ann.client().ephemerals()).size() == LocalQueues.IDLE_LOCKS_MAX);
    assertThat(withoutAliases(ann.client().children(path + (grants.size() - 1)).names()))
        .hasSize(1);

    ensemble.advance(Duration.ofSeconds(61));
    await("no znode", () -> ann.client().ephemerals().isEmpty());
    await(
        "no watch",
        () -> get(BuilderSpi.statusAsync(ensemble.connectString(server), LONG)).watches() == 0);
    assertThat(ann.client().sessionId()).isEqualTo(session);
    grants.clear();
    awaitForgotten(used);
  }

  @Test
  void closedClient_releasesIdleLocks_andEndsItsWaiters() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock idle = ann.lock(path).cached();
    warm(idle);
    DistributedLock busy = ann.lock(path + "-busy").cached();
    busy.acquire(LONG);
    CompletableFuture<Grant> waiter = busy.acquireAsync();

    ann.close();

    assertThat(names(client("bob"))).isEmpty();
    assertThatThrownBy(() -> get(waiter)).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> idle.acquire(LONG)).isInstanceOf(ClientClosedException.class);
  }

  @Test
  void interruptedThread_doesNotGetAnIdleLock() throws InterruptedException {
    DistributedLock lock = recipes("ann").lock(path).cached();
    warm(lock);

    Thread.currentThread().interrupt();

    assertThatThrownBy(lock::acquire).isInstanceOf(InterruptedException.class);
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // the holds are counted one by one
  void interruptedThread_locksUninterruptibly_andStaysInterrupted() throws InterruptedException {
    DistributedLock lock = recipes("ann").lock(path).cached();
    warm(lock);
    Lock jdk = lock.asLock();

    Thread.currentThread().interrupt();
    jdk.lock();
    jdk.lock();
    jdk.unlock();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(lock.tryAcquire()).isEmpty();
    jdk.unlock();
    assertThat(lock.tryAcquire()).isPresent();
  }

  @Test
  void closedClient_endsALongLineOfWaiters() throws InterruptedException {
    Quorate ann = recipes("ann");
    DistributedLock lock = ann.lock(path).cached();
    lock.acquire(LONG);
    List<CompletableFuture<Grant>> waiters =
        Stream.generate(lock::acquireAsync).limit(2000).toList();

    ann.close();

    for (CompletableFuture<Grant> waiter : waiters) {
      assertThatThrownBy(() -> get(waiter)).isInstanceOf(ClientClosedException.class);
    }
  }

  @Test
  void lockDelay_doesNotApplyWhenTheCacheYields() throws InterruptedException {
    Duration delay = Duration.ofDays(1);
    DistributedLock lock = recipes("ann").lock(path).lockDelay(delay).cached();
    warm(lock);

    assertThat(recipes("bob").lock(path).lockDelay(delay).acquire(LONG).isHeld()).isTrue();
  }

  @Test
  void optionsThatNeedTheServersForEachGrant_areRefused() {
    Quorate ann = recipes("ann");

    assertThatThrownBy(() -> ann.lock(path).cached().maxHold(SHORT))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> ann.lock(path).maxHold(SHORT).cached())
        .isInstanceOf(IllegalStateException.class);
  }
}
