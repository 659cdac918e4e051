package io.quorate.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.job.internal.JobProgress;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: another schedule neither doubles nor loses a period. */
class MovedJobTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAY = 24 * HOUR;

  private JobProgress progress = JobProgress.first(10 * DAY, null);

  private static Timetable dailyAt(int hour) {
    return new Timetable(Schedule.daily(LocalTime.of(hour, 0), ZoneOffset.UTC));
  }

  /** Lets a process plan, as it does when it gets the turn. */
  private void plan(Timetable times, long joined) {
    long due = times.due(progress, joined);
    if (due < progress.state().dueMillis()) {
      progress = progress.plan(due, times.spacingAt(due));
    }
  }

  /** Returns the period that a process runs next, in hours since the start of the job. */
  private long run(Timetable times, long joined) {
    plan(times, joined);
    long due = progress.state().dueMillis();
    long next = times.following(due, progress.ledger().rhythm().dueSpacingMillis());
    progress = progress.beginPeriod("a").plan(next, times.spacingAt(next)).succeeded(due, due);
    return (due - 10 * DAY) / HOUR;
  }

  @Test
  void movedToALaterHourBeforeItsRun_runsOnceInThatNight() {
    plan(dailyAt(2), 0);

    assertThat(List.of(run(dailyAt(3), 0), run(dailyAt(3), 0))).containsExactly(2L, 27L);
  }

  @Test
  void movedToALaterHourAfterItsRun_doesNotRunAgain() {
    assertThat(run(dailyAt(2), 0)).isEqualTo(2);

    long joined = 10 * DAY + 2 * HOUR + 1;
    assertThat(List.of(run(dailyAt(3), joined), run(dailyAt(3), joined))).containsExactly(26L, 51L);
  }

  @Test
  void movedToAnEarlierHour_runsThen() {
    plan(dailyAt(3), 0);

    assertThat(List.of(run(dailyAt(2), 0), run(dailyAt(2), 0))).containsExactly(2L, 26L);
  }

  @Test
  void hourlyRun_doesNotReplaceANightlyOne() {
    plan(new Timetable(Schedule.every(Duration.ofHours(1))), 0);

    assertThat(List.of(run(dailyAt(2), 0), run(dailyAt(2), 0))).containsExactly(1L, 2L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 9, 11})
  void processesInDifferentZones_runOnceADay_inAnyOrderOfTurns(int hoursApart) {
    SplittableRandom dice = new SplittableRandom(hoursApart);

    for (int day = 0; day < 100; day++) {
      Timetable times = dailyAt(dice.nextBoolean() ? 2 : 2 + hoursApart);
      assertThat(run(times, 0) / 24).isEqualTo(day);
    }
  }
}
