package io.quorate.recipes.sim;

import io.quorate.server.base.RandomSource;
import java.time.Duration;

/** Random values from one stream of a run. */
record RandomStream(RandomSource source) {
  static final long MILLI = 1_000_000L;

  /** In [0, boundExclusive). */
  int below(int boundExclusive) {
    return (int) source.nextBelow(boundExclusive);
  }

  /** In [min, max], both inclusive. */
  long between(long min, long max) {
    return min + source.nextBelow(max - min + 1);
  }

  /** Returns true with a probability of 1 / {@code cases}. */
  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  /** In [min, max] milliseconds. */
  Duration millis(long min, long max) {
    return Duration.ofNanos(between(min * MILLI, max * MILLI));
  }
}
