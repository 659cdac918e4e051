package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.Created;
import io.quorate.client.GrantLostException;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.GrantHistory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the lock avoids the bugs of other lock libraries, and its options work. Method: real
 * clients on a real ensemble. The tests read the queue from the ensemble.
 */
@SuppressWarnings("LockNotBeforeTry") // the locking is what is looked at
@Tag("slow")
class LockTrapsTest extends LockTestBase {
  private static final Duration HOUR = Duration.ofHours(1);

  // ---- what it costs

  @Test
  void cost_acquireReleaseAndHandOver_areOneReplicatedRoundTripEach() throws Exception {
    QuorateClient observer = client("observer");
    DistributedLock lock = recipes("a").lock(path);
    DistributedLock other = recipes("b").lock(path);
    lock.acquire(LONG).close();

    // Each probe is an entry, too.
    assertMeasured(
        Map.of("acquire", 2L, "queue", 2L, "hand-over", 2L, "release", 2L),
        () -> entriesOfALock(observer, lock, other));
  }

  private Map<String, Long> entriesOfALock(
      QuorateClient observer, DistributedLock lock, DistributedLock other)
      throws InterruptedException {
    final long before = zxidNow(observer);
    Grant grant = lock.acquire(LONG);
    final long acquired = zxidNow(observer);
    CompletableFuture<Grant> next = other.acquireAsync(LONG);
    awaitQueued(observer, 2);
    final long queued = zxidNow(observer);
    grant.close();
    Grant second = get(next);
    final long handedOver = zxidNow(observer);
    second.close();
    return Map.of(
        "acquire", acquired - before,
        "queue", queued - acquired,
        "hand-over", handedOver - queued,
        "release", zxidNow(observer) - handedOver);
  }

  // ---- the mutex

  @Test
  void l1_manyClientsWithFaults_neverOverlapAndTokensGrow() throws InterruptedException {
    GrantHistory history = new GrantHistory();
    AtomicInteger grants = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    List<QuorateClient> holders = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      QuorateClient client = client("holder-" + i);
      holders.add(client);
      DistributedLock lock = Quorate.on(client).lock(path);
      Thread thread =
          new Thread(
              () -> {
                try {
                  for (int n = 0; n < 60; n++) {
                    Grant grant = lock.acquire(LONG);
                    history.granted(client.clientName(), grant.fencingToken()).now();
                    if (!isHeldByTheEnsemble(client, grant)) {
                      history.forget(grant.fencingToken());
                    }
                    grants.incrementAndGet();
                    grant.close();
                  }
                } catch (RuntimeException | InterruptedException e) {
                  failures.add(e);
                }
              });
      threads.add(thread);
      thread.start();
    }
    ensemble.await("some grants", () -> history.size() > 20);
    ensemble.expireSession(holders.get(0));
    int killed = ensemble.killLeader();
    ensemble.restart(killed);
    ensemble.expireSession(holders.get(1));
    for (Thread thread : threads) {
      thread.join(LONG.toMillis());
    }

