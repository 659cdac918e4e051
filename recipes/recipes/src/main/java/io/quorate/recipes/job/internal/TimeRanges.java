package io.quorate.recipes.job.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A set of times, in milliseconds since 1970. Immutable.
 *
 * @param ranges in rising order. No two touch each other
 */
public record TimeRanges(List<Range> ranges) {
  public static final TimeRanges NONE = new TimeRanges(List.of());

  /** The times from the first one to the last one, including both. */
  public record Range(long firstMillis, long lastMillis) {
    public Range {
      if (firstMillis > lastMillis) {
        throw new IllegalArgumentException("a range of times ends before it begins");
      }
    }
  }

  /** Sorts and joins the ranges. */
  public TimeRanges {
    List<Range> joined = new ArrayList<>();
    for (Range next : ranges.stream().sorted(Comparator.comparing(Range::firstMillis)).toList()) {
      Range last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null && next.firstMillis <= last.lastMillis + 1) {
        long end = Math.max(last.lastMillis, next.lastMillis);
        joined.set(joined.size() - 1, new Range(last.firstMillis, end));
      } else {
        joined.add(next);
      }
    }
    ranges = List.copyOf(joined);
  }

  /** Returns a set with these times, which is empty if the last one is before the first. */
  public static TimeRanges of(long firstMillis, long lastMillis) {
    return NONE.with(firstMillis, lastMillis);
  }

  public TimeRanges with(long firstMillis, long lastMillis) {
    return firstMillis > lastMillis
        ? this
        : with(new TimeRanges(List.of(new Range(firstMillis, lastMillis))));
  }

  public TimeRanges with(TimeRanges other) {
    List<Range> both = new ArrayList<>(ranges);
    both.addAll(other.ranges);
    return new TimeRanges(both);
  }

  public TimeRanges without(long firstMillis, long lastMillis) {
    if (firstMillis > lastMillis) {
      return this;
    }
    List<Range> rest = new ArrayList<>();
    for (Range each : ranges) {
      if (each.firstMillis < firstMillis) {
        rest.add(new Range(each.firstMillis, Math.min(each.lastMillis, firstMillis - 1)));
      }
      if (each.lastMillis > lastMillis) {
        rest.add(new Range(Math.max(each.firstMillis, lastMillis + 1), each.lastMillis));
      }
    }
    return new TimeRanges(rest);
  }

  public TimeRanges without(TimeRanges other) {
    TimeRanges rest = this;
    for (Range each : other.ranges) {
      rest = rest.without(each.firstMillis, each.lastMillis);
    }
    return rest;
  }

  /** Returns the first range that has this time or a later one. */
  public Optional<Range> from(long millis) {
    return ranges.stream().filter(it -> it.lastMillis >= millis).findFirst();
  }

  /** Returns the range that has this time. */
  public Optional<Range> at(long millis) {
    return from(millis).filter(it -> it.firstMillis <= millis);
  }

  public boolean contains(long millis) {
    return at(millis).isPresent();
  }

  /** Returns whether each time from the first to the last one is in this set. */
  public boolean includes(long firstMillis, long lastMillis) {
    return at(firstMillis).filter(it -> it.lastMillis >= lastMillis).isPresent();
  }

  /** Returns whether any time from the first to the last one is in this set. */
  public boolean intersects(long firstMillis, long lastMillis) {
    return firstMillis <= lastMillis
        && from(firstMillis).filter(it -> it.firstMillis <= lastMillis).isPresent();
  }

  /** Joins the oldest ranges, with the times between them, until at most so many are left. */
  public TimeRanges joinedTo(int most) {
    return ranges.size() <= most
        ? this
        : with(ranges.get(0).firstMillis, ranges.get(ranges.size() - most).lastMillis);
  }
}
