package io.quorate.recipes.job;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Decides which missed periods still run. It remembers the periods that it has listed, so that the
 * runs of a catch-up together ask the schedule for each period only a few times.
 */
final class MissedPeriods {
  /** Without catching up, a period may still begin so late. */
  private static final long LATE_MILLIS = 5_000;

  private final Timetable timetable;
  private final int catchUp;

  /** Consecutive periods. */
  private List<Long> listed = new ArrayList<>();

  /**
   * @param firstMillis the first period that is not skipped
   * @param skippedMillis the period before it, if that is skipped
   */
  record Choice(long firstMillis, long skippedMillis) {}

  /**
   * @param catchUp see {@link RecurringJob#catchUp}
   */
  MissedPeriods(Timetable timetable, int catchUp) {
    this.timetable = timetable;
    this.catchUp = catchUp;
  }

  /**
   * @param secondMillis the period that follows the due one
   */
  Choice choose(long dueMillis, long secondMillis, long nowMillis) {
    if (catchUp > nowMillis - dueMillis) {
      return new Choice(dueMillis, 0); // No schedule has more than one period in each millisecond.
    }
    int kept = Math.max(1, catchUp);
    int due = Collections.binarySearch(listed, dueMillis);
    if (due < 0 || !extend(dueMillis, secondMillis, nowMillis, kept)) {
      listed = timetable.latest(kept + 1L, dueMillis, secondMillis, nowMillis);
      due = 0;
    } else if (due > listed.size() / 2) {
      listed.subList(0, due).clear();
      due = 0;
    }
    int first = Math.max(due, listed.size() - kept);
    long firstMillis = listed.get(first);
    if (catchUp == 0 && nowMillis - firstMillis > LATE_MILLIS) {
      return new Choice(after(firstMillis, dueMillis, secondMillis), firstMillis);
    }
    return new Choice(firstMillis, first == due ? 0 : listed.get(first - 1));
  }

  /** Lists the periods up to a time. Returns false if a new list is cheaper. */
  private boolean extend(long dueMillis, long secondMillis, long nowMillis, int most) {
    long at = listed.get(listed.size() - 1);
    for (int added = 0; at <= nowMillis && added <= most; added++) {
      at = after(at, dueMillis, secondMillis);
      if (at > nowMillis) {
        return true;
      }
      listed.add(at);
    }
    return false;
  }

  private long after(long millis, long dueMillis, long secondMillis) {
    return millis == dueMillis ? secondMillis : timetable.next(millis);
  }
}
