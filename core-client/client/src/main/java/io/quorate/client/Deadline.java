package io.quorate.client;

import io.quorate.client.internal.ClientSpi;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A point in time on the monotonic clock of a client.
 *
 * <p>That clock also counts the time in which the machine sleeps. So setting the system time
 * forward brings a deadline closer, and setting it back has no effect. A deadline has no meaning in
 * other processes. Immutable.
 *
 * <p>To convert it to another clock, read that clock first and then add {@link #remaining}. The
 * result is never too late, unless the deadline has already passed.
 */
public final class Deadline {
  private final long atNanos;
  private final LongSupplier clock;

  private Deadline(long atNanos, LongSupplier clock) {
    this.atNanos = atNanos;
    this.clock = clock;
  }

  static Deadline at(long atNanos, LongSupplier clock) {
    return new Deadline(atNanos, clock);
  }

  /**
   * {@return a deadline that passes after a duration from now}
   *
   * @param duration a negative one counts as zero, and a very long one is shortened
   * @param clock returns nanoseconds, for example {@link ClientSpi#nanoTime}
   */
  public static Deadline after(Duration duration, LongSupplier clock) {
    return new Deadline(clock.getAsLong() + nanos(duration), clock);
  }

  /** Returns the duration in nanoseconds, limited to a range from 0 that cannot overflow. */
  static long nanos(Duration duration) {
    return Duration.ofNanos(Long.MAX_VALUE / 2).compareTo(duration) < 0
        ? Long.MAX_VALUE / 2
        : Math.max(0, duration.toNanos());
  }

  /** {@return the remaining time; zero if the deadline has passed} */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, atNanos - clock.getAsLong()));
  }

  /** {@return whether the clock has reached this deadline} */
  public boolean hasPassed() {
    return atNanos - clock.getAsLong() <= 0;
  }

  /**
   * {@return whether this deadline passes before another one} Both must use the same clock. The
   * clocks of two clients can differ, so compare their deadlines by {@link #remaining}.
   *
   * @param other the deadline to compare with
   */
  public boolean isBefore(Deadline other) {
    return atNanos - other.atNanos < 0;
  }

  /** Not public, because the number has a meaning only on the clock of this deadline. */
  long atNanos() {
    return atNanos;
  }

  @Override
  public String toString() {
    return hasPassed() ? "passed" : "in " + remaining().toMillis() + " ms";
  }
}
