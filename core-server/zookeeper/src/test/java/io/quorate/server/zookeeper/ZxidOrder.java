package io.quorate.server.zookeeper;

import java.util.Map;
import java.util.TreeMap;

/**
 * Learns the mapping between the zxids of two ensembles. They number their entries differently, so
 * only the order must match.
 */
final class ZxidOrder {
  private final TreeMap<Long, Long> known = new TreeMap<>(Map.of(0L, 0L, -1L, -1L));

  /** Whether these two zxids can denote the same entry, given all earlier comparisons. */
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
   * Whether the server can have reached this zxid. Quorate logs more entries than ZooKeeper, for
   * example when a session moves.
   */
  boolean reached(long expected, long found) {
    Map.Entry<Long, Long> before = known.floorEntry(expected);
    Map.Entry<Long, Long> higher = known.higherEntry(expected);
    return (before == null || before.getValue() <= found)
        && (higher == null || higher.getValue() > found);
  }
}
