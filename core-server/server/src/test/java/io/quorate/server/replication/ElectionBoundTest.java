package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: bounds the time for which a useless leader can block writes.
 *
 * <p>Method: replicas in simulated time with an election timeout of 1 to 2 s, over many seeds.
 * docs/adr/0003-replication.md promises a bound of three times the minimum timeout.
 */
@Tag("slow")
class ElectionBoundTest {
  private static final long ELECTION_MILLIS = 1_000;
  private static final long BOUND_MILLIS = 3 * ELECTION_MILLIS;
  private static final long STORAGE_STALL_MILLIS = 5_000;
  private static final int SEEDS = 40;
  private static final long STEP_MILLIS = 10;

  private static TestEnsemble started(int servers, long seed) {
    TestEnsemble ensemble = new TestEnsemble(servers, seed, UnaryOperator.identity());
    for (int id = 1; id <= servers; id++) {
      ensemble.start(id);
    }
    ensemble.run(50);
    return ensemble;
  }

  /** Returns a serving leader other than {@code but}, or 0. */
  private static int leader(TestEnsemble ensemble, int but) {
    for (TestNode node : ensemble.nodes()) {
      if (node.id() != but && leads(ensemble, node.id()) && node.replica().status().serving()) {
        return node.id();
      }
    }
    return 0;
  }

  private static boolean leads(TestEnsemble ensemble, int id) {
    return ensemble.node(id).replica().status().role() == ReplicaStatus.Role.LEADER;
  }

  /** Returns the milliseconds until another server leads and has applied a write. */
  private static long untilAnotherWrites(TestEnsemble ensemble, int former) {
    long passed = 0;
    int proposed = 0;
    int before = 0;
    while (true) {
      int now = leader(ensemble, former);
      if (now != 0 && now != proposed) {
        before = ensemble.node(now).appliedCount();
        proposed = now;
        ensemble.propose(now, "after");
      }
      ensemble.run(STEP_MILLIS);
      passed += STEP_MILLIS;
      if (proposed != 0 && ensemble.node(proposed).appliedCount() > before) {
        return passed;
      }
      assertThat(passed).as("nobody writes within a minute").isLessThan(60_000);
    }
  }

