package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.Created;
import io.quorate.client.GrantLostException;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.faults.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: threads queue in their process and processes at the servers, and each grant keeps the
 * promises of a lock. Method: real servers.
 */
@Tag("slow")
class TurnTest extends LockTestBase {
  private static List<CompletableFuture<Grant>> ask(DistributedLock lock, int calls) {
    return Stream.generate(lock::acquireAsync).limit(calls).toList();
  }

  /** Queues calls behind a holder, and returns when their writes for tokens have been applied. */
  private List<CompletableFuture<Grant>> queued(DistributedLock lock, int calls) {
    List<CompletableFuture<Grant>> all = ask(lock, calls);
    awaitQueued(lock.client, 2);
    return all;
  }

  private static List<Acquirable<? extends Grant>> everyKind(Quorate quorate, String path) {
    return List.of(
        quorate.lock(path),
        quorate.lock(path).cached(),
        quorate.lock(path).maxHold(LONG).lockDelay(LONG),
        quorate.readWriteLock(path).writeLock(),
        quorate.semaphore(path + "-permits", 1));
  }

  @Tag("smoke")
  @Test
  void callsOfSeveralClients_areServedInOrder_withGrowingTokens() {
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    List<List<CompletableFuture<Long>>> byClient = new ArrayList<>();
    for (DistributedLock lock :
        List.of(
            recipes("a").lock(path), recipes("b").lock(path).cached(), recipes("c").lock(path))) {
      byClient.add(Stream.generate(() -> use(lock, tokens)).limit(200).toList());
    }

    for (List<CompletableFuture<Long>> calls : byClient) {
      assertThat(get(Futures.all(calls))).isSorted();
    }
    assertThat(tokens).hasSize(600).isSorted().doesNotHaveDuplicates();
  }

  private static CompletableFuture<Long> use(Acquirable<? extends Grant> lock, List<Long> tokens) {
    return lock.callAsync(
        Duration.ofMinutes(1),
        grant -> {
          tokens.add(grant.fencingToken());
          return CompletableFuture.completedFuture(grant.fencingToken());
        });
  }

  @Test
  void turn_servesItsWaiters_withTokensBelowTheCzxidOfAnotherLibrary() throws Exception {
    DistributedLock lock = recipes("ann").lock(path);
    Quorate bob = recipes("bob");

    assertMeasured(
        3L,
        () -> {
          Grant blocker = bob.lock(path).acquire(LONG);
          List<Long> tokens = new CopyOnWriteArrayList<>();
          var calls =
              new ArrayList<>(List.of(use(lock, tokens), use(lock, tokens), use(lock, tokens)));
          awaitQueued(lock.client, 2);
          Created kazoo =
              bob.client().create(path + "/1a__lock__", null, CreateMode.EPHEMERAL_SEQUENTIAL);
          Stream.generate(() -> use(lock, tokens)).limit(20).forEach(calls::add);
          blocker.close();
          await(
              "kazoo's turn",
              () -> bob.lock(path).holder().orElseThrow().fencingToken() == kazoo.stat().czxid());
          long inTheTurn = tokens.size();
          tokens.add(kazoo.stat().czxid());
          bob.client().delete(kazoo.path());
          calls.forEach(TurnTest::get);

          assertThat(tokens).isSorted().doesNotHaveDuplicates();
          return inTheTurn;
        });
  }

  @Test
  void callsForANewSemaphore_areServedInOrder() {
    Quorate ann = recipes("ann");
    List<Long> tokens = new CopyOnWriteArrayList<>();
    DistributedSemaphore semaphore = ann.semaphore(path, 1);
    var calls = Stream.generate(() -> use(semaphore, tokens)).limit(20).toList();

    assertThat(get(Futures.all(calls))).isSorted();
  }

  @Test
  void shortUsesOfOnePermit_areServedInOrder_withGrowingTokens() {
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    List<List<CompletableFuture<Long>>> byClient = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      DistributedSemaphore semaphore = recipes(name).semaphore(path, 1);
      byClient.add(Stream.generate(() -> use(semaphore, tokens)).limit(200).toList());
    }

