package io.quorate.recipes.sim;

import io.quorate.server.base.RandomSource;
import java.time.Duration;

/** Chance from one stream of a run. */
record Dice(RandomSource source) {
  static final long MILLI = 1_000_000L;

  /** In [0, boundExclusive). */
  int below(int boundExclusive) {
    return (int) source.nextBelow(boundExclusive);
  }

  /** In [min, max], both inclusive. */
  long between(long min, long max) {
    return min + source.nextBelow(max - min + 1);
  }

  /** True in one of so many cases. */
  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  /** In [min, max] milliseconds. */
  Duration millis(long min, long max) {
    return Duration.ofNanos(between(min * MILLI, max * MILLI));
  }
}
