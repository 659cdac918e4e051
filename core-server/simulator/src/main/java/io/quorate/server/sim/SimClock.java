package io.quorate.server.sim;

import io.quorate.server.base.NodeClock;

/**
 * The clocks of one machine. The monotonic clock has its own origin, drifts by some parts per
 * million, and can jump ahead. The wall clock runs at the true rate, with an offset that can jump
 * in either direction.
 */
final class SimClock implements NodeClock {
  static final long WALL_ORIGIN_MILLIS = 1_700_000_000_000L;
  private static final long MILLION = 1_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** Longer than any session timeout, so that no countdown spans two jumps. */
  private static final long LEAP_EVERY_NANOS = 5_000_000_000L;

  private final Scheduler scheduler;
  private final long originNanos;
  private final long ratePpm;
  private long leapsNanos;
  private long lastLeapNanos = -LEAP_EVERY_NANOS;
  private long wallErrorMillis;

  /**
   * The maximum error of the wall clock under a time service. {@link Long#MAX_VALUE} if there is
   * none.
   */
  private long wallErrorMillisMax = Long.MAX_VALUE;

  SimClock(Scheduler scheduler, long originNanos, long ratePpm, long wallErrorMillis) {
    this.scheduler = scheduler;
    this.originNanos = originNanos;
    this.ratePpm = ratePpm;
    this.wallErrorMillis = wallErrorMillis;
  }

  @Override
  public long monotonicNanos() {
    long true0 = scheduler.now();
    return originNanos
        + leapsNanos
        + true0
        + true0 / MILLION * ratePpm
        + true0 % MILLION * ratePpm / MILLION;
  }

  @Override
  public long wallMillis() {
    return WALL_ORIGIN_MILLIS + wallErrorMillis + scheduler.now() / NANOS_PER_MILLI;
  }

  /** Whether the last leap was long enough ago. */
  boolean mayLeap() {
    return scheduler.now() - lastLeapNanos >= LEAP_EVERY_NANOS;
  }

  /** The monotonic clock leaps ahead, as after a suspended virtual machine. */
  void leap(long nanos) {
    leapsNanos += nanos;
    lastLeapNanos = scheduler.now();
  }

  /** The wall clock is set, ahead or back. */
  void setWall(long errorMillis) {
    wallErrorMillis = errorMillis % wallErrorMillisMax;
  }

  /** From now on a time service keeps the wall clock right to less than {@code errorMillis}. */
  void keepWall(long errorMillis) {
    wallErrorMillisMax = errorMillis;
    setWall(wallErrorMillis);
  }
}