    for (List<CompletableFuture<Long>> calls : byClient) {
      assertThat(get(Futures.all(calls))).isSorted();
    }
    assertThat(tokens).hasSize(600).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void shortUsesOfSeveralPermits_shareNoToken() {
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    List<DistributedSemaphore> clients =
        Stream.of("a", "b", "c", "d").map(name -> recipes(name).semaphore(path, 3)).toList();
    var calls = IntStream.range(0, 1200).mapToObj(i -> use(clients.get(i % 4), tokens)).toList();

    assertThat(get(Futures.all(calls))).doesNotHaveDuplicates();
  }

  @Test
  void longUseOfAPermit_amongShortOnes_leavesTheOtherPermitToThem() {
    DistributedSemaphore semaphore = recipes("ann").semaphore(path, 2);
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    Stream.generate(() -> use(semaphore, tokens)).limit(100).forEach(calls::add);
    CompletableFuture<Grant> kept = semaphore.acquireAsync();
    Stream.generate(() -> use(semaphore, tokens)).limit(100).forEach(calls::add);

    assertThat(get(Futures.all(calls))).doesNotHaveDuplicates();
    assertThat(get(kept).isHeld()).isTrue();
  }

  @Test
  void turn_startsNoGrantAfterItsTime() throws InterruptedException {
    DistributedLock bob = recipes("bob").lock(path);
    Grant blocker = bob.acquire(LONG);
    List<CompletableFuture<Grant>> calls = queued(recipes("ann").lock(path), 5);
    blocker.close();
    Grant first = get(calls.get(0));
    CompletableFuture<Grant> other = queued(bob, 1).get(0);

    ensemble.advance(Duration.ofMillis(21));
    first.close();

    assertThat(get(other).isHeld()).isTrue();
    assertThat(calls.get(1)).isNotDone();
  }

