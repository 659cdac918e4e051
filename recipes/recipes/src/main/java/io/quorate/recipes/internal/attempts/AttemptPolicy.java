package io.quorate.recipes.internal.attempts;

import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.async.Backoff;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How often and when failed work is tried again.
 *
 * @param maxAttempts the number of the last attempt
 * @param isRandom whether half of each pause is random
 * @param timeout the longest time of one attempt; null for no limit
 */
public record AttemptPolicy(
    int maxAttempts,
    Duration firstPause,
    Duration longestPause,
    boolean isRandom,
    @Nullable Duration timeout) {
  public static final AttemptPolicy DEFAULT =
      new AttemptPolicy(10, Duration.ofSeconds(1), Duration.ofMinutes(5), true, null);

  private static final Duration PAUSE_MAX = Duration.ofDays(365);

  public AttemptPolicy withMaxAttempts(int attempts) {
    Numbers.inRange("maxAttempts", attempts, 1, Integer.MAX_VALUE);
    return new AttemptPolicy(attempts, firstPause, longestPause, isRandom, timeout);
  }

  public AttemptPolicy withBackoff(Duration first, Duration longest) {
    if (first.compareTo(Duration.ofMillis(2)) < 0
        || longest.compareTo(first) < 0
        || longest.compareTo(PAUSE_MAX) > 0) {
      throw new IllegalArgumentException(
          "Expected a backoff that grows from at least 2 ms to at most a year, found %s and %s."
              .formatted(first, longest));
    }
    return new AttemptPolicy(maxAttempts, first, longest, true, timeout);
  }

  /** Returns a policy that waits exactly this time after each failure. */
  public AttemptPolicy withPause(Duration pause) {
    Numbers.notNegative("the delay of a retry", pause);
    return new AttemptPolicy(maxAttempts, pause, pause, false, timeout);
  }

  public AttemptPolicy withTimeout(Duration atMost) {
    if (atMost.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("Expected at least 1 ms, found " + atMost + ".");
    }
    return new AttemptPolicy(maxAttempts, firstPause, longestPause, isRandom, atMost);
  }

  /** Returns whether the work is given up if this attempt fails. The first one has number 1. */
  public boolean isLast(int attempt) {
    return attempt >= maxAttempts;
  }

  /** Returns how long to wait after an attempt has failed; null if it was the last one. */
  public @Nullable Duration pauseAfter(int attempt, LongSupplier random) {
    if (isLast(attempt)) {
      return null;
    }
    return isRandom ? Backoff.after(attempt - 1, firstPause, longestPause, random) : firstPause;
  }

  /**
   * Returns the number of used attempts after a process has died during one. Work that ran beside
   * other work may be innocent, so it keeps its last attempt.
   */
  public int usedAfterCrash(int attempt, boolean wasAlone) {
    return wasAlone ? attempt : Math.min(attempt, maxAttempts - 1);
  }
}
