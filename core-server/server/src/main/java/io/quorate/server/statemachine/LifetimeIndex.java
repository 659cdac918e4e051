package io.quorate.server.statemachine;

import io.quorate.data.OpResult;
import io.quorate.server.base.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The znodes without children that the leader may delete: those with a due time, and containers. It
 * follows from the tree, so it is not part of snapshots and digests.
 */
final class LifetimeIndex {
  private static final Comparator<Due> EARLIEST_FIRST =
      Comparator.comparingLong(Due::millis).thenComparing(Due::path);

  /** Approximate memory of an entry without its path. */
  private static final int ENTRY_BYTES = 112;

  /** A search ends at this length of all its paths, because each of them needs a lookup. */
  private static final int SEARCH_CHARS_MAX = 128 << 10;

  private long bytes;
  private final TreeSet<Due> due = new TreeSet<>(EARLIEST_FIRST);
  private final TreeSet<String> containers = new TreeSet<>();

  private record Due(long millis, String path) {}

  /**
   * Adds a znode without children.
   *
   * @param dueMillis log time; 0 for none
   */
  void add(String path, long dueMillis, boolean container) {
    bytes += bytes(path, dueMillis, container);
    if (dueMillis != 0) {
      Invariant.check(due.add(new Due(dueMillis, path)), "a due time was added twice");
    }
    if (container) {
      Invariant.check(containers.add(path), "an empty container was added twice");
    }
  }

  /** Removes a znode. The arguments must be those of {@link #add}. */
  void remove(String path, long dueMillis, boolean container) {
    bytes -= bytes(path, dueMillis, container);
    if (dueMillis != 0) {
      Invariant.check(due.remove(new Due(dueMillis, path)), "a due time is not in the index");
    }
    if (container) {
      Invariant.check(containers.remove(path), "an empty container is not in the index");
    }
  }

  private static long bytes(String path, long dueMillis, boolean container) {
    int entries = (dueMillis != 0 ? 1 : 0) + (container ? 1 : 0);
    return entries * (ENTRY_BYTES + (long) Character.BYTES * path.length());
  }

  /** Approximate memory of the index. */
  long bytes() {
    return bytes;
  }

  /** Returns the first paths that are due at a time, the earliest first. */
  OpResult.Paths dueAt(long nowMillis, int max) {
    return page(due.stream().takeWhile(each -> each.millis <= nowMillis).map(Due::path), max);
  }

  /** Returns the first empty containers above a path, in order. */
  OpResult.Paths containersAfter(String path, int max) {
    return page(containers.tailSet(path, false).stream(), max);
  }

  private static OpResult.Paths page(Stream<String> all, int max) {
    List<String> paths = new ArrayList<>();
    Iterator<String> rest = all.iterator();
    for (int chars = 0; paths.size() < max && chars < SEARCH_CHARS_MAX && rest.hasNext(); ) {
      String path = rest.next();
      paths.add(path);
      chars += path.length();
    }
    return new OpResult.Paths(paths, paths.size() == max || rest.hasNext());
  }
}
