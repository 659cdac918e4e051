package io.quorate.recipes.barrier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: nobody passes too early, nobody waits for the dead. Method: real servers and sessions. */
@Tag("slow")
class BarrierTrapsTest extends EnsembleFixture {
  private static final Duration SHORT = Duration.ofSeconds(1);

  private List<String> names(QuorateClient client, String where) {
    get(client.syncAsync());
    try {
      return get(client.childrenAsync(where)).names();
    } catch (NoNodeException e) {
      return List.of();
    }
  }

  // ---- latch
  // -------------------------------------------------------------------------------------

  @Test
  void latch_opensForAllAtTheLastCount_andStaysOpen() throws InterruptedException {
    DistributedCountDownLatch latch = Quorate.on(client("a")).countDownLatch(path, 3);
    DistributedCountDownLatch other = Quorate.on(client("b")).countDownLatch(path, 3);
    List<CompletableFuture<?>> waiting = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      waiting.add(other.awaitAsync(LONG));
    }

    assertThat(latch.countDown()).isEqualTo(2);
    assertThat(other.countDown()).isEqualTo(1);
    assertThatThrownBy(() -> latch.await(SHORT))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("latch " + path + " is not open");
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertThat(latch.countDown()).isZero();

    waiting.forEach(EnsembleFixture::get);
    assertThat(other.countDown()).isZero();
    latch.await(Duration.ZERO);
  }

  @Test
  void latch_countsANameOnce_alsoAfterTheSessionOfWhoCounted() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedCountDownLatch latch = Quorate.on(client).countDownLatch(path, 2);
    assertThat(latch.countDown("worker-1")).isEqualTo(1);

    ensemble.expireSession(client);

    assertThat(latch.countDown("worker-1")).isEqualTo(1);
    assertThat(get(latch.countedAsync())).containsExactly("worker-1");
    assertThat(latch.countDown("worker-2")).isZero();
    assertThatThrownBy(() -> latch.countDown("a/b")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void latch_manyAtOnce_exactlyOneOpensIt() throws InterruptedException {
    DistributedCountDownLatch latch = Quorate.on(client("a")).countDownLatch(path, 20);
    DistributedCountDownLatch other = Quorate.on(client("b")).countDownLatch(path, 20);
    List<CompletableFuture<Integer>> counts = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      counts.add((i % 2 == 0 ? latch : other).countDownAsync());
    }
    List<Integer> missing = new ArrayList<>();
    counts.forEach(each -> missing.add(get(each)));

    assertThat(missing).containsOnlyOnce(0).doesNotHaveDuplicates();
    latch.await(LONG);
  }

  @Test
  void anotherNumber_isRefused_byAllThatHaveOne() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    quorate.countDownLatch(path, 2).countDown();
    assertThatThrownBy(() -> quorate.countDownLatch(path, 3).countDown())
        .isInstanceOf(CountMismatchException.class)
        .hasMessageContaining("expected 3, found 2");
    assertThatThrownBy(() -> quorate.countDownLatch(path, 3).await(LONG))
        .isInstanceOf(CountMismatchException.class);
    client.set(path, "many".getBytes(UTF_8));
    assertThatThrownBy(() -> quorate.doubleBarrier(path, 3).enter(LONG))
        .isInstanceOf(CountMismatchException.class)
        .hasMessageContaining("found none");
  }

  @Test
  void waiting_outlivesSessions_andEndsWithTheClient() throws InterruptedException {
    QuorateClient waiter = client("waiter");
    QuorateClient other = client("b");
    CompletableFuture<?> latch = Quorate.on(waiter).countDownLatch(path, 1).awaitAsync(LONG);
    DistributedBarrier closed = Quorate.on(waiter).barrier(path + "-closed");
    closed.set();
    CompletableFuture<?> barrier = closed.awaitAsync(LONG);

    ensemble.expireSession(waiter);
    Quorate.on(other).countDownLatch(path, 1).countDown();
    get(latch);
    ensemble.expireSession(waiter);
    Quorate.on(other).barrier(path + "-closed").remove();
    get(barrier);

    CompletableFuture<?> alone =
        Quorate.on(waiter).countDownLatch(path + "-never", 1).awaitAsync(LONG);
    waiter.close();
    assertThat(alone).failsWithin(LONG);
  }

  // ---- barrier
  // -------------------------------------------------------------------------------------

  @Test
  void barrier_holdsUpWhileItIsSetOrHeld() throws InterruptedException {
    DistributedBarrier barrier = Quorate.on(client("a")).barrier(path);
    DistributedBarrier other = Quorate.on(client("b")).barrier(path);
    other.await(LONG);
    barrier.set();
    barrier.set();
    Grant held = barrier.acquire();
    CompletableFuture<?> waiting = other.awaitAsync(LONG);
    assertThatThrownBy(() -> other.await(SHORT))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining(
            "barrier " + path + " is not open after " + SHORT.toMillis() + " ms: ");

    other.remove();
    assertThatThrownBy(() -> other.await(Duration.ZERO))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("held-");
    assertThat(waiting).isNotDone();
    held.close();

    get(waiting);
    other.remove();
  }

  @Test
  void b6_whoHoldsItDies_andNobodyWaitsForTheDead() throws InterruptedException {
    QuorateClient owner = client("owner");
    Grant held = Quorate.on(owner).barrier(path).acquire();
    CompletableFuture<?> waiting = Quorate.on(client("b")).barrier(path).awaitAsync(LONG);
    CompletableFuture<Object> lost = new CompletableFuture<>();
    held.onLost(lost::complete);

    ensemble.expireSession(owner);

    get(waiting);
    get(lost);
  }

  @Test
  void b6_whatIsSet_outlivesWhoSetIt() throws InterruptedException {
    QuorateClient setter = client("setter");
    Quorate.on(setter).barrier(path).set();
    setter.close();

    DistributedBarrier barrier = Quorate.on(client("b")).barrier(path);
    assertThatThrownBy(() -> barrier.await(Duration.ZERO)).isInstanceOf(WaitTimeoutException.class);
    barrier.remove();
    barrier.await(LONG);
  }

  // ---- double barrier
  // -------------------------------------------------------------------------------------

  @Test
  void b1_timedOutOrDeadMembers_doNotCount() throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient dying = client("dying");
    DistributedDoubleBarrier barrier = Quorate.on(client).doubleBarrier(path, 3);
    CompletableFuture<BarrierRound> first = barrier.enterAsync(LONG);
    CompletableFuture<BarrierRound> dead =
        Quorate.on(dying).doubleBarrier(path, 3).enterAsync(LONG);
    await("two members", () -> names(client, path).size() == 2);
    dying.close();
    assertThat(dead).failsWithin(LONG);

    assertThat(timeout("2 of 3 members entered", barrier::enter)).isNotNull();

    await("the others to be gone", () -> names(client, path).size() == 1);
    CompletableFuture<BarrierRound> second = barrier.enterAsync(LONG);
    await("two members", () -> names(client, path).size() == 2);
    assertThat(first).isNotDone();
    CompletableFuture<BarrierRound> third = barrier.enterAsync(LONG);
    for (CompletableFuture<BarrierRound> each : List.of(first, second, third)) {
      get(each).close();
    }
  }

  @Test
  void b2_lostSessionWhileWaiting_isNoPass_andWaitsOn() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedDoubleBarrier barrier = Quorate.on(client).doubleBarrier(path, 2);
    QuorateClient other = client("b");
    CompletableFuture<BarrierRound> first = barrier.enterAsync(LONG);
    await("a member", () -> names(other, path).size() == 1);
    List<String> before = names(other, path);

    ensemble.expireSession(client);

    await(
        "another place",
        () -> names(other, path).size() == 1 && !names(other, path).equals(before));
    assertThat(first).isNotDone();
    BarrierRound second = Quorate.on(other).doubleBarrier(path, 2).enter(LONG);
    assertThat(get(first).isHeld()).isTrue();
    second.close();
    get(first).close();
  }

  /** A restarted server gives each session its full timeout again. */
  @Test
  void b2_sessionThatOnlyTheClientHasGivenUp_isNoSecondMember() throws InterruptedException {
    QuorateClient client = mortal("a");
    QuorateClient other = client("b");
    CompletableFuture<BarrierRound> first =
        Quorate.on(client).doubleBarrier(path, 2).enterAsync(LONG);
    await("a member", () -> names(other, path).size() == 1);
    String old = names(other, path).get(0);
    // Another session keeps a znode of the same call, as the old session would.
    String call = path + "/" + old.substring(0, old.length() - 10);
    other.create(call, null, CreateMode.EPHEMERAL_SEQUENTIAL);

    ensemble.expireSession(client);

    await(
        "another place", () -> names(other, path).size() == 2 && !names(other, path).contains(old));
    BarrierRound second = Quorate.on(other).doubleBarrier(path, 2).enter(LONG);
    get(first).close();
    second.leave(LONG);
  }

  @Test
  void b3_leaving_waitsForTheLivingOfThisRoundOnly() throws InterruptedException {
    QuorateClient dying = client("dying");
    DistributedDoubleBarrier barrier = Quorate.on(client("a")).doubleBarrier(path, 3);
    CompletableFuture<BarrierRound> dead =
        Quorate.on(dying).doubleBarrier(path, 3).enterAsync(LONG);
    CompletableFuture<BarrierRound> one = barrier.enterAsync(LONG);
    CompletableFuture<BarrierRound> two = barrier.enterAsync(LONG);
    get(dead);
    CompletableFuture<BarrierRound> ofTheNext = barrier.enterAsync(LONG);

    CompletableFuture<?> left = get(one).leaveAsync(LONG);
    assertThatThrownBy(() -> get(two).leave(SHORT))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("is not over");
    assertThat(left).isNotDone();
    ensemble.expireSession(dying);

    get(left);
    assertThatThrownBy(() -> get(two).leave(LONG)).isInstanceOf(GrantLostException.class);
    assertThatThrownBy(() -> get(dead).leave(LONG)).isInstanceOf(GrantLostException.class);
    assertThat(ofTheNext).isNotDone();
    assertThat(ofTheNext.cancel(false)).isTrue();
  }

  @Test
  void b4_b5_roundsFollowEachOther_andNobodyIsAheadByMoreThanOne() throws InterruptedException {
    int members = 4;
    int rounds = 5;
    AtomicInteger[] inside = new AtomicInteger[rounds];
    for (int round = 0; round < rounds; round++) {
      inside[round] = new AtomicInteger();
    }
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      DistributedDoubleBarrier barrier =
          Quorate.on(client("member-" + i)).doubleBarrier(path, members);
      threads.add(
          CompletableFuture.runAsync(
              () -> takePart(barrier, inside, members), task -> new Thread(task).start()));
    }

    threads.forEach(EnsembleFixture::get);

    QuorateClient admin = client("admin");
    assertThat(names(admin, path)).isEmpty();
    // Leftovers of the last round must not let a member pass.
    DistributedDoubleBarrier next = Quorate.on(admin).doubleBarrier(path, members);
    assertThat(timeout("1 of 4", next::enter)).isNotNull();
  }

  private static void takePart(
      DistributedDoubleBarrier barrier, AtomicInteger[] inside, int members) {
    try {
      for (AtomicInteger round : inside) {
        round.incrementAndGet();
        BarrierRound part = barrier.enter(LONG);
        assertThat(round).as("all began").hasValueGreaterThanOrEqualTo(members);
        round.incrementAndGet();
        part.leave(LONG);
        assertThat(round).as("all ended").hasValue(2 * members);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void b5_oneTooMany_waitsForTheNextRound() throws InterruptedException {
    DistributedDoubleBarrier barrier = Quorate.on(client("a")).doubleBarrier(path, 2);
    List<CompletableFuture<BarrierRound>> entered = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      entered.add(barrier.enterAsync(LONG));
    }
    await("two rounds", () -> entered.stream().filter(CompletableFuture::isDone).count() == 4);

    entered.add(barrier.enterAsync(LONG));

    entered.forEach(each -> get(each).close());
  }

  @Test
  void c20_closedBeforeOneWaits_keepsItUp_alsoAtAServerThatIsBehind() throws InterruptedException {
    int behind = ensemble.followers().get(0);
    DistributedBarrier there = Quorate.on(clientOf(behind, "b")).barrier(path);
    there.await(LONG); // it is open, and this client connected
    DistributedBarrier elsewhere = Quorate.on(clientOf(ensemble.leader(), "a")).barrier(path);
    elsewhere.await(LONG);

    ensemble.isolate(behind);
    elsewhere.set();

    assertThatThrownBy(() -> there.await(SHORT)).isInstanceOf(UnavailableException.class);
  }
}
