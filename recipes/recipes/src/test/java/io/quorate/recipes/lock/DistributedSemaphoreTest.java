package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Decision;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.PermitPolicy;
import io.quorate.recipes.lock.internal.QueueListing;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.StoredLimit;
import io.quorate.server.faults.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: the granted permits never exceed the limit. Method: as in {@link LockTrapsTest}. */
class DistributedSemaphoreTest extends LockTestBase {

  @Test
  void permits_areGrantedUpToTheLimit() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 3);

    Grant two = pool.withPermits(2).acquire(LONG);
    assertThat(pool.available()).isEqualTo(1);
    assertThat(pool.withPermits(2).tryAcquire()).isEmpty();
    Grant one = pool.tryAcquire().orElseThrow();
    assertThat(pool.tryAcquire()).isEmpty();
    CompletableFuture<Grant> waiting = pool.withPermits(2).acquireAsync(LONG);
    awaitQueued(client, 3);
    two.close();

    assertThat(get(waiting).isHeld()).isTrue();
    get(waiting).close();
    one.close();
    assertThat(names(client)).containsExactly(".kept");
  }

  @Test
  void contended_neverMoreThanTheLimitAreOut() throws InterruptedException {
    AtomicInteger out = new AtomicInteger();
    BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      DistributedSemaphore pool = recipes("client-" + i).semaphore(path, 4);
      int permits = 1 + i % 3;
      Thread thread =
          new Thread(
              () -> {
                try {
                  for (int n = 0; n < 25; n++) {
                    try (Grant held = pool.withPermits(permits).acquire(LONG)) {
                      if (out.addAndGet(permits) > 4 && held.isHeld()) {
                        failures.add(new AssertionError("more than 4 are out"));
                      }
                      out.addAndGet(-permits);
                    }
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
      assertThat(thread.isAlive()).isFalse();
    }

    assertThat(failures).isEmpty();
  }

  @Test
  void s1_permitsOfALostSession_comeBackOnce() throws InterruptedException {
    QuorateClient holder = client("holder");
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 2);
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    Grant lost = Quorate.on(holder).semaphore(path, 2).withPermits(2).acquire(LONG);
    lost.onLost(losses::add);
    CompletableFuture<Grant> first = pool.acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<Grant> second = pool.acquireAsync(LONG);
    awaitQueued(client, 3);

    ensemble.expireSession(holder);
    take(losses);
    get(first);
    get(second);
    lost.close();

    assertThat(pool.tryAcquire()).isEmpty();
    get(first).close();
    get(second).close();
  }

  @Test
  void s2_interruptedWaiter_leavesNoOrphan() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 1);
    Grant held = pool.acquire(LONG);
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    Thread waiter =
        new Thread(
            () -> {
              try {
                pool.acquire(LONG).close();
                ended.complete(null);
              } catch (InterruptedException | RuntimeException e) {
                ended.complete(e);
              }
            });
    waiter.start();
    awaitQueued(client, 2);

    waiter.interrupt();

    assertThat(get(ended)).isInstanceOf(InterruptedException.class);
    awaitQueued(client, 1);
    held.close();
  }

  @Test
  void s3_anotherLimitInTheCode_followsTheStoredOne() throws InterruptedException {
    Quorate older = recipes("older");
    Quorate newer = recipes("newer");
    older.semaphore(path, 2).acquire(LONG);
    newer.semaphore(path, 4).acquire(LONG);
    assertThat(newer.semaphore(path, 4).tryAcquire()).isEmpty();
    assertThat(newer.semaphore(path, 4).limit()).isEqualTo(2);

    newer.semaphore(path, 4).setLimit(4);

    older.semaphore(path, 2).withPermits(2).acquire(LONG);
    assertThat(older.semaphore(path, 2).tryAcquire()).isEmpty();
  }

  @Test
  void limitsOfOneObject_areStoredInTheOrderOfTheCalls() throws InterruptedException {
    DistributedSemaphore pool = recipes("a").semaphore(path, 1);

    get(Futures.all(IntStream.rangeClosed(1, 12).mapToObj(pool::setLimitAsync).toList()));

    assertThat(pool.limit()).isEqualTo(12);
  }

  @Test
  void waiterThatMissedItsTurn_getsNoPermitBesideALaterHolder() throws Exception {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 2);
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()));
        QuorateClient slow = client(QuorateClient.builder(proxy.address()))) {
      Grant both = pool.withPermits(2).acquire(LONG);
      FaultProxy.Fault answer = proxy.on(FaultProxy::isWrite, 1, FaultProxy.Verb.DELAY_REPLY);
      CompletableFuture<Grant> missed = Quorate.on(slow).semaphore(path, 2).acquireAsync();
      awaitQueued(client, 2);
      both.close();
      Grant later = pool.acquire(LONG);
      pool.setLimit(1);
      List<String> before = names(client);

      answer.release();

      await("the decision", () -> missed.isDone() || !names(client).equals(before));
      assertThat(missed).isNotDone();
      later.close();
      get(missed).close();
    }
  }

  @Test
  void waiters_keepTheirOrder_afterASmallerLimit() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 3);
    Grant all = pool.withPermits(3).acquire(LONG);
    List<CompletableFuture<Grant>> waiters = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      waiters.add(pool.acquireAsync());
      awaitQueued(client, 2 + i);
    }

    pool.setLimit(1);
    all.close();

    while (!waiters.isEmpty()) {
      try (Grant only = get(waiters.remove(0))) {
        assertThat(waiters).noneMatch(CompletableFuture::isDone);
      }
    }
  }

  @Test
  void s4_shrinkGivesNoNewPermits_andGrowWakesWaiters() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 4);
    Grant one = pool.acquire(LONG);
    Grant two = pool.withPermits(2).acquire(LONG);

    pool.setLimit(2);
    assertThat(pool.limit()).isEqualTo(2);
    CompletableFuture<Grant> waiting = pool.acquireAsync(LONG);
    awaitQueued(client, 3);
    CompletableFuture<Grant> last = pool.acquireAsync(LONG);
    awaitQueued(client, 4);
    assertThat(two.isHeld()).isTrue();
    assertThat(waiting).isNotDone();
    two.close();
    Grant third = get(waiting);
    assertThat(last).isNotDone();
    pool.setLimit(3);
    get(last).close();
    one.close();
    third.close();
    assertThatThrownBy(() -> pool.withPermits(4).acquire(LONG))
        .isInstanceOf(CountMismatchException.class);
  }

  @Test
  void s5_twoWhoAskForMoreThanIsFree_doNotBlockEachOther() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 4);
    Grant held = pool.withPermits(2).acquire(LONG);
    CompletableFuture<Grant> first = pool.withPermits(3).acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<Grant> second = pool.withPermits(3).acquireAsync(LONG);
    awaitQueued(client, 3);

    held.close();
    Grant granted = get(first);
    assertThat(second).isNotDone();
    granted.close();
    get(second).close();
  }

  @Test
  void s6_bigWaiterAtTheHead_isNotOvertaken_andTheSmallOnesFollow() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 3);
    Grant held = pool.acquire(LONG);
    CompletableFuture<Grant> big = pool.withPermits(3).acquireAsync(LONG);
    awaitQueued(client, 2);
    List<CompletableFuture<Grant>> small = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      small.add(pool.acquireAsync(LONG));
      awaitQueued(client, 3 + i);
    }

    assertThat(small).noneMatch(CompletableFuture::isDone);
    held.close();
    get(big).close();
    for (CompletableFuture<Grant> each : small) {
      assertThat(each).as("all of them at once").succeedsWithin(LONG);
    }
    small.forEach(each -> get(each).close());
  }

  @Test
  void s6_waiterAtTheHeadThatGivesUp_letsTheOthersIn() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool = Quorate.on(client).semaphore(path, 3);
    Grant held = pool.acquire(LONG);
    CompletableFuture<Grant> big = pool.withPermits(3).acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<Grant> small = pool.acquireAsync(LONG);
    awaitQueued(client, 3);

    big.cancel(false);

    assertThat(small).succeedsWithin(LONG);
    get(small).close();
    held.close();
  }

  @Test
  void whoWaits_isNotToldThatHoldersWait() throws InterruptedException {
    DistributedSemaphore pool = recipes("a").semaphore(path, 2);
    Grant one = pool.acquire(LONG);
    Grant other = pool.acquire(LONG);

    assertThat(timeout("held by client 'a'", pool::acquire))
        .hasMessageContaining("with 1 more before in the queue")
        .hasMessageNotContaining("waiting");
    one.close();
    other.close();
  }

  @Test
  void s7_doubleRelease_makesNoExtraPermit() throws InterruptedException {
    DistributedSemaphore pool = recipes("a").semaphore(path, 1);
    Grant first = pool.acquire(LONG);
    first.close();
    Grant second = pool.acquire(LONG);
    first.close();
    get(first.releaseAsync());

    assertThat(second.isHeld()).isTrue();
    assertThat(pool.tryAcquire()).isEmpty();
    second.close();
  }

  @Test
  void permitsWithALongestHold_comeBack() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedSemaphore pool =
        Quorate.on(client).semaphore(path, 1).maxHold(Duration.ofMillis(800));
    Grant first = pool.acquire(LONG);
    CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
    first.onLost(lost::complete);

    Grant second = pool.acquire(LONG);

    assertThat(get(lost.orTimeout(20, TimeUnit.SECONDS)).cause())
        .isEqualTo(GrantLoss.Cause.HOLD_EXPIRED);
    second.close();
  }

  @Test
  void waiters_watchOneZnodeEach_andOnlyTheFrontTheDirectory() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      names.add(RequestNames.permits(1) + String.format("%010d", i));
    }
    int atTheFront = 0;
    for (int i = 8; i < 100; i++) {
      QueueListing listing =
          new QueueListing(
              names,
              new Znode(
                  StoredLimit.of(8).bytes(),
                  new ZnodeStat(1, 1, 1, 0, 0, 0, 0, 0, 0, 1, 100, 0),
                  1),
              false);
      Decision decision =
          get(
              new PermitPolicy("/x", 1, limit -> {})
                  .decide(listing, new Ephemeral("/x/" + names.get(i), 1, 1)));
      assertThat(decision).isInstanceOf(Decision.Wait.class);
      String watched = ((Decision.Wait) decision).name();
      if (watched.isEmpty()) {
        atTheFront++;
      } else {
        assertThat(watched).isEqualTo(names.get(i - 1));
      }
    }

    assertThat(atTheFront).isEqualTo(1);
  }
}
