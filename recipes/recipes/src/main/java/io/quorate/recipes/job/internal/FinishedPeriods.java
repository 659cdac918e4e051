package io.quorate.recipes.job.internal;

import java.util.List;

/**
 * The periods of a job that must not run again. The job and its SQL fence each keep such a record.
 * Immutable.
 *
 * @param times a period also covers the time since the one before it, so that neighbours join
 * @param unknownUntilMillis up to this time, a period that is not among the times may be finished
 *     all the same
 */
public record FinishedPeriods(TimeRanges times, long unknownUntilMillis) {
  public static final int RANGES_MAX = 64;
  public static final FinishedPeriods NONE = new FinishedPeriods(TimeRanges.NONE, 0);

  /**
   * Adds a period. If there are too many ranges, the oldest one becomes unknown.
   *
   * @param afterMillis no other period lies between this time and the planned one
   */
  public FinishedPeriods with(long afterMillis, long plannedMillis) {
    TimeRanges all = times.with(afterMillis + 1, plannedMillis);
    List<TimeRanges.Range> ranges = all.ranges();
    return ranges.size() <= RANGES_MAX
        ? new FinishedPeriods(all, unknownUntilMillis)
        : new FinishedPeriods(new TimeRanges(ranges.subList(1, ranges.size())), unknownUntilMillis)
            .unknownUntil(ranges.get(0).lastMillis());
  }

  /** Notes that periods up to this time may have run without a record. */
  public FinishedPeriods unknownUntil(long millis) {
    return new FinishedPeriods(times, Math.max(unknownUntilMillis, millis));
  }

  public boolean contains(long plannedMillis) {
    return times.contains(plannedMillis);
  }

  /** Returns whether a period from the first to the last time may have run without a record. */
  public boolean hasUnknown(long firstMillis, long lastMillis) {
    long until = Math.min(lastMillis, unknownUntilMillis);
    return firstMillis <= until && !times.includes(firstMillis, until);
  }
}