    assertThat(failures).isEmpty();
    assertThat(grants).hasValue(240);
    assertThat(history.size()).as("only the ends of sessions leave grants out").isGreaterThan(230);
    assertThat(history.problems()).isEmpty();
  }

  /** Asks the ensemble, because the test ends sessions that the client still considers safe. */
  static boolean isHeldByTheEnsemble(QuorateClient client, Grant grant)
      throws InterruptedException {
    try {
      client.multi(grant.guard(), Op.exists("/"));
      return true;
    } catch (GrantLostException | SessionLostException | OutcomeUnknownException e) {
      return false;
    }
  }

  @Test
  void l2_tokensGrow_throughAnewDirectoryAndANewLeader() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    List<Long> tokens = new ArrayList<>();

    tokens.add(tokenOf(lock));
    client.delete(path);
    tokens.add(tokenOf(lock));
    int killed = ensemble.killLeader();
    tokens.add(tokenOf(lock));
    ensemble.restart(killed);
    tokens.add(tokenOf(lock));

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  private static long tokenOf(DistributedLock lock) throws InterruptedException {
    try (Grant grant = lock.acquire(LONG)) {
      return grant.fencingToken();
    }
  }

  @Test
  void l3_guardedWriteOfAnEarlierHolder_isRefused() throws InterruptedException {
    QuorateClient client = client("a");
    Grant first = Quorate.on(client).lock(path).acquire(LONG);
    first.close();
    Grant second = Quorate.on(client).lock(path).acquire(LONG);

    assertThatThrownBy(() -> client.multi(first.guard(), Op.create("/late", null)))
        .isInstanceOf(GrantLostException.class);
    assertThat(client.multi(second.guard(), Op.exists("/late")).existence(1)).isEmpty();
    second.close();
  }

  @Test
  void l3_guardAfterTheRelease_isRefused_evenWhileTheZnodeStillExists()
      throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient other = client("other");
    Quorate recipes = Quorate.on(holder);
    List<Grant> grants =
        List.of(
            recipes.lock(path + "/plain").acquire(LONG),
            recipes.lock(path + "/cached").cached().acquire(LONG),
            recipes.readWriteLock(path + "/read").readLock().acquire(LONG),
            recipes.semaphore(path + "/permit", 2).acquire(LONG));

    Subscription frozen = ensemble.freeze(holder); // no release reaches the servers
    try {
      for (Grant grant : grants) {
        Op earlier = grant.guard();
        var unused = grant.releaseAsync();

        other.multi(earlier);
        assertThatThrownBy(() -> other.multi(grant.guard()), grant.path())
            .isInstanceOf(GrantLostException.class);
      }
    } finally {
      frozen.close();
    }
  }

  @Test
  void l4_znodeDeletedWhileWaitingBehindALongHolder_queuesAgainAtOnce()
      throws InterruptedException {
    QuorateClient holder = client("holder");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    CompletableFuture<Grant> waiting = recipes("waiter").lock(path).acquireAsync(LONG);
    awaitQueued(holder, 2);
    String place = names(holder).get(1);

    holder.delete(ZnodePath.child(path, place));

    ensemble.await(
        "another place", () -> names(holder).size() == 2 && !names(holder).contains(place));
    held.close();
    get(waiting).close();
  }

  @Test
  void l5_sessionLostWhileHolding_reentryIsRefused() throws InterruptedException {
    QuorateClient client = client("a");
    Lock lock = Quorate.on(client).lock(path).asLock();
    BlockingQueue<Object> losses = new LinkedBlockingQueue<>();
    lock.lock();
    client.onSessionLost(losses::add);

    ensemble.expireSession(client);
    take(losses);

    assertThatThrownBy(lock::lock)
        .isInstanceOf(GrantLostException.class)
        .hasMessageContaining("has not unlocked");
    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
    lock.lock();
    lock.unlock();
  }

  @Test
  void l6_l7_predecessorsThatLeave_passTheirPlaceOn() throws InterruptedException {
    QuorateClient holder = client("holder");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    List<CompletableFuture<Grant>> waiting = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      waiting.add(recipes("waiter-" + i).lock(path).acquireAsync(LONG));
      awaitQueued(holder, 2 + i);
    }

    waiting.get(4).cancel(false);
    waiting.get(1).cancel(false);
    waiting.get(0).cancel(false);
    awaitQueued(holder, 4);

    assertThat(waiting.get(2)).isNotDone();
    held.close();
    Grant second = get(waiting.get(2));
    assertThat(waiting.get(3)).isNotDone();
    second.close();
    Grant third = get(waiting.get(3));
    third.close();
    get(waiting.get(5)).close();
    awaitQueued(holder, 0);
  }

  @Test
  void l8_reentrancy_isForTheThread() throws Exception {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    DistributedLock sameElsewhere = Quorate.on(client).lock(path);

    lock.asLock().lock();
    lock.asLock().lock();
    assertThat(sameElsewhere.asLock().tryLock()).as("another object").isTrue();

    assertThat(names(client)).hasSize(1);
    assertThat(lock.tryAcquire(SHORT)).as("as a grant, which has no thread").isEmpty();
    CompletableFuture<Boolean> otherThread = CompletableFuture.supplyAsync(lock.asLock()::tryLock);
    assertThat(otherThread.get(LONG.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
    lock.asLock().unlock();
    lock.asLock().unlock();
    assertThat(names(client)).as("locked three times, unlocked twice").hasSize(1);
    lock.asLock().unlock();
    assertThat(names(client)).isEmpty();
    assertThatThrownBy(lock.asLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void l9_grantIsReleasedByAnyThread() throws Exception {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    Grant grant = lock.acquire(LONG);

    CompletableFuture.runAsync(grant::close).get(LONG.toMillis(), TimeUnit.MILLISECONDS);

    assertThat(names(client)).isEmpty();
    lock.acquire(LONG).close();
  }

  @Test
  void l10_lateRelease_keepsANewerZnodeOfTheSameName() throws InterruptedException {
    QuorateClient client = client("a");
    Grant grant = Quorate.on(client).lock(path).acquire(LONG);
    String place = ZnodePath.child(path, names(client).get(0));

    client.multi(Op.delete(place), Op.create(place, null, CreateMode.EPHEMERAL));
    get(grant.releaseAsync());

    assertThat(client.exists(place)).isPresent();
  }

  @Test
  void l11_releaseWithoutServers_happensWhenTheyAreBack() throws InterruptedException {
    QuorateClient client =
        ensemble.client(ensemble.clientBuilder("a").sessionTimeout(Duration.ofSeconds(10)));
    Grant grant = Quorate.on(client).lock(path).acquire(LONG);
    ensemble.ids().forEach(ensemble::kill);

    CompletableFuture<Void> released = grant.releaseAsync();
    assertThat(grant.isHeld()).isFalse();
    ensemble.ids().forEach(ensemble::restart);
    ensemble.awaitServing();

    assertThat(released).succeedsWithin(LONG);
    Quorate.on(client).lock(path).acquire(LONG).close();
    client.close();
  }

  @Test
  void l12_timeoutsOfAllSizes_areFine() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    for (Duration timeout :
        List.of(Duration.ZERO, Duration.ofSeconds(-5), Duration.ofSeconds(Long.MAX_VALUE))) {
      try (Grant grant = lock.acquire(timeout)) {
        assertThat(grant.isHeld()).isTrue();
      }
    }
  }

  @Test
  void l13_timeoutsAtTheMomentOfTheGrant_leaveNoHalf() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    DistributedLock other = recipes("b").lock(path);
    int granted = 0;
    long millis = 8;
    for (int i = 0; i < 40; i++) {
      Grant held = lock.acquire(LONG);
      CompletableFuture<Grant> waiting = other.acquireAsync(Duration.ofMillis(millis));
      CompletableFuture<Void> released = held.releaseAsync();
      try {
        get(waiting).close();
        granted++;
        millis = Math.max(1, millis * 2 / 3);
      } catch (WaitTimeoutException | UnavailableException e) {
        millis *= 2; // stays close to the moment of the grant, however fast the machine is
        assertThat(e).hasMessageContaining("was not granted");
      }
      get(released);
    }
    awaitQueued(client, 0);
    assertThat(granted).isPositive();
  }

  @Test
  void l14_longestHold_isOverWhenTheNextIsGranted() throws InterruptedException {
    QuorateClient client = client("a");
    Duration hold = Duration.ofMillis(1500);
    Grant grant = Quorate.on(client).lock(path).maxHold(hold).acquire(LONG);
    assertThat(grant.safeUntil().remaining()).isLessThanOrEqualTo(hold);
    CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
    grant.onLost(lost::complete);

    Grant next = recipes("b").lock(path).acquire(LONG);

    assertThat(grant.isHeld()).isFalse();
    assertThat(get(lost).cause()).isEqualTo(GrantLoss.Cause.HOLD_EXPIRED);
    assertThat(client.sessionId()).as("the session goes on").isNotZero();
    assertThatThrownBy(() -> client.multi(grant.guard(), Op.create("/late", null)))
        .isInstanceOf(GrantLostException.class);
    grant.close();
    assertThat(next.isHeld()).isTrue();
    next.close();
  }

  @Test
  void l14_closedAfterTheLongestHold_isFreeAtOnce() throws InterruptedException {
    QuorateClient client = client("a");
    Grant grant = Quorate.on(client).lock(path).maxHold(Duration.ofSeconds(60)).acquire(LONG);
    grant.close();

    assertThat(names(client)).isEmpty();
  }

  @Test
  void l16_afterADeadHolder_nobodyIsGrantedForTheDelay_evenIfTheNextDiesToo()
      throws InterruptedException {
    Duration delay = Duration.ofMinutes(1);
    QuorateClient holder = client("holder");
    QuorateClient second = client("second");
    QuorateClient third = client("third");
    Grant held = Quorate.on(holder).lock(path).lockDelay(delay).acquire(LONG);
    CompletableFuture<Grant> next =
        Quorate.on(second).lock(path).lockDelay(delay).acquireAsync(HOUR);
    awaitQueued(holder, 3);
    CompletableFuture<Grant> last =
        Quorate.on(third).lock(path).lockDelay(delay).acquireAsync(HOUR);
    awaitQueued(holder, 4);

    ensemble.expireSession(holder);
    ensemble.await("the delay to run", () -> markerExpires(third));
    assertThat(next).isNotDone();
    ensemble.expireSession(second);
    ensemble.advance(Duration.ofSeconds(50));
    assertThat(last).isNotDone();
    ensemble.advance(Duration.ofSeconds(20));
    Grant granted = get(last);
    assertThat(granted.fencingToken()).isGreaterThan(held.fencingToken());
    assertThat(granted.isHeld()).isTrue();
    granted.close();
    get(next).close();
  }

  private boolean markerExpires(QuorateClient client) {
    try {
      return client
          .exists(ZnodePath.child(path, "~delay.60000_0000000000"))
          .filter(stat -> stat.expiresAtMillis() != 0)
          .isPresent();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void l16_afterARelease_thereIsNoDelay() throws InterruptedException {
    Duration delay = Duration.ofDays(1);
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path).lockDelay(delay);

    lock.acquire(LONG).close();
    assertThat(names(client)).isEmpty();
    CompletableFuture<Grant> waiting;
    try (Grant grant = lock.acquire(LONG)) {
      waiting = recipes("b").lock(path).lockDelay(delay).acquireAsync(LONG);
      awaitQueued(client, 3);
    }

    get(waiting).close();
    assertThat(names(client)).isEmpty();
  }

  @Test
  void l16_whoAsksOnceDuringTheDelay_isToldWhy() throws InterruptedException {
    Duration delay = Duration.ofDays(1);
    QuorateClient holder = client("holder");
    Grant held = Quorate.on(holder).lock(path).lockDelay(delay).acquire(LONG);
    ensemble.expireSession(holder);

    assertThatThrownBy(() -> recipes("b").lock(path).lockDelay(delay).acquire(Duration.ZERO))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("waits for the lock delay");
    held.close();
  }

  @Test
  void l17_znodesWithoutANumber_areIgnored() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate.on(client).lock(path).acquire(LONG).close();
    for (String name : List.of("note", "lock-", "lock-12", "lock-000000000x", "a-000000000")) {
      client.create(ZnodePath.child(path, name), null);
    }

    Quorate.on(client).lock(path).acquire(LONG).close();

    assertThat(names(client)).hasSize(5);
  }

  @Test
  void l18_mutexesOfCuratorAndKazoo_areWaitedFor() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    lock.acquire(LONG).close();
    for (String theirs : List.of("_c_0af1-4c1e-lock-", "0af14c1e__lock__")) {
      Created held =
          client.create(
              ZnodePath.child(path, theirs),
              "10.0.0.7".getBytes(StandardCharsets.UTF_8),
              CreateMode.EPHEMERAL_SEQUENTIAL);

      assertThat(lock.tryAcquire()).isEmpty();
      assertThat(lock.holder().orElseThrow().clientName()).isEqualTo("10.0.0.7");
      CompletableFuture<Grant> waiting = lock.acquireAsync(LONG);
      awaitQueued(client, 2);
      assertThat(waiting).isNotDone();
      client.delete(held.path());
      get(waiting).close();
    }
  }

  // ---- the JDK's interface

  @Test
  void lockView_isOwnedByTheThread() throws Exception {
    QuorateClient client = client("a");
    Lock lock = Quorate.on(client).lock(path).asLock();

    lock.lock();
    assertThat(names(client)).hasSize(1);
    CompletableFuture<Throwable> elsewhere =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                lock.unlock();
                return null;
              } catch (IllegalMonitorStateException e) {
                return e;
              }
            });
    assertThat(elsewhere.get(LONG.toMillis(), TimeUnit.MILLISECONDS)).isNotNull();
    lock.unlock();

    assertThat(names(client)).isEmpty();
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    assertThat(lock.tryLock(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    lock.unlock();
    assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void lockView_cannotBeUnlockedThroughAnotherClient() throws InterruptedException {
    Quorate quorate = recipes("a");
    DistributedLock lock = quorate.lock(path);

    lock.asLock().lock();
    assertThatThrownBy(() -> recipes("b").lock(path).asLock().unlock())
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("has not locked it");
    lock.asLock().unlock();

    assertThat(lock.tryAcquire()).isPresent();
  }

  @Test
  void lockView_ofALostLock_saysSoAtUnlock() throws InterruptedException {
    QuorateClient client = client("a");
    Lock lock = Quorate.on(client).lock(path).asLock();
    lock.lock();
    BlockingQueue<Object> losses = new LinkedBlockingQueue<>();
    client.onSessionLost(losses::add);

    ensemble.expireSession(client);
    take(losses);

    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
    lock.lock();
    lock.unlock();
  }

  @Test
  void lockView_waitsThroughInterrupts_andKeepsThem() throws Exception {
    QuorateClient client = client("a");
    Grant held = Quorate.on(client).lock(path).acquire(LONG);
    Lock lock = recipes("b").lock(path).asLock();
    CountDownLatch got = new CountDownLatch(1);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Thread waiter =
        new Thread(
            () -> {
              lock.lock();
              got.countDown();
              interrupted.complete(Thread.interrupted());
              lock.unlock();
            });
    waiter.start();
    awaitQueued(client, 2);
    waiter.interrupt();
    awaitQueued(client, 2);
    held.close();

    assertThat(got.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    assertThat(get(interrupted)).isTrue();
  }

  // ---- common traps

  @Test
  void c7_wishOfADeadSession_isQueuedInTheNext() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    CompletableFuture<Grant> waiting = Quorate.on(waiter).lock(path).acquireAsync(LONG);
    awaitQueued(holder, 2);
    long session = waiter.sessionId();

    ensemble.expireSession(waiter);
    ensemble.await("another session", () -> waiter.sessionId() != session);
    awaitQueued(holder, 2);
    held.close();

    assertThat(get(waiting).isHeld()).isTrue();
  }

  @Test
  void c10_frozenWaiter_isNotGrantedWhatItsSessionLost() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = mortal("waiter");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    CompletableFuture<Grant> waiting = Quorate.on(waiter).lock(path).acquireAsync(LONG);
    awaitQueued(holder, 2);

    Subscription frozen = ensemble.freeze(waiter);
    awaitQueued(holder, 1);
    held.close();
    Grant between = Quorate.on(holder).lock(path).acquire(LONG);
    frozen.close();
    awaitQueued(holder, 2);

    assertThat(waiting).isNotDone();
    between.close();
    assertThat(get(waiting).fencingToken()).isGreaterThan(between.fencingToken());
  }

  @Test
  void c12_closedClient_endsWaiting() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    CompletableFuture<Grant> waiting = Quorate.on(waiter).lock(path).acquireAsync(LONG);
    awaitQueued(holder, 2);

    waiter.close();

    assertThat(waiting).failsWithin(LONG);
    awaitQueued(holder, 1);
    held.close();
  }

  @Test
  void c14_directoryDeletedBetween_isMadeAgain() throws InterruptedException {
    QuorateClient client = client("a");
    for (int i = 0; i < 5; i++) {
      Quorate.on(client).lock(path).acquire(LONG).close();
      client.delete(path);
    }
  }

  @Test
  void releaseOfAPlaceWhoseNameWasGivenAnew_takesNothingFromItsNewOwner()
      throws InterruptedException {
    QuorateClient old = client("old");
    QuorateClient operator = client("operator");
    Grant mine = Quorate.on(old).lock(path).acquire(LONG);
    List<String> place = names(operator);
    CompletableFuture<Void> released;
    Grant theirs;
    try (Subscription frozen = ensemble.freeze(old)) {
      assertThat(frozen).isNotNull();
      released = mine.releaseAsync(); // on its way, and not sent yet
      for (String name : operator.children(path).names()) {
        operator.delete(path + "/" + name);
      }
      operator.delete(path);
      theirs = Quorate.on(operator).lock(path).acquire(LONG);
      assertThat(names(operator)).as("the directory counts anew").isEqualTo(place);
    }

    assertThat(released).succeedsWithin(LONG);
    old.sync();

    assertThat(names(operator)).isEqualTo(place);
    assertThat(operator.children(path).names()).as("with its aliases").hasSize(3);
    assertThat(theirs.isHeld()).isTrue();
  }

  @Test
  void c15_refusedByTheAcl_failsAtOnce() throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient owner = client("owner");
    path = "/closed";
    owner.create(path, null);
    owner.setAcl(path, Acl.READ_ONLY);

    assertThat(Quorate.on(client).lock(path).acquireAsync(LONG))
        .failsWithin(LONG)
        .withThrowableThat()
        .withCauseInstanceOf(NoAuthException.class);
  }

  @Test
  void c16_manyTimeoutsAndCancels_leaveNothingBehind() throws InterruptedException {
    QuorateClient holder = client("holder");
    DistributedLock lock = recipes("waiter").lock(path);
    Grant held = Quorate.on(holder).lock(path).acquire(LONG);
    List<CompletableFuture<Grant>> all = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      CompletableFuture<Grant> waiting = lock.acquireAsync(Duration.ofMillis(1 + i % 50));
      all.add(waiting);
      if (i % 2 == 0) {
        waiting.cancel(false);
      }
    }
    all.forEach(each -> assertThat(each).failsWithin(LONG));

    awaitQueued(holder, 1);
    held.close();
    lock.acquire(LONG).close();
    awaitQueued(holder, 0);
  }

  @Test
  void c18_c19_listenersThatThrowOrReenter_hurtNobody() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = Quorate.on(client).lock(path);
    Grant grant = lock.acquire(LONG);
    CompletableFuture<Grant> again = new CompletableFuture<>();
    grant.onLost(
        loss -> {
          throw new IllegalStateException("a listener of a test");
        });
    grant.onLost(
        loss -> {
          grant.close();
          CompletableFuture<Void> next = lock.acquireAsync(LONG).thenAccept(again::complete);
          assertThat(next).isNotCompletedExceptionally();
        });

    ensemble.expireSession(client);

    assertThat(again).succeedsWithin(LONG);
    get(again).close();
  }

  @Test
  void c23_namespaceAndStrangeNames_areTheSameLock() throws InterruptedException {
    QuorateClient plain = client("plain");
    if (plain.exists("/locks").isEmpty()) {
      plain.create("/locks", null);
    }
    QuorateClient inside = client(ensemble.clientBuilder("inside").namespace("/locks"));
    String name = "schl\u00fcssel %2F \u4e2d";

    try (Grant grant = Quorate.on(inside).lock("/" + name).acquire(LONG)) {
      assertThat(Quorate.on(plain).lock("/locks/" + name).tryAcquire()).isEmpty();
      assertThat(inside.multi(grant.guard(), Op.exists("/")).existence(1)).isPresent();
    }
    inside.close();
  }

  @Test
  void meters_countWhoWaitsWhoHoldsAndWhatWasLost() throws InterruptedException {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    QuorateClient client = client(ensemble.clientBuilder("metered").meters(registry));
    Grant grant = Quorate.on(client).lock(path).acquire(LONG);
    CompletableFuture<Grant> waiting = Quorate.on(client).lock(path).acquireAsync(LONG);

    assertThat(registry.get("quorate.recipes.held").longTaskTimer().activeTasks()).isEqualTo(1);
    await(
        "the waiter to be counted",
        () -> registry.get("quorate.recipes.waiting").longTaskTimer().activeTasks() == 1);
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    grant.onLost(losses::add);
    ensemble.expireSession(client);
    take(losses);
    get(waiting).close();

    assertThat(registry.get("quorate.recipes.lost").counter().count()).isEqualTo(1);
    assertThat(registry.get("quorate.recipes.held").longTaskTimer().activeTasks()).isZero();
    assertThat(registry.get("quorate.recipes.attempts").tag("outcome", "granted").timer().count())
        .isEqualTo(2);
    client.close();
  }

  // ---- several locks

  @Test
  void m1_multiLocksInOppositeOrder_doNotWaitForEachOther() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    for (int i = 0; i < 2; i++) {
      String[] paths = {path + "/a", path + "/b"};
      Quorate quorate = recipes("m" + i);
      MultiLock both =
          i == 0 ? quorate.lockAll(paths[0], paths[1]) : quorate.lockAll(paths[1], paths[0]);
      Thread thread =
          new Thread(
              () -> {
                try {
                  for (int n = 0; n < 20; n++) {
                    both.acquire(LONG).close();
                  }
                } catch (RuntimeException | InterruptedException e) {
                  failures.add(e);
                }
              });
      threads.add(thread);
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join(LONG.toMillis());
    }

    assertThat(failures).isEmpty();
  }

  @Test
  void m2_oneDeadlineForAll_andAllReleasedOnFailure() throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient other = client("b");
    Grant held = Quorate.on(other).lock(path + "/b").acquire(LONG);
    MultiLock all = Quorate.on(client).lockAll(path + "/c", path + "/b", path + "/a");

    assertThat(timeout("held by client 'b'", all::acquire)).hasMessageContaining("/b");
    assertThat(Quorate.on(other).lock(path + "/a").acquire(LONG).isHeld()).isTrue();
    CompletableFuture<MultiGrant> cancelled =
        Quorate.on(client).lockAll(path + "/b", path + "/d").acquireAsync(LONG);
    cancelled.cancel(false);
    held.close();
    Quorate.on(other).lock(path + "/b").acquire(LONG).close();

    try (MultiGrant two = Quorate.on(client).lockAll(path + "/d", path + "/e").acquire(LONG)) {
      assertThat(client.multi(two.guards(Op.exists("/"))).existence(2)).isPresent();
      assertThat(two.safeUntil().remaining()).isPositive();
    }
  }

  @Test
  void m3_sessionLostWhileWaiting_acquiresAllAgain() throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient other = client("b");
    Grant held = Quorate.on(other).lock(path + "/b").acquire(LONG);
    CompletableFuture<MultiGrant> both =
        Quorate.on(client).lockAll(path + "/a", path + "/b").acquireAsync(LONG);
    await("a place behind the holder", () -> isQueued(other, client.sessionId()));
    long lost = client.sessionId();

    ensemble.expireSession(client);
    await(
        "a place of the next session",
        () -> client.sessionId() != lost && isQueued(other, client.sessionId()));
    held.close();

    try (MultiGrant all = get(both)) {
      assertThat(all.isHeld()).isTrue();
    }
  }

  /** Whether a session has a znode in the queue of the lock {@code b}. */
  private boolean isQueued(QuorateClient observer, long sessionId) throws InterruptedException {
    observer.sync();
    for (String name : observer.children(path + "/b").names()) {
      if (observer.exists(path + "/b/" + name).stream()
          .anyMatch(stat -> stat.ephemeralOwner() == sessionId)) {
        return true;
      }
    }
    return false;
  }
}
