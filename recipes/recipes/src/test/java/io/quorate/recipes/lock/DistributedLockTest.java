package io.quorate.recipes.lock;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.LockHolder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.GlobalScope;
import kotlinx.coroutines.future.FutureKt;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/**
 * Goal: the lock keeps its guarantees. Each test covers one known trap. Method: real clients on a
 * real ensemble of three servers.
 */
class DistributedLockTest extends LockTestBase {
  private DistributedLock lock(QuorateClient client) {
    return Quorate.on(client).lock(path);
  }

  @Test
  void freeLock_isGrantedWithATokenAndADeadline() throws InterruptedException {
    QuorateClient client = client("a");

    try (Grant grant = lock(client).acquire(LONG)) {
      assertThat(grant.isHeld()).isTrue();
      assertThat(grant.fencingToken()).isPositive();
      assertThat(grant.safeUntil().remaining()).isPositive().isLessThanOrEqualTo(STEADY_SESSION);
      assertThat(names(client)).hasSize(1);
    }

    assertThat(names(client)).isEmpty();
  }

  @Test
  void threeWaiters_areServedInTheOrderTheyCame_withGrowingTokens() throws InterruptedException {
    QuorateClient holder = client("holder");
    Grant first = lock(holder).acquire(LONG);
    List<Long> tokens =
        Collections.synchronizedList(new ArrayList<>(List.of(first.fencingToken())));
    List<String> order = Collections.synchronizedList(new ArrayList<>());
    List<CompletableFuture<Void>> done = new ArrayList<>();
    for (String name : List.of("b", "c", "d")) {
      QuorateClient waiter = client(name);
      int before = names(holder).size();
      done.add(
          lock(waiter)
              .acquireAsync(LONG)
              .thenCompose(
                  grant -> {
                    order.add(name);
                    tokens.add(grant.fencingToken());
                    return grant.releaseAsync();
                  }));
      ensemble.await(name + " to queue", () -> names(holder).size() == before + 1);
    }

    first.close();
    get(CompletableFuture.allOf(done.toArray(CompletableFuture[]::new)));

    assertThat(order).containsExactly("b", "c", "d");
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void heldLock_timesOutAndSaysWhoHoldsIt_andLeavesNothingBehind() throws InterruptedException {
    QuorateClient holder = client("holder@host-1");
    QuorateClient waiter = client("waiter");
    Grant held = lock(holder).acquire(LONG);

    assertThat(timeout("held by client", lock(waiter)::acquire))
        .hasMessageContaining(path)
        .hasMessageContaining(" was not granted within ")
        .hasMessageContaining("holder@host-1")
        .hasMessageContaining(Long.toHexString(holder.sessionId()))
        .hasMessageContaining("token " + held.fencingToken());

    ensemble.await("the waiter's znode to be gone", () -> names(holder).size() == 1);
    held.close();
  }

  @Test
  void tryAcquire_tellsAtOnceWhetherItIsFree() throws InterruptedException {
    QuorateClient a = client("a");
    QuorateClient b = client("b");

    try (Grant held = lock(a).tryAcquire().orElseThrow()) {
      assertThat(held.isHeld()).isTrue();
      assertThat(lock(b).tryAcquire()).isEmpty();
    }
    assertThat(lock(b).tryAcquire()).isPresent();
  }

  @Test
  void tryAcquire_waitsForSoLong_andThenGivesNothing() throws InterruptedException {
    DistributedLock lock = lock(client("a"));
    Grant held = lock.acquire(LONG);

    assertThat(lock.tryAcquire(SHORT)).isEmpty();
    held.close();
    assertThat(lock.tryAcquire(LONG)).isPresent();
  }

  @Test
  void noServer_timesOutInTime_andSaysSo() {
    QuorateClient lonely = QuorateClient.builder("127.0.0.1:1").clientName("lonely").build();

    assertThatThrownBy(() -> lock(lonely).acquire(SHORT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("no server");
    closeBeside(lonely);
  }

  @Test
  void tryAcquireWithoutServer_isNoAnswerAndNotTheAnswerNo() {
    QuorateClient lonely =
        QuorateClient.builder("127.0.0.1:1").clientName("lonely").requestTimeout(SHORT).build();
    kept(lonely);

    assertThatThrownBy(() -> lock(lonely).tryAcquire())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("no server");
  }

  @Test
  void timeoutsBeyondEveryClock_areForever() throws InterruptedException {
    QuorateClient client = client("a");

    for (Duration forever :
        List.of(
            Duration.ofSeconds(Long.MAX_VALUE),
            ChronoUnit.FOREVER.getDuration(),
            Duration.ofDays(365 * 400))) {
      lock(client).acquire(forever).close();
    }
    assertThatThrownBy(() -> lock(client).acquireAsync(null))
        .isInstanceOf(NullPointerException.class);
  }

  @Test
  void callbackThread_mustNotWait() throws InterruptedException {
    QuorateClient client = client("a");
    BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();

    client
        .spi()
        .executor()
        .execute(
            () -> {
              try {
                lock(client).acquire(LONG);
              } catch (IllegalStateException | InterruptedException e) {
                thrown.add(e);
              }
            });

    assertThat(take(thrown))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Async");
  }

  @Test
  void interruptedWaiter_givesItsPlaceUp() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = lock(holder).acquire(LONG);
    BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                lock(waiter).acquire(LONG);
              } catch (InterruptedException e) {
                thrown.add(e);
              }
            });
    thread.start();
    ensemble.await("the waiter to queue", () -> names(holder).size() == 2);