  @Test
  void guardOfAClosedGrant_isRefused_whoeverSendsIt() {
    Quorate ann = recipes("ann");
    QuorateClient other = client("other");
    for (Acquirable<? extends Grant> lock : everyKind(ann, path)) {
      List<CompletableFuture<? extends Grant>> calls = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        calls.add(lock.acquireAsync());
      }
      for (CompletableFuture<? extends Grant> call : calls) {
        Grant grant = get(call);
        Op early = grant.guard();
        CompletableFuture<MultiResult> pipelined = ann.client().multiAsync(early);
        grant.close();

        get(pipelined);
        for (Op guard : List.of(early, grant.guard())) {
          assertThatThrownBy(() -> other.multi(guard)).isInstanceOf(GrantLostException.class);
          assertThatThrownBy(() -> ann.client().multi(guard))
              .isInstanceOf(GrantLostException.class);
        }
      }
    }
  }

  @Test
  void lostSession_endsOnlyTheGrantInUse() throws InterruptedException {
    Quorate ann = recipes("ann");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    ann.onGrantLost(losses::add);
    List<CompletableFuture<Grant>> calls = ask(ann.lock(path), 3);
    get(calls.get(0)).close();
    Grant second = get(calls.get(1));

    ensemble.expireSession(ann.client());

    assertThat(take(losses).fencingToken()).isEqualTo(second.fencingToken());
    assertThat(get(calls.get(2)).fencingToken()).isGreaterThan(second.fencingToken());
    second.close();
    assertThat(get(calls.get(2)).isHeld()).isTrue();
    assertThat(losses).isEmpty();
  }

  @Test
  void firstCallGivesUp_andTheOthersKeepThePlace() throws InterruptedException {
    Grant blocker = recipes("bob").lock(path).acquire(LONG);
    List<CompletableFuture<Grant>> calls = queued(recipes("ann").lock(path), 2);
    CompletableFuture<Grant> later = recipes("eve").lock(path).acquireAsync();
    awaitQueued(client("observer"), 3);

    calls.get(0).cancel(false);
    blocker.close();

    assertThat(get(calls.get(1)).isHeld()).isTrue();
    assertThat(later).isNotDone();
  }

  @Test
  void crowd_isVisible_andIsNoRecall() throws InterruptedException {
    Quorate ann = recipes("ann");
    for (Acquirable<? extends Grant> lock : everyKind(ann, path)) {
      AtomicBoolean recalled = new AtomicBoolean();
      Grant grant = lock.acquire(LONG).onRecall(() -> recalled.set(true));
      var calls = Stream.generate(lock::acquireAsync).limit(50).toList();

      ensemble.advance(SHORT);
      await("51 calls", () -> calls(ann, grant.path()) == 51);
      calls.forEach(call -> call.cancel(false));
      ensemble.advance(SHORT);
      await("1 call", () -> calls(ann, grant.path()) == 1);

      assertThat(recalled).isFalse();
      grant.close();
    }
  }

  private static int calls(Quorate quorate, String path) throws InterruptedException {
    return quorate.requests(path).stream().mapToInt(each -> 1 + each.client().waiting()).sum();
  }

  @Test
  void tenThousandCalls_allGetOneLock() {
    DistributedLock lock = recipes("ann").lock(path);
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());

    Stream.generate(() -> use(lock, tokens)).limit(10_000).toList().forEach(TurnTest::get);

    assertThat(tokens).hasSize(10_000).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void anyNumberOfWaiters_costsFewZnodes_andNoConnection() throws InterruptedException {
    Quorate ann = recipes("ann");
    Quorate bob = recipes("bob");
    List<ConnectionState> changes = new CopyOnWriteArrayList<>();
    ann.client().onStateChange(changes::add);
    bob.lock(path).acquire(LONG);
    bob.semaphore(path + "-permits", 1).acquire(LONG);

    for (Acquirable<? extends Grant> lock :
        List.of(
            ann.lock(path),
            ann.readWriteLock(path).readLock(),
            ann.readWriteLock(path).writeLock(),
            ann.semaphore(path + "-permits", 1))) {
      var calls = Stream.generate(lock::acquireAsync).limit(5_000).toList();
      assertThat(lock.tryAcquire()).isEmpty();
      assertThat(withoutAliases(ann.client().ephemerals())).hasSizeBetween(1, 8);
      long before = zxidNow(ann.client());
      // Each answer lets a further call send its request. On the I/O thread, none arrives between.
      get(
          CompletableFuture.runAsync(
              () -> calls.forEach(call -> call.cancel(false)),
              ann.client().spi().onIoThread().spi().executor()));
      await("no request", () -> ann.client().ephemerals().isEmpty());
      assertThat(zxidNow(ann.client()) - before).as("writes to give up").isLessThan(100);
    }

    assertThat(changes).isEmpty();
  }

  @Test
  void attemptsWithoutTimeout_succeed_asLongAsNobodyIsInTheirWay() {
    Quorate ann = recipes("ann");
    Map<Acquirable<Grant>, Integer> expected =
        Map.of(
            ann.lock(path + "-1"),
            1,
            ann.semaphore(path + "-2", 20),
            20,
            ann.readWriteLock(path).readLock(),
            30);

    expected.forEach(
        (lock, grants) ->
            assertThat(Stream.generate(lock::tryAcquireAsync).limit(30).toList())
                .filteredOn(call -> get(call.thenApply(Optional::isPresent)))
                .hasSize(grants));
  }

  @Test
  void minHold_outlastsReleaseAndClient_forEveryCaller() throws InterruptedException {
    Quorate ann = recipes("ann");
    ann.lock(path).minHold(Duration.ofSeconds(30)).acquire(LONG).close();
    assertThat(ann.lock(path).tryAcquire()).isEmpty();
    ann.close();
    Quorate bob = recipes("bob");

    assertThatThrownBy(() -> bob.lock(path).acquire(Duration.ZERO))
        .hasMessageContaining("minimum hold");
    assertThat(bob.readWriteLock(path).readLock().tryAcquire()).isEmpty();
    ensemble.advance(Duration.ofSeconds(30));
    assertThat(bob.lock(path).acquire(LONG).isHeld()).isTrue();
  }

  @Test
  void nestedLocks_blockNobody_orAreRefused() throws InterruptedException {
    Quorate ann = recipes("ann");
    for (String key :
        List.of("INV0000000001", "0000000000", "block-0000000002", "held", "1712345678")) {
      ann.lock(path + "/" + key).acquire(LONG);
    }

    assertThat(ann.lock(path).holder()).isEmpty();
    assertThat(ann.lock(path).tryAcquire()).isPresent();
    for (String key :
        List.of("lock-0000000009", "zk.__lock__0000000009", "~hold.lock-0000000001/a")) {
      assertThatThrownBy(() -> ann.lock(path + "/" + key)).hasMessageContaining("cannot contain");
    }
  }

  @Test
  void callsWithDifferentOptions_reserveNoTokensInVain() throws InterruptedException {
    Quorate ann = recipes("ann");
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    long before = zxidNow(ann.client());

    IntStream.range(0, 60)
        .mapToObj(i -> use(ann.lock(path).maxHold(LONG.multipliedBy(i % 2)), tokens))
        .toList()
        .forEach(TurnTest::get);

    assertThat(zxidNow(ann.client()) - before).isLessThan(4 * 60);
  }

  @Test
  void grantThatExpiresOnItsWay_doesNotReachTheCaller() throws Exception {
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()));
        Quorate ann = Quorate.on(client(ensemble.clock().clientBuilder(proxy.address())))) {
      Duration maxHold = Duration.ofSeconds(2);
      for (Acquirable<Grant> lock :
          List.of(
              ann.lock(path).maxHold(maxHold),
              ann.semaphore(path + "-permits", 1).maxHold(maxHold))) {
        FaultProxy.Fault expiry =
            proxy.on(
                message ->
                    message instanceof ClientMessage.Write write
                        && write.op().ops().stream().anyMatch(WriteOp.SetExpiry.class::isInstance),
                1,
                FaultProxy.Verb.DELAY_REPLY);
        CompletableFuture<Boolean> isHeld = lock.acquireAsync().thenApply(Grant::isHeld);
        await("the grant", expiry::hasHappened);
        ensemble.clock().skip(maxHold);
        expiry.release();

        assertThat(get(isHeld)).isTrue();
      }
    }
  }

  @Test
  void rateLimit_keepsTheWritesForTokensFew() throws InterruptedException {
    try (EmbeddedEnsemble limited =
        EmbeddedEnsemble.builder().servers(1).setting("limits.identity.requests", "50").start()) {
      DistributedLock lock = Quorate.on(limited.client("ann")).lock(path);
      List<CompletableFuture<Grant>> calls;
      try (Subscription frozen = limited.freeze(lock.client)) {
        assertThat(frozen).isNotNull();
        calls = ask(lock, 300);
      }
      long first = get(calls.get(0)).fencingToken();

      assertThat(zxidNow(lock.client) - first).isLessThan(128);
    }
  }

  @Test
  void tenThousandThreads_allGetTheLock() throws InterruptedException {
    DistributedLock lock = recipes("ann").lock(path);
    long session = lock.client.sessionId();
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    AtomicInteger inside = new AtomicInteger();
    Callable<Integer> work =
        () -> {
          try (Grant grant = lock.acquire()) {
            inside.incrementAndGet();
            tokens.add(grant.fencingToken());
            return inside.getAndDecrement();
          }
        };
    List<FutureTask<Integer>> calls =
        Stream.generate(() -> new FutureTask<>(work)).limit(10_000).toList();
    List<Thread> threads =
        calls.stream().map(call -> new Thread(null, call, "waiter", 256 << 10)).toList();

    try (Grant blocker = recipes("bob").lock(path).acquire(LONG)) {
      threads.forEach(Thread::start);
      await(
          "all threads to wait",
          () -> threads.stream().allMatch(it -> it.getState() == Thread.State.WAITING));
      awaitQueued(lock.client, 2);
    }

    for (FutureTask<Integer> call : calls) {
      assertThat(call).succeedsWithin(LONG).isEqualTo(1);
    }
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(lock.client.sessionId()).isEqualTo(session);
  }
}
