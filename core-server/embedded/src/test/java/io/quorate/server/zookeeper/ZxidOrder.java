package io.quorate.server.zookeeper;

import java.util.Map;
import java.util.TreeMap;

/**
 * Two ensembles number their entries each in its own way: what must be equal is the order. Learns
 * which zxid of one is which of the other.
 */
final class ZxidOrder {
  private final TreeMap<Long, Long> known = new TreeMap<>(Map.of(0L, 0L, -1L, -1L));

  /** Whether those two can be the same, given all that were compared before. */
  boolean same(long expected, long found) {
    Long before = known.get(expected);
    if (before != null) {
      return before == found;
    }
    Map.Entry<Long, Long> lower = known.lowerEntry(expected);
    Map.Entry<Long, Long> higher = known.higherEntry(expected);
    boolean between =
        (lower == null || lower.getValue() < found)
            && (higher == null || higher.getValue() > found);
    if (between) {
      known.put(expected, found);
    }
    return between;
  }

  /**
   * Whether a server can have been that far: Quorate logs more than ZooKeeper, as when a session
   * moves.
   */
  boolean reached(long expected, long found) {
    Map.Entry<Long, Long> before = known.floorEntry(expected);
    Map.Entry<Long, Long> higher = known.higherEntry(expected);
    return (before == null || before.getValue() <= found)
        && (higher == null || higher.getValue() > found);
  }
}
