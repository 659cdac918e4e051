package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: no sequence of handovers, crashes, lost links and delayed messages corrupts the log, and
 * all servers converge when the faults end. This covers 3, 5 and 7 voters, and 3 voters with one or
 * two observers. Method: one seed determines each run, and {@link TestEnsemble} checks the
 * invariants after every step. {@code -Dquorate.seeds=N} runs more.
 */
class RandomEnsembleTest {
  private static final int SEEDS = Integer.getInteger("quorate.seeds", 120);

  /** The 120 seeds from here on reach even the rare case of a link that fails during a snapshot. */
  private static final long FIRST_SEED = Long.getLong("quorate.seed", 420);

  private static final int STEPS = 3_000;

  private final TreeMap<SyncPlan.Kind, Integer> plans = new TreeMap<>();
  private int committed;
  private int wipes;
  private int resumed;

  @Test
  void randomFaults_logsAgreeAndNothingCommittedIsLost() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      run(seed, voters(seed), seed % 4 == 1 ? 1 + (int) (seed / 4 % 2) : 0);
    }
    assertThat(committed).as("committed entries").isGreaterThan(SEEDS * 20);
    if (SEEDS >= 100) {
      assertThat(plans.keySet())
          .contains(
              SyncPlan.Kind.NOTHING,
              SyncPlan.Kind.DIFF,
              SyncPlan.Kind.TRUNC_DIFF,
              SyncPlan.Kind.SNAP);
      assertThat(resumed).as("snapshots gone on with").isPositive();
      assertThat(wipes).as("wiped servers").isGreaterThan(SEEDS / 20);
    }
  }

  private static int voters(long seed) {
    return seed % 4 == 0 ? 5 : seed % 8 == 7 ? 7 : 3;
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 22, 33})
  void sameSeed_sameTrace(long seed) {
    assertThat(trace(seed)).isEqualTo(trace(seed));
  }

  private List<String> trace(long seed) {
    TestEnsemble ensemble = ensemble(seed, 3, 0);
    assertThat(chaos(ensemble, 3)).isBetween(0, 1);
    return ensemble.takeTrace();
  }

  static TestEnsemble ensemble(long seed, int voters, int observers) {
    return new TestEnsemble(
        voters,
        observers,
        seed,
        config ->
            config.withLimits(
                new ReplicaConfig.Limits(
                    seed % 3 == 0 ? 500 : 1 << 20,
                    200,
                    400,
                    128,
                    5,
                    seed % 5 == 0 ? 15 : 1 << 20)));
  }

  private void run(long seed, int voters, int observers) {
    int servers = voters + observers;
    TestEnsemble ensemble = ensemble(seed, voters, observers);
    if (SEEDS == 1) {
      ensemble.verbose();
    }
    try {
      wipes += chaos(ensemble, servers);
      converge(ensemble, servers);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed "
              + seed
              + " (-Dquorate.seeds=1 -Dquorate.seed="
              + seed
              + "); last events:\n"
              + String.join("\n", tail(ensemble.takeTrace())),
          e);
    }
    ensemble.plans().forEach((kind, count) -> plans.merge(kind, count, Integer::sum));
    resumed += ensemble.resumed();
    committed += ensemble.committed().size();
  }

  private static List<String> tail(List<String> trace) {
    return trace.subList(Math.max(0, trace.size() - 60), trace.size());
  }

  /** Injects random faults, and returns the number of lost disks. */
  static int chaos(TestEnsemble ensemble, int servers) {
    int wiped = 0;
    int damaged = 0;
    int proposals = 0;
    for (int step = 0; step < STEPS; step++) {
      int dice = pick(ensemble, 1000);
      int id = 1 + pick(ensemble, servers);
      int other = 1 + pick(ensemble, servers);
      boolean up = ensemble.node(id).isUp();
      if (dice < 300) {
        List<TestEnsemble.Direction> links = ensemble.deliverable();
        if (!links.isEmpty()) {
          ensemble.deliver(links.get(pick(ensemble, links.size())));
        }
      } else if (dice < 500) {
        if (up) {
          ensemble.store(id);
        }
      } else if (dice < 700) {
        if (up) {
          ensemble.complete(id);
        }
      } else if (dice < 850) {
        if (ensemble.propose(id, "p" + proposals)) {
          proposals++;
        }
      } else if (dice < 870) {
        ensemble.confirm(id, step);
      } else if (dice < 950) {
        ensemble.tick(1 + pick(ensemble, 120));
      } else if (dice < 955) {
        if (up) {
          ensemble.crash(id);
        }
      } else if (dice < 970) {
        if (!up) {
          ensemble.start(id);
        }
      } else if (dice < 974) {
        if (id != other) {
          ensemble.dropLink(id, other);
          ensemble.reconnect();
        }
      } else if (dice < 977) {
        if (id != other) {
          ensemble.partition(id, other);
        }
      } else if (dice < 980) {
        if (id != other) {
          ensemble.block(id, other);
        }
      } else if (dice < 988) {
        ensemble.heal();
      } else if (dice < 991) {
        if (up) {
          ensemble.snapshot(id);
        }
      } else if (dice >= 996 && !up && wiped == 0) {
        damaged += damage(ensemble, id);
      } else if (dice < 992
          && damaged == 0
          && wiped == 0
          && id == servers
          && ensemble.committed().size() > 5) {
        // Lose at most one disk per run, because more could exceed a minority.
        if (up) {
          ensemble.crash(id);
        }
        ensemble.wipe(id);
        wiped++;
      } else {
        ensemble.settle();
      }
    }
    return wiped;
  }

  /**
   * Damages some entries of a stopped server that another server still has. Returns their number.
   */
  private static int damage(TestEnsemble ensemble, int id) {
    FakeDisk disk = ensemble.node(id).disk();
    int damaged = 0;
    for (int i = 0; i < disk.ids().size(); i++) {
      long zxid = disk.ids().zxidAt(i);
      long hash = disk.ids().hashAt(i);
      boolean elsewhere =
          ensemble.nodes().stream()
              .anyMatch(
                  other ->
                      other.id() != id
                          && zxid > other.disk().ids().baseZxid() // the base is not readable
                          && other.disk().ids().contains(zxid, hash)
                          && !other.disk().isDamaged(zxid));
      if (elsewhere && pick(ensemble, 8) == 0) {
        disk.damage(zxid);
        damaged++;
      }
    }
    return damaged;
  }

  static void converge(TestEnsemble ensemble, int servers) {
    ensemble.heal();
    for (int id = 1; id <= servers; id++) {
      if (!ensemble.node(id).isUp()) {
        assertThat(ensemble.node(id).halted()).isNull();
        ensemble.start(id);
      }
    }
    ensemble.run(15_000, 50);
    List<Integer> proposed = new ArrayList<>();
    for (int id = 1; id <= servers; id++) {
      if (ensemble.propose(id, "last of " + id)) {
        proposed.add(id);
      }
    }
    List<String> reasons =
        ensemble.nodes().stream().map(node -> node.replica().whyNotServing()).toList();
    assertThat(proposed).as("servers that serve; %s", reasons).hasSize(servers);
    // An epoch change drops pending proposals, and the driver must submit them again.
    for (int attempt = 0; attempt < 3; attempt++) {
      for (int id = 1; id <= servers; id++) {
        ensemble.confirm(id, 1_000_000 + id);
      }
      ensemble.run(1_000, 50);
    }
    TestNode first = ensemble.node(1);
    for (TestNode node : ensemble.nodes()) {
      assertThat(node.appliedZxid()).isEqualTo(first.appliedZxid());
      assertThat(node.appliedHash()).isEqualTo(first.appliedHash());
      assertThat(node.disk().ids().lastHash()).isEqualTo(first.disk().ids().lastHash());
      assertThat(node.confirmed()).anyMatch(line -> line.startsWith((1_000_000 + node.id()) + "@"));
    }
  }

  private static int pick(TestEnsemble ensemble, int bound) {
    return (int) ensemble.random().nextBelow(bound);
  }
}
