package io.quorate.recipes.internal.async;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.client.internal.ClientSpi;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * How long to wait before the next attempt: twice as long after each failure, up to a limit. Half
 * of the time is random, so that clients that failed together do not try again together.
 *
 * <p>To repeat one operation, use {@link Retries}. An instance of this class paces a recipe that
 * decides anew after each pause what to do.
 */
public final class Backoff {
  /** The library takes longer to compute later intervals, and they are all at the limit. */
  private static final int ATTEMPTS_MAX = 30;

  private final ClientSpi spi;
  private final Duration first;
  private final Duration longest;
  private int failures;

  public Backoff(ClientSpi spi, Duration first, Duration longest) {
    this.spi = spi;
    this.first = first;
    this.longest = longest;
  }

  /** Returns how long to wait after one more failure. */
  public Duration next() {
    return after(failures++, first, longest, spi::nextLong);
  }

  /** Starts again with the first interval, after a success. */
  public void reset() {
    failures = 0;
  }

  /**
   * Returns how long to wait after a failure.
   *
   * @param earlier number of failures before this one
   * @param random returns random bits
   */
  public static Duration after(int earlier, Duration first, Duration longest, LongSupplier random) {
    long millis =
        IntervalFunction.ofExponentialBackoff(
                Math.max(1, first.toMillis()), 2, Math.max(1, longest.toMillis()))
            .apply(Math.min(earlier + 1, ATTEMPTS_MAX));
    return jittered(Duration.ofMillis(millis), random);
  }

  /** Returns a random time between half of {@code duration} and all of it. */
  public static Duration jittered(ClientSpi spi, Duration duration) {
    return jittered(duration, spi::nextLong);
  }

  private static Duration jittered(Duration duration, LongSupplier random) {
    long half = Math.max(1, duration.toNanos() / 2);
    return Duration.ofNanos(half + Long.remainderUnsigned(random.getAsLong(), half + 1));
  }
}
