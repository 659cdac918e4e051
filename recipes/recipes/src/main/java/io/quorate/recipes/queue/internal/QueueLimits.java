package io.quorate.recipes.queue.internal;

import io.quorate.recipes.internal.Numbers;
import java.time.Duration;

/**
 * The limits that each put checks.
 *
 * @param items the items that no consumer holds, with the dead letters
 * @param bytes all data of the queue
 * @param idMemory how long the id of a finished item prevents a duplicate
 */
public record QueueLimits(long items, long bytes, Duration idMemory) {
  /** A full queue leaves room in a tenant's default quota of 100,000 znodes and 16 MiB. */
  public static final QueueLimits DEFAULT = new QueueLimits(10_000, 4 << 20, Duration.ofMinutes(5));

  private static final int IDS_PER_ITEM = 3;
  private static final long LIMIT_MAX = 1L << 60;
  private static final int ID_MEMORY_DAYS_MAX = 365;

  public QueueLimits {
    if (items < 1 || bytes < 1) {
      throw new IllegalArgumentException(
          "The capacity of a queue must be at least 1, found " + Math.min(items, bytes) + ".");
    }
    if (Numbers.notNegative("rememberIds", idMemory).toDays() > ID_MEMORY_DAYS_MAX) {
      throw new IllegalArgumentException("A queue remembers ids for at most a year.");
    }
    items = Math.min(items, LIMIT_MAX);
  }

  public QueueLimits withItems(long value) {
    return new QueueLimits(value, bytes, idMemory);
  }

  public QueueLimits withBytes(long value) {
    return new QueueLimits(items, value, idMemory);
  }

  public QueueLimits withIdMemory(Duration value) {
    return new QueueLimits(items, bytes, value);
  }

  /** Returns the limit for the ids of present and finished items. */
  long ids() {
    return IDS_PER_ITEM * Math.max(items, DEFAULT.items());
  }
}
