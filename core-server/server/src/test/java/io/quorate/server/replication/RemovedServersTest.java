package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.seeds.SeededTest;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server that is down during its removal can learn of it for a day afterwards, and one that
 * keeps running can return.
 */
class RemovedServersTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long TICK_MILLIS = 500;

  private final TestEnsemble ensemble = new TestEnsemble(1, 1, 7, UnaryOperator.identity());

  private List<EnsembleMember> removedAfter(long hours) {
    ensemble.run(hours * HOUR_MILLIS, TICK_MILLIS);
    for (int step = 0; step < 2; step++) {
      ensemble.reconfigure(1, List.of(TestEnsemble.member(1, true)));
      ensemble.settle();
    }
    return ensemble.node(1).replica().membership().removed();
  }

  @SeededTest(15)
  void stayingServers_areRemovedAndAddedAgain_betweenCrashes(long seed) {
    TestEnsemble three = new TestEnsemble(3, seed, config -> config.withStayingWhenRemoved(true));
    List<EnsembleMember> all = Stream.of(1, 2, 3).map(id -> TestEnsemble.member(id, true)).toList();
    all.forEach(server -> three.start(server.id()));
    int removals = 0;
    for (int round = 0; round < 6; round++) {
      int leaving = 1 + (int) three.random().nextBelow(3);
      List<EnsembleMember> others = all.stream().filter(server -> server.id() != leaving).toList();
      moveTowards(three, others, 40, true);
      removals += three.node(leaving).replica().membership().member(leaving) == null ? 1 : 0;
      moveTowards(three, all, 20, true);
    }
    moveTowards(three, all, 100, false);

    RandomEnsembleTest.converge(three, 3);
    assertThat(removals).isPositive();
    assertThat(three.nodes()).allMatch(node -> node.replica().membership().voterCount() == 3);
  }

  private static void moveTowards(
      TestEnsemble three, List<EnsembleMember> wanted, int steps, boolean faults) {
    for (int step = 0; step < steps; step++) {
      int id = 1 + (int) three.random().nextBelow(3);
      three.nodes().forEach(node -> three.reconfigure(node.id(), wanted));
      three.propose(id, "write");
      long dice = faults ? three.random().nextBelow(12) : -1;
      if (dice == 0) {
        three.crash(id);
        three.start(id);
      } else if (dice == 1) {
        three.partition(id, 1 + id % 3);
      } else if (dice < 5) {
        three.heal();
      }
      three.run(100, 50);
    }
  }

  @Test
  void removedServer_isForgottenADayAfterItsRemoval() {
    ensemble.start(1);

    assertThat(removedAfter(25)).extracting(EnsembleMember::id).containsExactly(2);
    assertThat(removedAfter(23)).hasSize(1);
    assertThat(removedAfter(2)).isEmpty();
  }
}
