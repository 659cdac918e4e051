package io.quorate.server.replication;

import io.quorate.data.internal.ClusterId;
import io.quorate.data.internal.Zxid;

/**
 * Converts the wall clock to an epoch: the number of seconds since 2020.
 *
 * <p>A new ensemble does not know the zxids of earlier ones. It therefore begins with the epoch of
 * the clock. Only elections raise an epoch, so the clock is ahead of all earlier ensembles. See ADR
 * 0028.
 */
public final class EpochClock {
  /** The highest first epoch. It leaves room for a million elections. */
  public static final long FIRST_EPOCH_MAX = Zxid.EPOCH_LIMIT - 1_000_000;

  /**
   * A founder waits for a clock that is up to so many epochs behind. A leader warns about a clock
   * that is further behind.
   */
  static final long LEAD_MAX = 5;

  private EpochClock() {}

  /** Returns the epoch of a time in milliseconds since 1970; negative before 2020. */
  public static long epochAt(long wallMillis) {
    return Math.floorDiv(wallMillis - ClusterId.ORIGIN_MILLIS, 1_000);
  }
}
