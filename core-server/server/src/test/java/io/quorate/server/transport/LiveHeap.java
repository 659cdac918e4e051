package io.quorate.server.transport;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the memory that this JVM retains. */
public final class LiveHeap {
  private LiveHeap() {}

  /**
   * Collects all garbage, and returns the bytes that were in use at the end of that collection. The
   * current usage would include each region that another thread has begun to fill since then.
   */
  public static long bytes() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
