package io.quorate.server.replication;

/**
 * Creates and compares the ids of ensembles. An id is never 0.
 *
 * <pre>
 *   63  62                      22  21      1  0
 *   | 0 | milliseconds since 2020 | random   | restored |
 * </pre>
 */
public final class ClusterId {
  private static final int TIME_SHIFT = 22;
  private static final long MILLIS_MAX = Long.MAX_VALUE >>> TIME_SHIFT;
  private static final long RANDOM_BITS = (1L << TIME_SHIFT) - 2;
  private static final long RESTORED = 1;

  private ClusterId() {}

  /**
   * Returns the id of a new ensemble.
   *
   * @param wallMillis the present time, since 1970
   * @param restored whether the ensemble begins with a restored or imported state
   */
  public static long create(long wallMillis, long random, boolean restored) {
    long millis = Math.max(1, Math.min(MILLIS_MAX, wallMillis - EpochClock.ORIGIN_MILLIS));
    return millis << TIME_SHIFT | (random & RANDOM_BITS) | (restored ? RESTORED : 0);
  }

  static boolean isOlder(long id, long other) {
    return id < other;
  }

  static boolean isRestored(long id) {
    return (id & RESTORED) != 0;
  }
}
