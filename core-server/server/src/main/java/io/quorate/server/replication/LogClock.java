package io.quorate.server.replication;

/**
 * The time that a leader gives its entries: its wall clock, but it never decreases.
 *
 * <p>If the wall clock is behind the log, log time continues at half the rate of the monotonic
 * clock until the wall clock has caught up. If it stood still, a clock that was an hour ahead for a
 * moment would delay every expiry by an hour.
 */
final class LogClock {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** Log time is slower by this factor while it waits for the wall clock. */
  private static final long SLOWER = 2;

  private long sinceNanos;
  private long sinceMillis;

  /**
   * @param lastMillis time of the last entry of the log
   */
  LogClock(long lastMillis, long nowNanos) {
    sinceMillis = lastMillis;
    sinceNanos = nowNanos;
  }

  /** The time of an entry made now; never below an earlier answer. */
  long millis(long wallMillis, long nowNanos) {
    long slow = sinceMillis + (nowNanos - sinceNanos) / (SLOWER * NANOS_PER_MILLI);
    if (wallMillis < slow) {
      return slow;
    }
    sinceMillis = wallMillis;
    sinceNanos = nowNanos;
    return wallMillis;
  }
}