  @Tag("smoke")
  @ParameterizedTest
  @CsvSource({"3, true", "3, false", "5, true", "5, false", "7, true", "7, false"})
  void leaderCutInOneDirection_writesGoOnWithinTheElectionBound(int servers, boolean outgoing) {
    long longest = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      TestEnsemble ensemble = started(servers, seed);
      int former = leader(ensemble, 0);
      // Vary the moment between two heartbeats.
      ensemble.run(seed * 7 % 100);
      for (int other = 1; other <= servers; other++) {
        if (other != former) {
          ensemble.block(outgoing ? former : other, outgoing ? other : former);
        }
      }
      long gap = untilAnotherWrites(ensemble, former);
      assertThat(gap).as("seed %d", seed).isLessThanOrEqualTo(BOUND_MILLIS);
      longest = Math.max(longest, gap);
    }
    System.out.printf(
        "[election bound] %d servers, leader's messages %s lost: longest gap %d ms of %d%n",
        servers, outgoing ? "out" : "in", longest, BOUND_MILLIS);
  }

  /** The links of a frozen leader stay up. Only a split vote may need a second timeout. */
  @ParameterizedTest
  @CsvSource({"3, 0", "5, 4"})
  void frozenLeader_isReplacedSoonAfterTheElectionTimeout(int servers, int lateMax) {
    int late = 0;
    for (long seed = 1; seed <= 5 * SEEDS; seed++) {
      TestEnsemble ensemble = started(servers, seed);
      int former = leader(ensemble, 0);
      ensemble.propose(former, "load");
      interleave(ensemble, (int) seed % 20);
      for (int other = 1; other <= servers; other++) {
        if (other != former) {
          ensemble.block(former, other);
          ensemble.block(other, former);
        }
      }
      long gap = untilAnotherWrites(ensemble, former);
      assertThat(gap).as("seed %d", seed).isBetween(ELECTION_MILLIS - 100, BOUND_MILLIS);
      late += gap > ELECTION_MILLIS + 200 ? 1 : 0;
    }
    System.out.printf("[election bound] %d servers, frozen leader: %d are late%n", servers, late);
    assertThat(late).isLessThanOrEqualTo(lateMax);
  }

  /** The survivors have logs of different lengths, so several of them stand and split the vote. */
  @ParameterizedTest
  @CsvSource({"3", "4", "5", "7"})
  void leaderKilledUnderLoad_isReplacedLongBeforeTheElectionTimeout(int servers) {
    int needTimer = 0;
    for (long seed = 1; seed <= 10 * SEEDS; seed++) {
      TestEnsemble ensemble = started(servers, seed);
      int former = leader(ensemble, 0);
      for (int write = 0; write < 5; write++) {
        ensemble.propose(former, "load");
        interleave(ensemble, 2 * servers);
      }
      ensemble.crash(former);
      interleave(ensemble, 200 * servers);
      ensemble.settle();
      if (leader(ensemble, former) == 0) {
        needTimer++;
        ensemble.run(ELECTION_MILLIS / 2);
        assertThat(leader(ensemble, former)).as("leader, seed %d", seed).isNotZero();
      }
    }
    System.out.printf(
        "[election bound] %d servers: %d elections need a timer%n", servers, needTimer);
    assertThat(needTimer).isLessThan(10 * SEEDS / 20);
  }

  /** Each site has a candidate and its voter. Without jitter, each retry splits the vote again. */
  @Test
  void twoSitesWithEqualDelays_doNotRepeatASplitVoteForever() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      TestEnsemble ensemble = started(5, seed);
      int former = leader(ensemble, 0);
      for (int from = 1; from <= 5; from++) {
        for (int to = 1; to <= 5; to++) {
          if (from % 2 != to % 2) {
            ensemble.block(from, to);
          }
        }
      }
      ensemble.crash(former);
      for (long passed = 0; passed < ELECTION_MILLIS; passed += STEP_MILLIS) {
        ensemble.run(STEP_MILLIS);
        ensemble.deliverHeldBack();
      }
      assertThat(leader(ensemble, former)).as("leader, seed %d", seed).isNotZero();
      assertThat(ensemble.epochMax()).as("epoch, seed %d", seed).isLessThan(8);
    }
  }

  /** Delivers messages and completes writes in a random order. No time passes. */
  private static void interleave(TestEnsemble ensemble, int steps) {
    for (int step = 0; step < steps; step++) {
      List<Runnable> choices = new ArrayList<>();
      ensemble.deliverable().forEach(link -> choices.add(() -> ensemble.deliver(link)));
      for (TestNode node : ensemble.nodes()) {
        if (node.isUp()) {
          choices.add(() -> ensemble.store(node.id()));
          choices.add(() -> ensemble.complete(node.id()));
        }
      }
      choices.get(Math.floorMod(ensemble.random().nextLong(), choices.size())).run();
    }
  }

  // --- a disk that hangs -------------------------------------------------------------------------

  @ParameterizedTest
  @CsvSource({"3", "5"})
  void leaderWhoseStorageHangs_appliesWritesUntilItIsReplaced(int servers) {
    long longest = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      TestEnsemble ensemble = started(servers, seed);
      int former = leader(ensemble, 0);
      ensemble.hang(former, true);
      for (long millis = 0; millis < STORAGE_STALL_MILLIS; millis += 250) {
        int before = ensemble.node(former).appliedCount();
        ensemble.propose(former, "hangs");
        ensemble.run(250);
        assertThat(ensemble.node(former).appliedCount()).isEqualTo(before + 1);
      }
      long gap = untilAnotherWrites(ensemble, former);
      assertThat(gap).as("seed %d", seed).isLessThanOrEqualTo(BOUND_MILLIS);
      assertThat(leads(ensemble, former)).isFalse();
      longest = Math.max(longest, gap);
      ensemble.hang(former, false);
      ensemble.run(3_000);
      assertThat(ensemble.node(former).appliedHash())
          .isEqualTo(ensemble.node(leader(ensemble, former)).appliedHash());
    }
    System.out.printf(
        "[election bound] %d servers, leader's storage hangs: longest gap %d ms%n",
        servers, longest);
  }

  /** A slow sync is not a hang, even if many slow syncs follow each other. */
  @Test
  void leaderWhoseStorageIsSlow_staysLeader() {
    TestEnsemble ensemble = started(3, 7);
    int leader = leader(ensemble, 0);
    long epoch = ensemble.node(leader).replica().status().epoch();
    for (int i = 0; i < 5; i++) {
      ensemble.hang(leader, true);
      ensemble.propose(leader, "slow" + i);
      ensemble.run(STORAGE_STALL_MILLIS - 1_000);
      ensemble.hang(leader, false);
      ensemble.run(20);
    }
    assertThat(leads(ensemble, leader)).isTrue();
    assertThat(ensemble.node(leader).replica().status().epoch()).isEqualTo(epoch);
  }

  /**
   * The leader's storage is not to blame for the followers' disks. Without a quorum it just does
   * not commit.
   */
  @Test
  void leaderWithNothingToStore_isNotTakenForHung() {
    TestEnsemble ensemble = started(3, 7);
    int leader = leader(ensemble, 0);
    ensemble.hang(leader, true);
    ensemble.run(10 * STORAGE_STALL_MILLIS, 100);
    assertThat(leads(ensemble, leader)).isTrue();
  }
}
