package io.quorate.recipes.atomic;

import io.quorate.data.internal.ClusterId;

/**
 * The ids from {@code first} to {@code end}, without {@code end} itself.
 *
 * <p>A restore from a backup forgets the newest blocks. So ids then continue at the id of the new
 * ensemble, which grows with the clock by four million in each millisecond. No earlier ensemble has
 * reached that number: each block needs a round trip, and has a limited size after a restore.
 */
record IdBlock(long first, long end) {
  private static final int SIZE_AFTER_RESTORE_MAX = 100_000;

  /**
   * Returns the next block.
   *
   * @param stored the lowest id that the ensemble knows to be free
   * @param storedMillis when that number was written
   * @throws IllegalStateException if the block could repeat ids that a restore has forgotten
   * @throws ArithmeticException if it does not fit into a long
   */
  static IdBlock next(String what, long stored, long storedMillis, long size, long clusterId) {
    long lowest = lowestIn(clusterId);
    boolean isRestored = lowest > 0;
    if (isRestored && stored > lowest && storedMillis < ClusterId.createdMillis(clusterId)) {
      throw new IllegalStateException(
          "%s was restored from a backup with the number %d, so ids could repeat. Store a number above all that were given out"
              .formatted(what, stored));
    }
    long first = Math.max(stored, lowest);
    long count = isRestored ? Math.min(size, SIZE_AFTER_RESTORE_MAX) : size;
    if (first > Long.MAX_VALUE - count) {
      throw new ArithmeticException(
          "%s: expected %d free numbers from %d on, found fewer".formatted(what, count, first));
    }
    return new IdBlock(first, first + count);
  }

  /** Returns whether an ensemble may give out these ids. */
  boolean suits(long clusterId) {
    return first >= lowestIn(clusterId);
  }

  private static long lowestIn(long clusterId) {
    return ClusterId.hasEndedSessions(clusterId) ? clusterId : 0;
  }
}
