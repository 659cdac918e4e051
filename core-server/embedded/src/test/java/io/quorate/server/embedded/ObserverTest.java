package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.ZnodeEvent;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: an observer serves clients like a follower. It counts towards no quorum, and its death does
 * not affect the other servers.
 *
 * <p>Method: three real voters and one observer.
 */
@Tag("slow")
class ObserverTest extends ServerFixture {
  private static final int OBSERVER = VOTERS + 1;
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(20);

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Tag("smoke")
  @Test
  void clientOfAnObserver_writesReadsWatchesAndReadsLinearizably() throws InterruptedException {
    start(1);
    QuorateClient here = clientOf(OBSERVER);
    QuorateClient there = clientOf(ensemble.leader());

    here.create("/a", bytes("1"));
    assertThat(there.get("/a", Consistency.LINEARIZABLE).data()).isEqualTo(bytes("1"));

    List<ZnodeEvent> heard = new CopyOnWriteArrayList<>();
    here.watch("/a", heard::add).await();
    for (int i = 2; i <= 20; i++) {
      byte[] data = bytes(String.valueOf(i));
      there.set("/a", data);
      assertThat(here.get("/a", Consistency.LINEARIZABLE).data()).isEqualTo(data);
    }
    there.set("/a", bytes("last"));
    here.sync();
    assertThat(here.get("/a").data()).isEqualTo(bytes("last"));
    Await.until(() -> "twenty events; found " + heard, () -> heard.size() == 20);
  }

  @Test
  void observer_saysSoInItsStatus() throws InterruptedException, ExecutionException {
    start(1);
    ServerStatus status =
        BuilderSpi.statusAsync(ensemble.connectString(OBSERVER), STATUS_TIMEOUT).get();
    assertThat(status.role()).isEqualTo("observer");
    assertThat(status.serving()).isTrue();
    assertThat(status.leaderId()).isEqualTo(ensemble.leader());
  }

  @Test
  void twoOfThreeVotersKilled_nothingIsCommittedAlthoughTheObserverHasIt()
      throws InterruptedException {
    start(1);
    client().create("/a", bytes("before"));
    Uncommitted write = writeWithoutQuorum();
    assertNobodyLeads();
    for (int id : List.of(write.leader(), OBSERVER)) {
      assertThat(status(id).replica().committedZxid()).isEqualTo(write.committedZxid());
    }
    assertThat(write.set()).isNotDone();
    ensemble.restart(write.leader() % VOTERS + 1);
    assertThat(write.client().join(write.set()).version()).isEqualTo(write.version() + 1);
  }

  /**
   * A set of {@code /a} that only the leader and the observer have.
   *
   * @param version the version of {@code /a} before the set
   * @param committedZxid the committed zxid before the set
   */
  private record Uncommitted(
      int leader,
      QuorateClient client,
      int version,
      long committedZxid,
      CompletableFuture<ZnodeStat> set) {}

  /** Kills the other voters, and writes. */
  private Uncommitted writeWithoutQuorum() throws InterruptedException {
    while (true) {
      int leader = ensemble.leader();
      QuorateClient client = clientOf(leader);
      int version = client.get("/a").stat().version();
      ensemble.awaitEqualStates();
      List<Integer> others = List.of(leader % VOTERS + 1, (leader + 1) % VOTERS + 1);
      others.forEach(ensemble::kill);
      long committed = status(leader).replica().committedZxid();
      CompletableFuture<ZnodeStat> set = client.setAsync("/a", bytes("after"));
      if (awaitWhileLeads(
          leader,
          "the write on the disks of leader and observer",
          () ->
              status(leader).replica().durableZxid() > committed
                  && status(OBSERVER).replica().durableZxid() > committed)) {
        return new Uncommitted(leader, client, version, committed, set);
      }
      // On a busy machine the leader may step down before both have the write.
      others.forEach(ensemble::restart);
      client.join(set);
    }
  }

  /**
   * The write needs all remaining voters, so it would fail if the kill had disturbed one of them.
   */
  @Test
  void killedObserver_disturbsNobody() throws InterruptedException {
    startSteady(1);
    int leader = ensemble.leader();
    long epoch = status(leader).replica().epoch();
    ensemble.kill(follower());
    QuorateClient client = clientOf(leader);
    client.create("/a", null);

    ensemble.kill(OBSERVER);

    long end = System.nanoTime() + 2 * STEADY_ELECTION_TIMEOUT.toNanos();
    Await.until("the time to be over", () -> System.nanoTime() - end > 0);
    client.set("/a", null);
    assertThat(status(leader).leads()).isTrue();
    assertThat(status(leader).replica().epoch()).isEqualTo(epoch);
  }

  @Test
  void observerThatWasAway_comesBackByDiff() throws InterruptedException {
    startSteady(1);
    assertThat(awayFor(20).kind()).isEqualTo(SyncPlan.Kind.DIFF);
    assertThat(loadedState(OBSERVER)).isFalse();
  }

  @Test
  void observerAwayForMoreThanTheLogKeeps_comesBackBySnapshot() throws InterruptedException {
    startSteady(1, SHORT_LOG);
    assertThat(awayFor(4_000).kind()).isEqualTo(SyncPlan.Kind.SNAP);
    assertThat(loadedState(OBSERVER)).isTrue();
  }

  /** Keeps the observer down for some writes, and returns how it was synchronized. */
  private SyncPlan awayFor(int writes) throws InterruptedException {
    QuorateClient client = clientOf(ensemble.leader());
    client.create("/a", null);
    ensemble.awaitEqualStates();
    long position = status(OBSERVER).replica().durableZxid();
    ensemble.kill(OBSERVER);
    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
    for (int i = 0; i < writes; i++) {
      sets.add(client.setAsync("/a", new byte[100]));
    }
    for (CompletableFuture<ZnodeStat> set : sets) {
      client.join(set);
    }
    if (writes > 1_000) {
      awaitPurgedBeyond(position);
    }
    forget();
    ensemble.restart(OBSERVER);
    ensemble.awaitEqualStates();
    SyncPlan way = firstWay(OBSERVER);
    assertThat(way).isNotNull();
    QuorateClient here = clientOf(OBSERVER);
    assertThat(here.get("/a").stat().version()).isEqualTo(writes);
    return way;
  }
}
