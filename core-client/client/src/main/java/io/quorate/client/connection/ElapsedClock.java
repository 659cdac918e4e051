package io.quorate.client.connection;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that also counts the time in which the machine sleeps. Thread-safe.
 *
 * <p>The clock of the JVM stands still in a suspended laptop or virtual machine, while the servers
 * let the session expire. The wall clock shows that time afterwards, so this clock adds each leap
 * that the wall clock makes forward. A correction of the wall clock looks the same, and can only
 * make a deadline pass early. A leap backward has no effect.
 */
public final class ElapsedClock implements LongSupplier {
  /** Smaller leaps count once they add up. The wall clock of Windows moves in steps of 16 ms. */
  private static final long LEAP_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** A comparison of the clocks that takes longer was interrupted, and is repeated. */
  private static final long COMPARISON_MAX_NANOS = LEAP_MIN_NANOS / 4;

  /**
   * @param offsetNanos the wall clock minus the monotonic clock
   * @param sleptNanos the sum of the leaps forward
   */
  private record State(long offsetNanos, long sleptNanos) {}

  private final LongSupplier monotonicNanos;
  private final LongSupplier wallMillis;
  private volatile State state;

  /** Starts at the present time of {@code monotonicNanos}. */
  public ElapsedClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
    this.monotonicNanos = monotonicNanos;
    this.wallMillis = wallMillis;
    this.state = new State(measureOffset(), 0);
  }

  static ElapsedClock ofJvm() {
    return new ElapsedClock(System::nanoTime, System::currentTimeMillis);
  }

  /** Returns nanoseconds. */
  @Override
  public long getAsLong() {
    State known = state;
    long now = monotonicNanos.getAsLong();
    return Math.abs(wallNanos() - now - known.offsetNanos()) < LEAP_MIN_NANOS
        ? now + known.sleptNanos()
        : countLeap();
  }

  private synchronized long countLeap() {
    State known = state;
    long offset = measureOffset();
    long leap = offset - known.offsetNanos();
    if (Math.abs(leap) >= LEAP_MIN_NANOS) {
      known = new State(offset, known.sleptNanos() + Math.max(0, leap));
      state = known;
    }
    return monotonicNanos.getAsLong() + known.sleptNanos();
  }

  /** A pause of this thread between two readings must not look like a leap. */
  private long measureOffset() {
    while (true) {
      long before = monotonicNanos.getAsLong();
      long wall = wallNanos();
      if (monotonicNanos.getAsLong() - before < COMPARISON_MAX_NANOS) {
        return wall - before;
      }
    }
  }

  private long wallNanos() {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
  }
}
