package io.quorate.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.job.internal.FinishedPeriods;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.TimeRanges;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Goal: a repetition runs only real periods, and no known success, even if the lists overflow. */
class RequestedPeriodsTest {
  private static final long SECOND = 1_000;
  private static final int PERIODS = 400;

  private final RequestedPeriods requested =
      new RequestedPeriods(new Timetable(Schedule.every(Duration.ofSeconds(1))));
  private final Set<Long> succeeded = new HashSet<>();
  private JobProgress progress;

  @Test
  void randomRepairs_ofManyFailures_endWithEachPeriodDone() {
    for (int seed = 0; seed < 10; seed++) {
      SplittableRandom dice = new SplittableRandom(seed);
      succeeded.clear();
      progress = JobProgress.first(SECOND / 2, null);
      for (long at = SECOND; at <= PERIODS * SECOND; at += SECOND) {
        progress = progress.plan(at, SECOND).beginPeriod("a");
        end(dice.nextBoolean());
      }

      for (int order = 0; order < 20; order++) {
        long first = dice.nextLong(1, PERIODS * SECOND);
        JobOrder.Action action = dice.nextBoolean() ? JobOrder.Action.RUN : JobOrder.Action.FORCE;
        repeat(new JobOrder(action, first, first + dice.nextLong(10 * SECOND)), dice::nextBoolean);
      }
      repeat(new JobOrder(JobOrder.Action.FORCE, 1, PERIODS * SECOND), () -> true);

      assertThat(succeeded).as("seed %d", seed).hasSize(PERIODS);
      assertThat(progress.ledger().periods().failed())
          .as("seed %d", seed)
          .isEqualTo(TimeRanges.NONE);
    }
  }

  private void repeat(JobOrder order, BooleanSupplier succeeds) {
    progress = progress.obey(order, 0);
    while (progress.ledger().hasRequests()) {
      FinishedPeriods known = progress.ledger().periods().finished();
      progress = requested.beginNext(progress, "a");
      if (progress.state().open() != null) {
        long planned = progress.state().open().plannedMillis();
        assertThat(planned % SECOND).isZero();
        if (succeeded.contains(planned)) {
          assertThat(known.hasUnknown(planned, planned)).isTrue();
          assertThat(order.action()).isEqualTo(JobOrder.Action.FORCE);
        }
        end(succeeds.getAsBoolean());
      }
    }
  }

  private void end(boolean succeeds) {
    if (succeeds) {
      succeeded.add(progress.state().open().plannedMillis());
    }
    progress = succeeds ? progress.succeeded(0, 0) : progress.failed(0, 0, "planned", null);
  }
}
