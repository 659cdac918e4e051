package io.quorate.server.replication;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots that storage must keep because a transfer uses them, or may continue soon. At most one
 * for each peer. A pin outlives the link and the role.
 */
final class SnapshotPins {
  /** After so long without use a snapshot is no longer kept for a transfer. */
  private static final long KEPT_NANOS = 60_000_000_000L;

  private record Pin(long zxid, @Nullable SnapshotFile file, long usedNanos) {}

  private final TreeMap<Integer, Pin> byPeer = new TreeMap<>();

  /** A transfer to that peer begins. */
  void begin(int peer, long zxid, long nowNanos) {
    byPeer.put(peer, new Pin(zxid, null, nowNanos));
  }

  /** A piece of that file was read for that peer. */
  void read(int peer, SnapshotFile file, long nowNanos) {
    byPeer.put(peer, new Pin(file.zxid(), file, nowNanos));
  }

  /** The peer still needs the snapshot, or the log after it. */
  void touch(int peer, long nowNanos) {
    Pin pin = byPeer.get(peer);
    if (pin != null) {
      byPeer.put(peer, new Pin(pin.zxid(), pin.file(), nowNanos));
    }
  }

  void remove(int peer) {
    byPeer.remove(peer);
  }

  /** Drops all pins to free disk space. The transfers begin anew with a newer snapshot. */
  void clear() {
    byPeer.clear();
  }

  /** Whether storage certainly still has that file. */
  boolean holds(SnapshotFile file) {
    return byPeer.values().stream().anyMatch(pin -> file.equals(pin.file()));
  }

  /** Drops the pins that were not used for a while. Returns whether there were any. */
  boolean expire(long nowNanos) {
    return byPeer.values().removeIf(pin -> nowNanos - pin.usedNanos() >= KEPT_NANOS);
  }

  /** Ascending. */
  List<Long> zxids() {
    return byPeer.values().stream().map(Pin::zxid).distinct().sorted().toList();
  }
}
