package io.quorate.data.internal;

import java.util.Locale;

/**
 * Splits and formats zxids. A zxid is the position of an entry in the replicated log.
 *
 * <p>It is a {@code long} with the epoch in the upper 32 bits and a counter in the lower 32 bits.
 * The epoch stays below 2^31, so you can compare zxids as numbers: a later entry has a greater
 * zxid. Recipes use zxids as fencing tokens.
 */
public final class Zxid {
  /** The zxid of an empty log. */
  public static final long NONE = 0L;

  /** Epochs are below this number, so that zxids compare as signed numbers. */
  public static final long EPOCH_LIMIT = 1L << 31;

  /** The largest counter in an epoch. */
  public static final long COUNTER_MAX = 0xFFFF_FFFFL;

  private Zxid() {}

  /**
   * {@return the zxid with this epoch and counter}
   *
   * @param epoch from 0 to 2^31 - 1
   * @param counter from 0 to 2^32 - 1
   * @throws IllegalArgumentException if a value is outside its range
   */
  public static long of(long epoch, long counter) {
    if (epoch < 0 || epoch >= EPOCH_LIMIT) {
      throw new IllegalArgumentException("epoch must be in [0, 2^31), found " + epoch);
    }
    if (counter < 0 || counter > COUNTER_MAX) {
      throw new IllegalArgumentException("counter must be in [0, 2^32), found " + counter);
    }
    return epoch << 32 | counter;
  }

  /**
   * {@return the epoch of a zxid}
   *
   * @param zxid a zxid
   */
  public static long epoch(long zxid) {
    return zxid >>> 32;
  }

  /**
   * {@return the position of a zxid in its epoch}
   *
   * @param zxid a zxid
   */
  public static long counter(long zxid) {
    return zxid & COUNTER_MAX;
  }

  /**
   * {@return a zxid as in messages and logs: {@code 0x} and lower-case hexadecimal digits}
   *
   * @param zxid a zxid
   */
  public static String format(long zxid) {
    return String.format(Locale.ROOT, "0x%x", zxid);
  }
}
