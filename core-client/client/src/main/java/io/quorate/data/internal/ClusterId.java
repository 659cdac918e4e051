package io.quorate.data.internal;

/**
 * Creates and compares the ids of ensembles. An id is never 0.
 *
 * <pre>
 *   63  62                      22  21      2  1                0
 *   | 0 | milliseconds since 2020 | random   | ended sessions | restored |
 * </pre>
 */
public final class ClusterId {
  /** 2020-01-01T00:00:00Z. */
  public static final long ORIGIN_MILLIS = 1_577_836_800_000L;

  private static final int TIME_SHIFT = 22;
  private static final long MILLIS_MAX = Long.MAX_VALUE >>> TIME_SHIFT;
  private static final long RANDOM_BITS = (1L << TIME_SHIFT) - 4;
  private static final long RESTORED = 1;
  private static final long ENDED_SESSIONS = 2;

  private ClusterId() {}

  /**
   * Returns the id of a new ensemble.
   *
   * @param wallMillis the present time, since 1970
   * @param restored whether the ensemble begins with a restored or imported state
   */
  public static long create(long wallMillis, long random, boolean restored) {
    long millis = Math.max(1, Math.min(MILLIS_MAX, wallMillis - ORIGIN_MILLIS));
    return millis << TIME_SHIFT | (random & RANDOM_BITS) | (restored ? RESTORED : 0);
  }

  /** Marks a restored ensemble that has ended the sessions of its predecessor. */
  public static long withEndedSessions(long id) {
    return id | ENDED_SESSIONS;
  }

  public static boolean hasEndedSessions(long id) {
    return (id & ENDED_SESSIONS) != 0;
  }

  /** Returns the time of the creation, since 1970. */
  public static long createdMillis(long id) {
    return (id >>> TIME_SHIFT) + ORIGIN_MILLIS;
  }

  public static boolean isOlder(long id, long other) {
    return id < other;
  }

  public static boolean isRestored(long id) {
    return (id & RESTORED) != 0;
  }
}
