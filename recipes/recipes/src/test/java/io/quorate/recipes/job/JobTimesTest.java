package io.quorate.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.job.internal.JobState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Goal: no period, and no retry, begins before its time. */
class JobTimesTest {
  private long localMillis = 50;
  private final EnsembleTime time = new EnsembleTime(() -> localMillis * 1_000_000);

  @Test
  void timeOfTheServers_advancesWithTheLocalClock_andAnOldZnodeDoesNotSetItBack() {
    time.wrote(40, 1_000);
    localMillis += 30;
    time.passed(900);

    assertThat(time.nowMillis()).isEqualTo(1_030);
  }

  @Test
  void slowAnswer_doesNotSetTheTimeBack() {
    time.passed(1_000);
    localMillis += 300;

    time.wrote(50, 1_000);

    assertThat(time.nowMillis()).isEqualTo(1_300);
  }

  @Test
  void localClockThatRunsFast_isCorrectedByTheNextWrite() {
    time.passed(1_000);
    localMillis += 300;

    time.wrote(localMillis, 1_200);

    assertThat(time.nowMillis()).isEqualTo(1_200);
  }

  @Test
  void failedAttempt_isRepeatedAfterThePause() {
    JobState running = JobState.first(0, 1_000).beginPeriod(1_000, 2_000, "a");

    JobState failed = running.failed(1_000, 1_200, "IOException", Duration.ofMillis(500));

    assertThat(failed.open().retryMillis()).isEqualTo(1_700);
    assertThat(failed.history()).singleElement().returns(200L, JobState.Entry::durationMillis);
  }

  @Test
  void skip_leavesTheFirstKeptPeriodUndone() {
    JobState skipped = JobState.first(0, 1_000).skip(1_000, 5_000, 5_500);

    assertThat(skipped.dueMillis()).isEqualTo(5_000);
    assertThat(skipped.doneMillis()).isLessThan(5_000);
  }
}
