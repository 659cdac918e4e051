package io.quorate.recipes.job.internal;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The outcomes of a job's periods. Immutable.
 *
 * <p>A range of failed or skipped periods begins and ends with a planned time. If there are too
 * many ranges, the oldest ones are joined. So no period leaves these lists without a success, but
 * the oldest range can include finished periods.
 *
 * @param startMillis when the job was created. Earlier periods are in no list
 * @param firstPeriodMillis the first period after that time; 0 until it is due
 * @param failed each of them alerts
 * @param skipped also the failed periods that an operator has dismissed
 */
public record PastPeriods(
    long startMillis,
    long firstPeriodMillis,
    FinishedPeriods finished,
    TimeRanges failed,
    TimeRanges skipped) {
  /** With fewer, a joined range could include successes although their outcome is known. */
  public static final int RANGES_MAX = FinishedPeriods.RANGES_MAX;

  static PastPeriods none(long startMillis) {
    return new PastPeriods(startMillis, 0, FinishedPeriods.NONE, TimeRanges.NONE, TimeRanges.NONE);
  }

  /** Notes a period that the schedule has reached. */
  PastPeriods reach(long plannedMillis) {
    return firstPeriodMillis != 0
        ? this
        : new PastPeriods(startMillis, plannedMillis, finished, failed, skipped);
  }

  /** Returns the planned times that this record has, whichever schedule has planned them. */
  public LongStream plannedTimes() {
    LongStream listed =
        unfinished().ranges().stream()
            .flatMapToLong(it -> LongStream.of(it.firstMillis(), it.lastMillis()));
    LongStream ends = finished.times().ranges().stream().mapToLong(TimeRanges.Range::lastMillis);
    return LongStream.concat(LongStream.concat(listed, ends), LongStream.of(firstPeriodMillis));
  }

  /** Returns the periods that have failed or were skipped. */
  public TimeRanges unfinished() {
    return failed.with(skipped);
  }

  /** Returns the time after which each past period is either finished or {@link #unfinished}. */
  public long listedAfterMillis() {
    return Math.max(startMillis, finished.unknownUntilMillis());
  }

  /**
   * @param afterMillis no other period lies between this time and the planned one
   */
  PastPeriods succeed(long afterMillis, long plannedMillis) {
    FinishedPeriods all = finished.with(afterMillis, plannedMillis);
    PastPeriods rest =
        new PastPeriods(startMillis, firstPeriodMillis, all, failed, skipped)
            .unlist(afterMillis + 1, plannedMillis);
    // A part of a joined range can consist of finished periods only.
    for (TimeRanges.Range each : rest.unfinished().ranges()) {
      if (all.times().includes(each.firstMillis(), each.lastMillis())) {
        rest = rest.unlist(each.firstMillis(), each.lastMillis());
      }
    }
    return rest.bounded();
  }

  PastPeriods fail(long afterMillis, long plannedMillis) {
    return new PastPeriods(
            startMillis,
            firstPeriodMillis,
            finished,
            extend(failed, afterMillis, plannedMillis, plannedMillis),
            withoutLone(skipped, plannedMillis))
        .bounded();
  }

  PastPeriods skip(long afterMillis, long firstMillis, long lastMillis) {
    return new PastPeriods(
            startMillis,
            firstPeriodMillis,
            finished,
            failed,
            extend(skipped, afterMillis, firstMillis, lastMillis))
        .bounded();
  }

  /** Only an outcome may join ranges, because a running repetition needs a range of its own. */
  private PastPeriods bounded() {
    return new PastPeriods(
        startMillis,
        firstPeriodMillis,
        finished,
        failed.joinedTo(RANGES_MAX),
        skipped.joinedTo(RANGES_MAX));
  }

  /** Only a schedule could split a longer range at planned times. */
  private static TimeRanges withoutLone(TimeRanges list, long millis) {
    return list.ranges().contains(new TimeRanges.Range(millis, millis))
        ? list.without(millis, millis)
        : list;
  }

  private static TimeRanges extend(TimeRanges list, long after, long first, long last) {
    return list.with(list.contains(after) ? after : first, last);
  }

  /** Stops the alert for each range of failed periods that lies wholly between these times. */
  PastPeriods dismiss(long firstMillis, long lastMillis) {
    List<TimeRanges.Range> inside =
        failed.ranges().stream()
            .filter(it -> it.firstMillis() >= firstMillis && it.lastMillis() <= lastMillis)
            .toList();
    TimeRanges dismissed = new TimeRanges(inside);
    return new PastPeriods(
        startMillis,
        firstPeriodMillis,
        finished,
        failed.without(dismissed),
        skipped.with(dismissed));
  }

  /** Removes times without an unfinished period from the lists. */
  public PastPeriods unlist(long firstMillis, long lastMillis) {
    return new PastPeriods(
        startMillis,
        firstPeriodMillis,
        finished,
        failed.without(firstMillis, lastMillis),
        skipped.without(firstMillis, lastMillis));
  }

  PastPeriods unknownUntil(long millis) {
    return new PastPeriods(
        startMillis, firstPeriodMillis, finished.unknownUntil(millis), failed, skipped);
  }
}
