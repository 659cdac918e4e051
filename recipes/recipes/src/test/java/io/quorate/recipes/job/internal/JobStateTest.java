package io.quorate.recipes.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobStateTest {
  /** A database would take the second one for a repetition, and refuse it. */
  @Test
  void manualRunsOfOneMillisecond_haveDifferentPlannedTimes() {
    JobState first = JobState.first(0, JobState.NEVER).beginManual(1_000, "a");

    JobState second = first.succeeded(1_000, 1_000).beginManual(1_000, "a");

    assertThat(second.open().plannedMillis()).isGreaterThan(first.open().plannedMillis());
  }

  @Test
  void runThatEndsEachProcess_isRepeatedWithGrowingPauses_andFailsAfterTenAttempts() {
    JobState state =
        JobState.first(0, 1_000).beginPeriod(1_000, 2_000, "a").withoutRunner(1_000, 0);
    List<Long> pauses = new ArrayList<>();

    while (state.open() != null && pauses.size() < 100) {
      pauses.add(state.open().retryMillis() - 1_000);
      state = state.repeat("a").withoutRunner(1_000, 0);
    }

    assertThat(pauses).containsExactly(100L, 200L, 400L, 800L, 1600L, 3200L, 6400L, 12800L, 25600L);
    assertThat(state.history()).last().returns(JobState.Ending.FAILED, JobState.Entry::ending);
  }
}
