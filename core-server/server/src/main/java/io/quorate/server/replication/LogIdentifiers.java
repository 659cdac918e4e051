package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * The zxid and chain hash of every entry in the log, in order. With them, two logs can be compared
 * exactly.
 *
 * <p>The entries follow a base: the position after which the log begins. It is 0 with hash 0 for a
 * complete history, otherwise the position of a snapshot or of the last purged entry. Mutable, 16
 * bytes an entry; confined to its owner's thread.
 *
 * <p>Pages avoid copying the whole list when it grows. With arrays that double, one append to
 * 500,000 entries took 69 ms.
 */
public final class LogIdentifiers {
  /** Of a page, with zxid and hash side by side. Few, as even the shortest log takes a page. */
  private static final int PAGE_ENTRIES = 256;

  private long baseZxid;
  private long baseHash;

  /** All full but the last one. */
  private final List<long[]> pages = new ArrayList<>();

  /** Entry of the first page with which the log begins; what is before it was purged. */
  private int start;

  /** Behind the last entry, counted from the first entry of the first page. */
  private int end;

  public LogIdentifiers(long baseZxid, long baseHash) {
    this.baseZxid = baseZxid;
    this.baseHash = baseHash;
  }

  /** An independent copy. */
  public LogIdentifiers copy() {
    LogIdentifiers copy = new LogIdentifiers(baseZxid, baseHash);
    for (long[] page : pages) {
      copy.pages.add(page.clone());
    }
    copy.start = start;
    copy.end = end;
    return copy;
  }

  public long baseZxid() {
    return baseZxid;
  }

  public long baseHash() {
    return baseHash;
  }

  /** Number of entries after the base. */
  public int size() {
    return end - start;
  }

  public boolean isEmpty() {
    return end == start;
  }

  /** Zxid of the last entry, or of the base. */
  public long lastZxid() {
    return isEmpty() ? baseZxid : zxidAt(size() - 1);
  }

  /** Chain hash of the last entry, or of the base. */
  public long lastHash() {
    return isEmpty() ? baseHash : hashAt(size() - 1);
  }

  /** Zxid of the entry at {@code index}, 0 being the first after the base. */
  public long zxidAt(int index) {
    Invariant.check(index >= 0 && index < size(), "index %d of %d entries", index, size());
    return at(index, 0);
  }

  /** Chain hash of the entry at {@code index}. */
  public long hashAt(int index) {
    Invariant.check(index >= 0 && index < size(), "index %d of %d entries", index, size());
    return at(index, 1);
  }

  private long at(int index, int field) {
    int position = start + index;
    return pages.get(position / PAGE_ENTRIES)[position % PAGE_ENTRIES * 2 + field];
  }

  /** Adds the next entry; zxids increase. */
  public void append(long zxid, long hash) {
    Invariant.check(zxid > lastZxid(), "append of 0x%x after 0x%x", zxid, lastZxid());
    if (end == pages.size() * PAGE_ENTRIES) {
      pages.add(new long[PAGE_ENTRIES * 2]);
    }
    long[] page = pages.get(end / PAGE_ENTRIES);
    page[end % PAGE_ENTRIES * 2] = zxid;
    page[end % PAGE_ENTRIES * 2 + 1] = hash;
    end++;
  }

  /** Whether exactly this entry, or the base, is in this history: same zxid and same hash. */
  public boolean contains(long zxid, long hash) {
    if (zxid == baseZxid) {
      return hash == baseHash;
    }
    int index = indexOf(zxid);
    return index >= 0 && hashAt(index) == hash;
  }

  /** Index of the entry with that zxid, or {@code -(insertion point) - 1}. */
  public int indexOf(long zxid) {
    int low = 0;
    int high = size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found = at(middle, 0);
      if (found == zxid) {
        return middle;
      }
      if (found < zxid) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /** Number of entries after the base, up to and including {@code zxid}. */
  public int countUpTo(long zxid) {
    int index = indexOf(zxid);
    return index >= 0 ? index + 1 : -index - 1;
  }

  /**
   * Position of the last entry at or below {@code zxid}, or the base if it is not above {@code
   * zxid}.
   */
  public EpochBoundary floor(long zxid) {
    Invariant.check(zxid >= baseZxid, "floor of 0x%x below the base 0x%x", zxid, baseZxid);
    return position(countUpTo(zxid));
  }

  /** Position of the last one of the first {@code count} entries, or the base. */
  private EpochBoundary position(int count) {
    return count == 0
        ? new EpochBoundary(baseZxid, baseHash)
        : new EpochBoundary(zxidAt(count - 1), hashAt(count - 1));
  }

  /** Drops every entry above {@code zxid}, which must be an entry or the base. */
  public void truncateAfter(long zxid) {
    Invariant.check(zxid >= baseZxid, "truncate after 0x%x below the base 0x%x", zxid, baseZxid);
    int index = indexOf(zxid);
    Invariant.check(index >= 0 || zxid == baseZxid, "truncate after 0x%x, which is no entry", zxid);
    end = zxid == baseZxid ? start : start + index + 1;
    int needed = (end + PAGE_ENTRIES - 1) / PAGE_ENTRIES;
    pages.subList(needed, pages.size()).clear();
  }

  /** Drops entries up to and including {@code zxid}, which becomes the base. */
  public void purgeUpTo(long zxid) {
    if (zxid == baseZxid) {
      return;
    }
    int index = indexOf(zxid);
    Invariant.check(index >= 0, "purge up to 0x%x, which is no entry", zxid);
    baseHash = hashAt(index);
    baseZxid = zxid;
    start += index + 1;
    int empty = start / PAGE_ENTRIES;
    pages.subList(0, empty).clear();
    start -= empty * PAGE_ENTRIES;
    end -= empty * PAGE_ENTRIES;
  }

  /**
   * Last entry of each epoch after the base, oldest first; the base itself first, unless it is 0 or
   * of the same epoch as the next.
   */
  public List<EpochBoundary> boundaries() {
    List<EpochBoundary> boundaries = new ArrayList<>();
    EpochBoundary last = position(0);
    int count = 0;
    while (count < size()) {
      long epoch = Zxid.epoch(zxidAt(count));
      if (last.lastZxid() != Zxid.NONE && Zxid.epoch(last.lastZxid()) != epoch) {
        boundaries.add(last);
      }
      count = countUpTo(Zxid.of(epoch, Zxid.COUNTER_MAX)); // no scan, because epochs are long
      last = position(count);
    }
    if (last.lastZxid() != Zxid.NONE) {
      boundaries.add(last);
    }
    return boundaries;
  }
}