    thread.interrupt();

    assertThat(take(thrown)).isInstanceOf(InterruptedException.class);
    ensemble.await("its znode to go", () -> names(holder).size() == 1);
    held.close();
  }

  @Test
  void cancelledWish_isNotGrantedLater() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = lock(holder).acquire(LONG);
    CompletableFuture<Grant> wish = lock(waiter).acquireAsync(LONG);
    ensemble.await("the waiter to queue", () -> names(holder).size() == 2);

    assertThat(wish.cancel(false)).isTrue();

    ensemble.await("its znode to go", () -> names(holder).size() == 1);
    held.close();
    assertThat(lock(holder).tryAcquire()).isPresent();
  }

  @Test
  void cancelledSubscription_withdrawsItsRequest() throws InterruptedException {
    QuorateClient waiter = client("waiter");
    Mono<Integer> work =
        Mono.fromFuture(() -> lock(waiter).callAsync(LONG, grant -> Mono.just(7).toFuture()));

    withdraws(() -> work.subscribe()::dispose);

    assertThat(work.block(LONG)).isEqualTo(7);
  }

  /** As {@code lock.acquireAsync(timeout).await()} does in Kotlin. */
  @Test
  void cancelledCoroutine_withdrawsItsRequest() throws InterruptedException {
    QuorateClient waiter = client("waiter");
    Supplier<CompletableFuture<Grant>> coroutine =
        () ->
            FutureKt.future(
                GlobalScope.INSTANCE,
                EmptyCoroutineContext.INSTANCE,
                CoroutineStart.DEFAULT,
                (scope, rest) -> FutureKt.await(lock(waiter).acquireAsync(LONG), rest));

    withdraws(
        () -> {
          CompletableFuture<Grant> wish = coroutine.get();
          return () -> wish.cancel(false);
        });

    assertThat(get(coroutine.get()).isHeld()).isTrue();
  }

  /**
   * @param begin makes a request, and returns how to cancel it
   */
  private void withdraws(Supplier<Runnable> begin) throws InterruptedException {
    QuorateClient holder = client("holder");
    try (Grant held = lock(holder).acquire(LONG)) {
      Runnable cancel = begin.get();
      ensemble.await("the waiter to queue", () -> names(holder).size() == 2);

      cancel.run();

      ensemble.await("its znode to go", () -> names(holder).size() == 1);
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void leaderKilled_lockIsKept() throws InterruptedException {
    QuorateClient client = client("a");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    try (Grant grant = lock(client).acquire(LONG)) {
      grant.onLost(losses::add);

      ensemble.killLeader();
      client.multi(grant.guard(), Op.create(path + "-proof", null));

      assertThat(grant.isHeld()).isTrue();
      assertThat(losses).isEmpty();
    }
  }

  @Test
  void sessionExpired_holderIsToldOnce_andTheNextHasAHigherToken() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    Grant lost = lock(holder).acquire(LONG).onLost(losses::add);
    CompletableFuture<Grant> next = lock(waiter).acquireAsync(LONG);

    ensemble.expireSession(holder);
    Grant granted = get(next);

    GrantLoss loss = take(losses);
    assertThat(loss.cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
    assertThat(loss.fencingToken()).isEqualTo(lost.fencingToken());
    assertThat(lost.isHeld()).isFalse();
    assertThat(lost.safeUntil().hasPassed()).isTrue();
    assertThat(granted.fencingToken()).isGreaterThan(lost.fencingToken());
    assertThatThrownBy(() -> holder.multi(lost.guard(), Op.create(path + "-late", null)))
        .isInstanceOfSatisfying(
            GrantLostException.class, e -> assertThat(e.expected()).isEqualTo(lost.fencingToken()));
    lost.close();
    assertThat(losses).isEmpty();
    assertThat(granted.isHeld()).isTrue();
    granted.close();
  }

  @Test
  void frozenHolder_learnsOfTheLossFirstThing_andItsGuardedWriteIsRefused()
      throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    Grant stale = lock(holder).acquire(LONG).onLost(losses::add);
    CompletableFuture<Grant> next = lock(waiter).acquireAsync(LONG);

    Subscription frozen = ensemble.freeze(holder);
    ensemble.advance(STEADY_SESSION);
    Grant granted = get(next);
    assertThat(stale.isHeld()).as("by its own clock, although nothing of it ran").isFalse();
    frozen.close();

    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
    assertThatThrownBy(() -> holder.multi(stale.guard(), Op.create(path + "-late", null)))
        .isInstanceOf(GrantLostException.class);
    granted.close();
  }

  @Test
  void isolatedHolder_hasLostItWhenTheOtherIsGranted() throws InterruptedException {
    int cutOff = ensemble.followers().get(0);
    QuorateClient holder = mortalOf(cutOff, "holder");
    Grant stale = lock(holder).acquire(LONG);
    CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
    stale.onLost(lost::complete);
    int elsewhere = ensemble.ids().stream().filter(id -> id != cutOff).findFirst().orElseThrow();
    QuorateClient waiter = clientOf(elsewhere, "waiter");
    CompletableFuture<Boolean> stillHeld =
        lock(waiter).acquireAsync(LONG).thenApply(granted -> stale.isHeld());
    ensemble.await(
        "the waiter to queue, unless the machine stalled and the short session is over already",
        () -> names(waiter).size() == 2 || !stale.isHeld());

    ensemble.isolate(cutOff);

    assertThat(get(stillHeld)).isFalse();
    assertThat(get(lost).cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
  }

  @Test
  void ownZnodeDeletedByAnOperator_isALoss() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient operator = client("operator");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    Grant grant = lock(holder).acquire(LONG).onLost(losses::add);

    operator.delete(path + "/" + names(operator).get(0));

    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.ZNODE_DELETED);
    assertThat(grant.isHeld()).isFalse();
    assertThat(lock(holder).tryAcquire()).isPresent();
  }

  @Test
  void ownZnodeDeletedAfterTheHolderHasReadIt_isALoss() throws InterruptedException {
    QuorateClient operator = client("operator");
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    CompletableFuture<Boolean> recalled = new CompletableFuture<>();
    lock(client("holder"))
        .acquire(LONG)
        .onLost(losses::add)
        .onRecall(() -> recalled.complete(true));
    String znode = path + "/" + names(operator).get(0);
    // The recall proves the read, so only a watch can show the deletion.
    operator.set(znode, operator.get(znode).data());
    get(recalled);

    operator.delete(znode);

    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.ZNODE_DELETED);
  }

  /** The name of a request never returns, so a watch on it would last as long as the session. */
  @Test
  void readOfADeletedOwnZnode_leavesNoWatch() throws InterruptedException {
    QuorateClient operator = client("operator");
    String server = ensemble.connectString(ensemble.followers().get(0));
    Supplier<Integer> watches = () -> get(BuilderSpi.statusAsync(server, LONG)).watches();
    await("the watches of other tests to go", () -> watches.get() == 0);
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    lock(kept(QuorateClient.builder(server).build())).acquire(LONG).onLost(losses::add);
    await("the holder's watch", () -> watches.get() == 1);
    String znode = path + "/" + names(operator).get(0);

    // The write uses the watch up, and makes the holder read again.
    operator.multi(Op.set(znode, new byte[0]), Op.delete(znode));

    assertThat(take(losses).cause()).isEqualTo(GrantLoss.Cause.ZNODE_DELETED);
    assertThat(watches.get()).isZero();
  }

  @Test
  void waiterWhoseZnodeIsDeleted_queuesAgain() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = lock(holder).acquire(LONG);
    CompletableFuture<Grant> wish = lock(waiter).acquireAsync(LONG);
    ensemble.await("the waiter to queue", () -> names(holder).size() == 2);
    String before = Collections.max(names(holder));

    holder.delete(path + "/" + before);

    ensemble.await(
        "another znode of the waiter",
        () -> names(holder).size() == 2 && !names(holder).contains(before));
    held.close();
    get(wish).close();
  }

  @Test
  void waiterWhoseSessionIsLost_queuesAgainBehindALongHolder() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    Grant held = lock(holder).acquire(LONG);
    CompletableFuture<Grant> wish = lock(waiter).acquireAsync(LONG);
    ensemble.await("the waiter to queue", () -> names(holder).size() == 2);
    long oldSession = waiter.sessionId();

    ensemble.expireSession(waiter);

    ensemble.await("a new session", () -> waiter.sessionId() != oldSession);
    ensemble.await("a new place in the queue", () -> names(holder).size() == 2);
    held.close();
    get(wish).close();
  }

  @Test
  void waiterBetweenLeaves_successorStillWaitsForTheHolder() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient middle = client("middle");
    QuorateClient last = client("last");
    Grant held = lock(holder).acquire(LONG);
    CompletableFuture<Grant> leaving = lock(middle).acquireAsync(LONG);
    ensemble.await("the middle to queue", () -> names(holder).size() == 2);
    CompletableFuture<Grant> waiting = lock(last).acquireAsync(LONG);
    ensemble.await("the last to queue", () -> names(holder).size() == 3);

    leaving.cancel(false);
    ensemble.await("the middle to leave", () -> names(holder).size() == 2);

    assertThat(waiting).isNotDone();
    held.close();
    get(waiting).close();
  }

  @Test
  void releaseTwice_andReleaseAfterLoss_areHarmless() throws InterruptedException {
    QuorateClient client = client("a");
    Grant grant = lock(client).acquire(LONG);

    grant.close();
    grant.close();
    get(grant.releaseAsync());

    Grant again = lock(client).acquire(LONG);
    assertThat(again.isHeld()).isTrue();
    assertThat(again.fencingToken()).isGreaterThan(grant.fencingToken());
  }

  @Test
  void notesOfPeopleBelowTheLock_doNotMatter() throws InterruptedException {
    QuorateClient client = client("a");
    lock(client).acquire(LONG).close();
    client.create(path + "/README", "ask team x".getBytes(StandardCharsets.UTF_8));

    assertThat(lock(client).tryAcquire()).isPresent();
  }

  @Test
  void lockNodeDeletedWhileIdle_isMadeAgain() throws InterruptedException {
    QuorateClient client = client("a");
    lock(client).acquire(LONG).close();
    client.delete(path);

    assertThat(lock(client).tryAcquire()).isPresent();
  }

  @Test
  void call_throwsIfTheGrantWasLostBeforeTheEnd() {
    QuorateClient client = client("a");

    assertThatThrownBy(
            () ->
                lock(client)
                    .call(
                        LONG,
                        grant -> {
                          ensemble.expireSession(client);
                          ensemble.await("the loss", () -> !grant.isHeld());
                          return 42;
                        }))
        .isInstanceOf(GrantLostException.class);
  }

  @Test
  void workThatIsInterrupted_saysSo_andTheLockIsFree() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedLock lock = lock(client);

    assertThatThrownBy(
            () ->
                lock.run(
                    LONG,
                    grant -> {
                      Thread.currentThread().interrupt();
                      new CountDownLatch(1).await();
                    }))
        .isInstanceOf(InterruptedException.class);

    assertThat(
            lock.<Boolean, RuntimeException>call(
                LONG, grant -> new CountDownLatch(0).await(1, SECONDS)))
        .isTrue();
  }

  @Test
  void whoWaitsForItself_isToldSo() throws InterruptedException {
    DistributedLock lock = lock(client("a"));
    try (Grant grant = lock.acquire(LONG)) {
      assertThat(grant.isHeld()).isTrue();

      assertThat(timeout("held by client 'a'", lock::acquire))
          .hasMessageContaining("which is this client itself");
      assertThat(timeout("held by client 'a'", lock(client("b"))::acquire))
          .hasMessageNotContaining("itself");
      assertThat(timeout("held by client 'a'", lock(client("a"))::acquire))
          .hasMessageContaining("an earlier session of this client");
    }
  }

  @Test
  void holder_isDescribed() throws InterruptedException {
    QuorateClient client = client("a@host");
    assertThat(lock(client).holder()).isEmpty();

    try (Grant grant = lock(client).acquire(LONG)) {
      LockHolder holder = lock(client).holder().orElseThrow();

      assertThat(holder.clientName()).isEqualTo("a@host");
      assertThat(holder.sessionId()).isEqualTo(client.sessionId());
      assertThat(holder.fencingToken()).isEqualTo(grant.fencingToken());
    }
  }

  @Test
  void contendedThroughLeaderChanges_grantsNeverOverlap() throws InterruptedException {
    int workers = 4;
    int grantsEach = 12;
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger overlaps = new AtomicInteger();
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    List<Thread> threads = new ArrayList<>();
    BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    for (int i = 0; i < workers; i++) {
      QuorateClient client = client("worker-" + i);
      Thread thread =
          new Thread(
              () -> {
                try {
                  for (int n = 0; n < grantsEach; n++) {
                    try (Grant grant = lock(client).acquire(LONG)) {
                      if (inside.incrementAndGet() != 1 && grant.isHeld()) {
                        overlaps.incrementAndGet();
                      }
                      tokens.add(grant.fencingToken());
                      client.exists(path);
                      inside.decrementAndGet();
                    }
                  }
                } catch (RuntimeException | InterruptedException e) {
                  failures.add(e);
                }
              });
      threads.add(thread);
      thread.start();
    }
    int killed = ensemble.killLeader();
    ensemble.restart(killed);

    for (Thread thread : threads) {
      thread.join(LONG.toMillis() * 3);
    }

    assertThat(failures).isEmpty();
    assertThat(tokens).hasSize(workers * grantsEach).isSorted().doesNotHaveDuplicates();
    assertThat(overlaps).hasValue(0);
  }
}
