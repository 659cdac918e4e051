package io.quorate.recipes.job;

import io.quorate.recipes.job.internal.FinishedPeriods;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.PastPeriods;
import io.quorate.recipes.job.internal.TimeRanges.Range;

/**
 * Finds the periods that an operator has asked to repeat or to back-fill. Pure.
 *
 * <p>A listed range has its first and last planned time, which an earlier schedule may have
 * planned. The present schedule gives the times between them, and those before the lists begin.
 */
record RequestedPeriods(Timetable timetable) {
  /** Begins the next period of the oldest request, or drops that request if it has none. */
  JobProgress beginNext(JobProgress progress, String process) {
    JobOrder order = progress.ledger().requests().get(0);
    PastPeriods periods = progress.ledger().periods();
    if (order.action() == JobOrder.Action.TRY) {
      long planned = order.firstMillis();
      return progress.beginRepetition(planned - 1, planned, periods, true, process);
    }
    long fromMillis =
        order.action() == JobOrder.Action.FORCE
            ? order.firstMillis()
            : Math.max(order.firstMillis(), periods.finished().unknownUntilMillis() + 1);
    long planned = firstUnfinished(periods, fromMillis, order.lastMillis());
    if (planned > order.lastMillis()) {
      return progress.dropRequest();
    }
    PastPeriods apart = setApart(periods, planned);
    boolean isLast = firstUnfinished(apart, planned + 1, order.lastMillis()) > order.lastMillis();
    return progress.beginRepetition(
        Math.min(fromMillis, earliestFor(planned, periods)) - 1, planned, apart, isLast, process);
  }

  /** Begins the next attempt of the parked repetition. */
  JobProgress resume(JobProgress progress, long plannedMillis, String process) {
    return progress.unpark(setApart(progress.ledger().periods(), plannedMillis)).retry(process);
  }

  /** An unlisted period also covers the times to which a later schedule could move it. */
  private long earliestFor(long planned, PastPeriods periods) {
    long earliest = Math.max(1, planned - timetable.spacingAt(planned) / 2);
    boolean isFree =
        planned <= periods.listedAfterMillis()
            && timetable.next(earliest - 1) == planned
            && !periods.unfinished().intersects(earliest, planned);
    return isFree ? earliest : planned;
  }

  /** Returns a time after the last one if there is no such period. */
  private long firstUnfinished(PastPeriods periods, long fromMillis, long lastMillis) {
    FinishedPeriods finished = periods.finished();
    long planned = firstFrom(periods, fromMillis);
    while (planned <= lastMillis && finished.contains(planned)) {
      planned = firstFrom(periods, finished.times().at(planned).orElseThrow().lastMillis() + 1);
    }
    return planned;
  }

  private long firstFrom(PastPeriods periods, long fromMillis) {
    long scheduled = timetable.next(fromMillis - 1);
    Range range = periods.unfinished().from(fromMillis).orElse(null);
    long listed =
        range == null
            ? JobState.NEVER
            : range.firstMillis() >= fromMillis
                ? range.firstMillis()
                : Math.max(within(range, scheduled), after(range.firstMillis(), range));
    if (scheduled > periods.listedAfterMillis() || scheduled >= listed) {
      return listed;
    }
    return isMoved(scheduled, periods) ? firstFrom(periods, scheduled + 1) : scheduled;
  }

  /** Returns whether an earlier schedule has planned this period for another, recorded time. */
  private boolean isMoved(long scheduled, PastPeriods periods) {
    long half = timetable.spacingAt(scheduled) / 2;
    return periods
        .plannedTimes()
        .anyMatch(at -> Math.abs(at - scheduled) < half && timetable.next(at - 1) != at);
  }

  /** Splits the range of a period, so that the parts again begin and end with planned times. */
  private PastPeriods setApart(PastPeriods periods, long planned) {
    Range range = periods.unfinished().at(planned).orElse(new Range(planned, planned));
    PastPeriods apart = periods;
    if (range.firstMillis() < planned) {
      long first = range.firstMillis();
      long before = timetable.latest(1, first, after(first, range), planned - 1).get(0);
      apart = apart.unlist(before + 1, planned - 1);
    }
    if (planned < range.lastMillis()) {
      apart = apart.unlist(planned + 1, Math.min(after(planned, range) - 1, range.lastMillis()));
    }
    return apart;
  }

  /** Returns the next period of a range. */
  private long after(long planned, Range range) {
    return within(range, timetable.following(planned, JobState.NEVER));
  }

  /** The last period of a range replaces a planned time that comes just before it, or later. */
  private long within(Range range, long scheduled) {
    long last = range.lastMillis();
    // An older library does not record the last skipped period, but the time just before the next.
    if (timetable.next(last) == last + 1 && timetable.next(last - 1) != last) {
      return scheduled <= last ? scheduled : JobState.NEVER;
    }
    boolean isReplaced =
        scheduled > last
            || (last - scheduled < timetable.spacingAt(scheduled) / 2
                && timetable.next(last - 1) != last);
    return isReplaced ? last : scheduled;
  }
}
