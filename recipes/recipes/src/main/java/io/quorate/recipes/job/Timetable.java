package io.quorate.recipes.job;

import io.quorate.recipes.job.internal.JobLedger;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The planned times of a schedule, in milliseconds since 1970. Pure. */
record Timetable(Schedule schedule) {
  private static final long FIRST_WINDOW_MILLIS = 1_000;

  /** Returns the first planned time after the given one, or {@link JobState#NEVER}. */
  long next(long afterMillis) {
    if (afterMillis >= JobState.NEVER) {
      return JobState.NEVER;
    }
    Instant after = Instant.ofEpochMilli(afterMillis);
    Instant next = schedule.next(after);
    if (next != null && !next.isAfter(after)) {
      throw new IllegalArgumentException(
          "Expected the schedule to return a time after %s, found %s.".formatted(after, next));
    }
    // Rounding down would plan the same time again.
    return next == null || next.isAfter(Instant.ofEpochMilli(JobState.NEVER))
        ? JobState.NEVER
        : next.plusNanos(999_999).toEpochMilli();
  }

  /** Returns the time from a period to the next one. */
  long spacingAt(long plannedMillis) {
    return next(plannedMillis) - plannedMillis;
  }

  /**
   * Returns the period that follows one which any schedule may have planned. That period replaces a
   * planned time that comes within half a spacing of both schedules. So a daily job that moves from
   * 02:00 to 03:00 runs once in that night, whereas an hourly run replaces no nightly one.
   *
   * @param spacingMillis by the schedule that has planned the given period
   */
  long following(long plannedMillis, long spacingMillis) {
    long next = next(plannedMillis);
    long distance = next - plannedMillis;
    boolean isReplaced =
        next < JobState.NEVER
            && distance <= spacingMillis / 2
            && next(plannedMillis - distance) == next;
    return isReplaced ? next(next) : next;
  }

  /**
   * Returns the next period. The stored one stands even if another schedule has planned it. This
   * schedule can only add an earlier one, and owes none from before its process has joined.
   */
  long due(JobProgress progress, long joinedMillis) {
    JobLedger.Rhythm rhythm = progress.ledger().rhythm();
    long own = following(rhythm.lastMillis(), rhythm.lastSpacingMillis());
    long fromMillis = Math.max(progress.state().doneMillis(), joinedMillis);
    return Math.min(progress.state().dueMillis(), own > fromMillis ? own : next(fromMillis));
  }

  /**
   * Returns the latest periods up to a time, the oldest first. It searches backwards, so that a
   * long outage costs no more than a short one (kubernetes/kubernetes#42649).
   *
   * @param count the most periods to return
   * @param firstMillis the earliest period, which is not after the time
   * @param secondMillis the period that follows it
   */
  List<Long> latest(long count, long firstMillis, long secondMillis, long untilMillis) {
    for (long window = FIRST_WINDOW_MILLIS; ; window *= 2) {
      boolean coversAll = untilMillis - window < secondMillis;
      Deque<Long> latest = new ArrayDeque<>(coversAll ? List.of(firstMillis) : List.of());
      for (long at = coversAll ? secondMillis : next(untilMillis - window);
          at <= untilMillis;
          at = next(at)) {
        if (latest.size() == count) {
          latest.remove();
        }
        latest.add(at);
      }
      if (coversAll || latest.size() == count) {
        return new ArrayList<>(latest);
      }
    }
  }
}
