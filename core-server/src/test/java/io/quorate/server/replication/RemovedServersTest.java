package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Goal: a server that is down during its removal can learn of it for a day afterwards. */
class RemovedServersTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long TICK_MILLIS = 500;

  private final TestEnsemble ensemble = new TestEnsemble(1, 1, 7, UnaryOperator.identity());

  private List<Member> removedAfter(long hours) {
    ensemble.run(hours * HOUR_MILLIS, TICK_MILLIS);
    for (int step = 0; step < 2; step++) {
      ensemble.reconfigure(1, List.of(TestEnsemble.member(1, true)));
      ensemble.settle();
    }
    return ensemble.node(1).replica().membership().removed();
  }

  @Test
  void removedServer_isForgottenADayAfterItsRemoval() {
    ensemble.start(1);

    assertThat(removedAfter(25)).extracting(Member::id).containsExactly(2);
    assertThat(removedAfter(23)).hasSize(1);
    assertThat(removedAfter(2)).isEmpty();
  }
}
