package io.quorate.server.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest entries of the log in memory, without a gap, up to a number of bytes. Older
 * entries are read from storage. Entries that are not durable stay in any case, because storage may
 * hang. The queue of storage keeps them in memory anyway.
 */
final class TailCache {
  /** Memory for an entry without its payload, about. */
  private static final int ENTRY_OVERHEAD_BYTES = 144;

  private final long bytesMax;
  private final TreeMap<Long, LogEntry> entries = new TreeMap<>();
  private long bytes;

  /** The entry before the first one here. */
  private long previousZxid;

  TailCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Empty, at the end of a log whose last entry is {@code lastZxid}. */
  void clear(long lastZxid) {
    entries.clear();
    bytes = 0;
    previousZxid = lastZxid;
  }

  void add(LogEntry entry) {
    entries.put(entry.zxid(), entry);
    bytes += cost(entry);
  }

  /** Drops the oldest entries while there are too many, but none above {@code durableZxid}. */
  void trim(long durableZxid) {
    while (bytes > bytesMax && entries.firstKey() <= durableZxid) {
      LogEntry oldest = entries.pollFirstEntry().getValue();
      bytes -= cost(oldest);
      previousZxid = oldest.zxid();
    }
  }

  /** Forgets every entry above {@code zxid}, the log's last one from now on. */
  void truncateAfter(long zxid) {
    if (zxid < previousZxid) {
      clear(zxid);
      return;
    }
    SortedMap<Long, LogEntry> cut = entries.tailMap(zxid, false);
    cut.values().forEach(entry -> bytes -= cost(entry));
    cut.clear();
  }

  /** The last entry, or null if it is not here. */
  @Nullable LogEntry last() {
    return entries.isEmpty() ? null : entries.lastEntry().getValue();
  }

  /**
   * Entries after {@code zxid} up to {@code untilZxid}, limited by number and size, but at least
   * one. Empty if the next entry is not here.
   */
  List<LogEntry> after(long zxid, long untilZxid, int entriesMax, long bodyBytesMax) {
    List<LogEntry> found = new ArrayList<>();
    if (zxid < previousZxid || zxid >= untilZxid) {
      return found;
    }
    long total = 0;
    for (LogEntry entry : entries.subMap(zxid, false, untilZxid, true).values()) {
      total += entry.bodyLength();
      if (found.size() == entriesMax || (!found.isEmpty() && total > bodyBytesMax)) {
        break;
      }
      found.add(entry);
    }
    return found;
  }

  private static int cost(LogEntry entry) {
    return entry.payload().length + ENTRY_OVERHEAD_BYTES;
  }
}
