package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.Zxid;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: ensembles of every size are founded, elect a leader, commit, and survive the loss of a
 * minority.
 */
class BroadcastTest {

  private static TestEnsemble started(int servers) {
    TestEnsemble ensemble = new TestEnsemble(servers, 7, UnaryOperator.identity());
    for (int id = 1; id <= servers; id++) {
      ensemble.start(id);
    }
    ensemble.run(50);
    return ensemble;
  }

  private static int leader(TestEnsemble ensemble) {
    for (TestNode node : ensemble.nodes()) {
      if (node.isUp()
          && node.replica().status().role() == ReplicaStatus.Role.LEADER
          && node.replica().status().serving()) {
        return node.id();
      }
    }
    return 0;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void started_foundsAndCommits(int servers) {
    TestEnsemble ensemble = started(servers);
    for (int id = 1; id <= servers; id++) {
      assertThat(ensemble.propose(id, "from " + id)).isTrue();
    }
    ensemble.run(200);
    for (TestNode node : ensemble.nodes()) {
      assertThat(node.appliedCount()).isEqualTo(servers + 1);
    }
  }

  @Test
  void leaderCrashes_anotherLeadsWithoutWaiting() {
    TestEnsemble ensemble = started(3);
    int first = leader(ensemble);
    ensemble.crash(first);
    ensemble.run(20);
    int second = leader(ensemble);
    assertThat(second).isNotZero().isNotEqualTo(first);
    assertThat(ensemble.propose(second, "after")).isTrue();
    ensemble.start(first);
    ensemble.run(200);
    assertThat(ensemble.node(first).appliedZxid()).isEqualTo(ensemble.node(second).appliedZxid());
  }

  @Test
  void observer_followsAndForwardsButNeverCounts() {
    TestEnsemble ensemble = new TestEnsemble(2, 1, 7, UnaryOperator.identity());
    for (int id = 1; id <= 3; id++) {
      ensemble.start(id);
    }
    ensemble.run(50);
    assertThat(ensemble.propose(3, "by the observer")).isTrue();
    ensemble.run(200);
    assertThat(ensemble.node(3).appliedCount()).isEqualTo(2);
    int leader = leader(ensemble);
    ensemble.crash(3 - leader);
    ensemble.propose(leader, "without a quorum");
    ensemble.run(500);
    assertThat(ensemble.node(leader).appliedCount()).isEqualTo(2);
    assertThat(ensemble.node(3).appliedCount()).isEqualTo(2);
    ensemble.run(5_000);
    assertThat(leader(ensemble)).isZero();
  }

  /**
   * ZOOKEEPER-2678: the leader dropped a follower whose snapshot exceeded a fixed timeout. That
   * caused a new election and restarted the snapshot.
   */
  @Test
  void followerThatTakesAMinuteForItsSnapshot_isWaitedFor_alsoByALeaderThatNeedsIt() {
    TestEnsemble ensemble =
        new TestEnsemble(
            3,
            7,
            config ->
                config.withLimits(
                    new ReplicaConfig.Limits(1 << 20, 200, 1_000, 64, 5, Zxid.COUNTER_MAX)));
    for (int id = 1; id <= 3; id++) {
      ensemble.start(id);
    }
    ensemble.run(50);
    ensemble.crash(3);
    for (int i = 0; i < 10; i++) {
      ensemble.propose(leader(ensemble), "missed " + i);
    }
    ensemble.run(50);
    ensemble.snapshot(1);
    ensemble.snapshot(2);
    ensemble.run(50);
    ensemble.crash(1);
    ensemble.run(5_000);
    ensemble.start(3);
    ensemble.settleUntil(3, "StageChunk");
    final long epoch = ensemble.node(2).replica().status().epoch();

    int seconds = 0;
    for (; leader(ensemble) == 0 && seconds < 300; seconds += 5) {
      ensemble.hang(3, false);
      ensemble.store(3); // one piece, then nothing for a while
      ensemble.hang(3, true);
      ensemble.run(5_000, 50);
    }

    assertThat(seconds).isBetween(60, 299);
    assertThat(ensemble.node(2).replica().status().epoch()).isEqualTo(epoch);
    assertThat(ensemble.plans()).containsEntry(SyncPlan.Kind.SNAP, 1);
  }

  /** Method: the whole machine sleeps, so the clocks of all leap at once. */
  @Test
  void clocksLeap_nobodyIsDeposed() {
    TestEnsemble ensemble = started(3);
    int first = leader(ensemble);
    ensemble.takeTrace();
    ensemble.tick(3_600_000);
    ensemble.run(3_000);
    assertThat(leader(ensemble)).isEqualTo(first);
    assertThat(ensemble.takeTrace()).isEmpty();
  }

  @Test
  void leader_givesNoVote() {
    TestEnsemble ensemble = started(3);
    int first = leader(ensemble);
    long epoch = ensemble.node(first).replica().status().epoch();

    ensemble.step(
        first,
        new Input.Receive(
            first % 3 + 1, new Message.VoteRequest(epoch + 1, Zxid.of(epoch, 99), false)));

    assertThat(leader(ensemble)).isEqualTo(first);
  }

  @Test
  void leader_stepsDownAtOnce_whenAMajorityHasPromisedAHigherEpoch() {
    TestEnsemble ensemble = started(3);
    ensemble.run(200);
    int first = leader(ensemble);
    ReplicaStatus status = ensemble.node(first).replica().status();

    for (TestNode other : ensemble.nodes()) {
      if (other.id() != first) {
        assertThat(leader(ensemble)).isEqualTo(first);
        ensemble.step(
            first,
            new Input.Receive(
                other.id(),
                new Message.EpochRefused(
                    status.epoch(), status.epoch() + 1, other.disk().hardState().incarnation())));
      }
    }

    assertThat(leader(ensemble)).isZero();
  }

  @Test
  void leaderIsDeposed_confirmationsOfItAreLost() {
    TestEnsemble ensemble = started(3);
    int first = leader(ensemble);
    for (TestNode other : ensemble.nodes()) {
      if (other.id() != first) {
        ensemble.partition(first, other.id());
      }
    }
    ensemble.confirm(first, 5);
    ensemble.run(5_000);
    assertThat(ensemble.node(first).confirmed()).isEmpty();
    assertThat(ensemble.node(first).replica().status().serving()).isFalse();
    assertThat(leader(ensemble)).isNotZero().isNotEqualTo(first);
  }
}
