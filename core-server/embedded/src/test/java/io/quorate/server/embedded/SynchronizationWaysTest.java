package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.server.replication.SyncPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a returning server is synchronized with the method that fits its gap, and then has the same
 * state as the others.
 *
 * <p>Method: the leader reports which method it chose. States are compared by their digests at the
 * same zxid.
 */
@Tag("slow")
class SynchronizationWaysTest extends ServerFixture {
  private static final int THOUSANDS = 4_000;
  private static final int DATA_BYTES = 100;

  /** Pipelined; returns when all are acknowledged. */
  private static void write(QuorateClient client, int count) throws InterruptedException {
    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sets.add(client.setAsync("/a", new byte[DATA_BYTES]));
    }
    for (CompletableFuture<ZnodeStat> set : sets) {
      client.join(set);
    }
  }

  /** Stops a follower, writes, restarts the follower, and returns how it was synchronized. */
  private Return awayFor(int writes) throws InterruptedException {
    int away = follower();
    QuorateClient client = clientOf(away % VOTERS + 1);
    client.create("/a", null);
    ensemble.awaitEqualStates();
    long position = status(away).replica().durableZxid();
    ensemble.kill(away);
    write(client, writes);
    if (writes > THOUSANDS) {
      awaitPurgedBeyond(position);
    }
    forget();
    ensemble.restart(away);
    ensemble.awaitEqualStates();
    SyncPlan way = firstWay(away);
    assertThat(way).isNotNull();
    assertThat(status(away).appliedZxid()).isGreaterThanOrEqualTo(position + writes);
    return new Return(away, position, way);
  }

  /** How a returning server was synchronized. */
  private record Return(int server, long position, SyncPlan way) {}

  // --- a prefix ----------------------------------------------------------------------------------

  @Test
  void followerThatMissedNothing_needsNothing() throws InterruptedException {
    startSteady(0);
    Return back = awayFor(0);
    assertThat(back.way().kind()).isEqualTo(SyncPlan.Kind.NOTHING);
    assertThat(back.way().zxid()).isEqualTo(back.position());
  }

  @Test
  void followerAwayForTenWrites_comesBackByDiff() throws InterruptedException {
    startSteady(0);
    Return back = awayFor(10);
    assertThat(back.way().kind()).isEqualTo(SyncPlan.Kind.DIFF);
    assertThat(back.way().zxid()).isEqualTo(back.position());
    assertThat(loadedState(back.server())).isFalse();
  }

  @Test
  void followerAwayForThousandsOfWrites_comesBackByDiff() throws InterruptedException {
    startSteady(0);
    Return back = awayFor(THOUSANDS);
    assertThat(back.way().kind()).isEqualTo(SyncPlan.Kind.DIFF);
    assertThat(back.way().zxid()).isEqualTo(back.position());
    assertThat(loadedState(back.server())).isFalse();
  }

  @Test
  void followerAwayForMoreThanTheLogKeeps_comesBackBySnapshot() throws InterruptedException {
    startSteady(0, SHORT_LOG);
    Return back = awayFor(THOUSANDS + 1);
    assertThat(back.way().kind()).isEqualTo(SyncPlan.Kind.SNAP);
    assertThat(back.way().zxid()).isGreaterThan(back.position());
    assertThat(loadedState(back.server())).isTrue();
    // The received state is durable and complete, so after a restart the server needs nothing more.
    ensemble.kill(back.server());
    forget();
    ensemble.restart(back.server());
    ensemble.awaitEqualStates();
    assertThat(firstWay(back.server()))
        .isNotNull()
        .extracting(SyncPlan::kind)
        .isEqualTo(SyncPlan.Kind.NOTHING);
  }

  // --- a tail that nobody else has ---------------------------------------------------------------

  /**
   * Sets of {@code /tail} that only a former leader has.
   *
   * @param leader the former leader
   * @param client its client, which waits for the answers
   * @param version the version of {@code /tail} before the sets
   * @param forkZxid the last entry that the other servers have too
   */
  private record Tail(
      int leader,
      QuorateClient client,
      int version,
      List<CompletableFuture<ZnodeStat>> sets,
      long forkZxid) {
    /** Checks that each set took effect once, in order. */
    void assertDone() throws InterruptedException {
      int expected = version;
      for (CompletableFuture<ZnodeStat> set : sets) {
        assertThat(client.join(set).version()).isEqualTo(++expected);
      }
    }
  }

  /** Isolates the leader and has it append writes that no quorum can have. */
  private Tail appendWithoutQuorum() throws InterruptedException {
    while (true) {
      int leader = ensemble.leader();
      QuorateClient client = clientOf(leader);
      int version = client.get("/tail").stat().version();
      ensemble.awaitEqualStates();
      ensemble.isolate(leader);
      long forkZxid = status(leader).replica().durableZxid();
      List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        sets.add(client.setAsync("/tail", new byte[] {(byte) i}));
      }
      Tail tail = new Tail(leader, client, version, sets, forkZxid);
      if (awaitWhileLeads(
          leader,
          "a tail of the leader's own",
          () -> status(leader).replica().durableZxid() > forkZxid)) {
        assertThat(status(leader).replica().committedZxid()).isLessThanOrEqualTo(forkZxid);
        assertThat(sets).noneMatch(CompletableFuture::isDone);
        return tail;
      }
      // On a busy machine the leader may step down before it has the writes.
      ensemble.heal();
      tail.assertDone();
    }
  }

  /** Checks that the truncation removes exactly the tail, and no entry that the others have. */
  private static void assertCut(@Nullable SyncPlan way, Tail tail) {
    assertThat(way).isNotNull();
    assertThat(way.kind()).isIn(SyncPlan.Kind.TRUNC, SyncPlan.Kind.TRUNC_DIFF);
    assertThat(way.zxid()).isEqualTo(tail.forkZxid());
  }

  @Test
  void formerLeaderWithAnUncommittedTail_isCutAndItsWritesHappenOnce() throws InterruptedException {
    start(0);
    QuorateClient client = client();
    client.create("/tail", null);
    client.create("/a", null);

    Tail tail = appendWithoutQuorum();
    int former = tail.leader();
    int next = ensemble.leader();
    QuorateClient atNext = clientOf(next);
    write(atNext, 10);
    assertThat(atNext.get("/tail").stat().version()).isEqualTo(tail.version());
    forget();

    ensemble.heal();

    // The client resends the sets to the new leader.
    tail.assertDone();
    ensemble.awaitEqualStates();
    assertCut(firstWay(former), tail);
    assertThat(loadedState(former)).as("stepped back without a snapshot").isFalse();
  }

  @Test
  void killedLeaderWithAnUncommittedTail_isCutWhenItStartsAgain() throws InterruptedException {
    start(0);
    client().create("/tail", null);
    Tail tail = appendWithoutQuorum();
    int former = tail.leader();
    ensemble.kill(former);
    ensemble.heal();
    int next = ensemble.leader();
    QuorateClient atNext = clientOf(next);
    atNext.create("/next", null, CreateMode.PERSISTENT);
    forget();

    ensemble.restart(former);

    tail.assertDone();
    ensemble.awaitEqualStates();
    assertCut(firstWay(former), tail);
    assertThat(clientOf(former).exists("/next")).isPresent();
  }
}
