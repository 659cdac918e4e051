package io.quorate.recipes.job;

import io.quorate.recipes.job.internal.JobState;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides which periods run. All times are milliseconds since 1970. Pure.
 *
 * @param catchUp see {@link RecurringJob#catchUp}
 */
record Timetable(Schedule schedule, int catchUp) {
  /** Without catching up, a period may still begin so late. */
  private static final long LATE_MILLIS = 5_000;

  private static final long FIRST_WINDOW_MILLIS = 1_000;

  /** Returns the first planned time after the given one, or {@link JobState#NEVER}. */
  long next(long afterMillis) {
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

  /**
   * Returns the next period. The stored one stands even if another schedule has planned it. This
   * schedule can only add an earlier one, and owes none from before its process has joined.
   */
  long due(JobState state, long joinedMillis) {
    return Math.min(state.dueMillis(), next(Math.max(state.doneMillis(), joinedMillis)));
  }

  /**
   * Returns the first period that is not skipped. It searches backwards, so that a long outage
   * costs no more than a short one (kubernetes/kubernetes#42649).
   */
  long firstToRun(long dueMillis, long nowMillis) {
    if (catchUp > nowMillis - dueMillis) {
      return dueMillis; // No schedule has more than one period in each millisecond.
    }
    int kept = Math.max(1, catchUp);
    for (long window = FIRST_WINDOW_MILLIS; ; window *= 2) {
      boolean coversAll = nowMillis - window <= dueMillis;
      Deque<Long> latest = new ArrayDeque<>();
      for (long at = coversAll ? dueMillis : next(nowMillis - window);
          at <= nowMillis;
          at = next(at)) {
        if (latest.size() == kept) {
          latest.remove();
        }
        latest.add(at);
      }
      if (coversAll || latest.size() == kept) {
        long first = latest.element();
        return catchUp == 0 && nowMillis - first > LATE_MILLIS ? next(first) : first;
      }
    }
  }
}
