package io.quorate.server.statemachine;

import io.quorate.data.internal.OpResult;
import io.quorate.server.base.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The znodes without children that the leader may delete: those with a due time, and containers. It
 * follows from the tree, so it is not part of snapshots and digests.
 *
 * <p>Log time can jump ahead. So each due time also has a timer on this server's monotonic clock,
 * and a znode is due only if both have passed (ADR 0049). Timers never affect the result of a
 * command.
 */
final class LifetimeIndex {
  private static final Comparator<Entry> EARLIEST_FIRST =
      Comparator.comparingLong(Entry::millis).thenComparing(entry -> entry.path);

  /** Approximate memory of an entry without its path. */
  private static final int ENTRY_BYTES = 120;

  /** A search ends at this length of all its paths, because each of them needs a lookup. */
  private static final int SEARCH_CHARS_MAX = 128 << 10;

  private long bytes;
  private final TreeMap<Entry, Entry> due = new TreeMap<>(EARLIEST_FIRST);
  private final TreeSet<String> containers = new TreeSet<>();

  private boolean timersRun;
  private boolean entriesAreNew;
  private long timerMillis;

  /** A znode in the index. */
  static final class Entry {
    private final String path;
    private final long millis;
    private final boolean container;

    /** The due time on the clock of the timers. Until they run, it is the lifetime. */
    private long timerMillis;

    /**
     * @param millis the due time in the log; 0 for none
     * @param sinceMillis the log time at which the lifetime began
     */
    Entry(String path, long millis, boolean container, long sinceMillis) {
      this.path = path;
      this.millis = millis;
      this.container = container;
      timerMillis = millis - sinceMillis;
    }

    long millis() {
      return millis;
    }

    private long bytes() {
      int sets = (millis != 0 ? 1 : 0) + (container ? 1 : 0);
      return sets * (ENTRY_BYTES + (long) Character.BYTES * path.length());
    }
  }

  /** See {@link StateMachine#advanceTimers}. */
  void advanceTimers(long nowMillis, boolean commandsAreNew) {
    timerMillis = nowMillis;
    if (!timersRun) {
      timersRun = true;
      due.keySet().forEach(this::start);
    }
    entriesAreNew = commandsAreNew;
  }

  /** Starts the timer of an entry. Only the wall clock can tell how much of an old one is left. */
  Entry start(Entry entry) {
    if (timersRun) {
      long wholeMillis = timerMillis + entry.timerMillis;
      entry.timerMillis = entriesAreNew ? wholeMillis : Math.min(wholeMillis, entry.millis);
    }
    return entry;
  }

  /** Adds a znode without children. */
  void add(Entry entry) {
    bytes += entry.bytes();
    if (entry.millis != 0) {
      Invariant.check(due.put(entry, entry) == null, "a due time was added twice");
    }
    if (entry.container) {
      Invariant.check(containers.add(entry.path), "an empty container was added twice");
    }
  }

  /** Removes a znode, and returns the entry with which it was added. */
  Entry remove(String path, long dueMillis, boolean container) {
    Entry entry = new Entry(path, dueMillis, container, 0);
    bytes -= entry.bytes();
    if (container) {
      Invariant.check(containers.remove(path), "an empty container is not in the index");
    }
    return dueMillis == 0
        ? entry
        : Invariant.present(due.remove(entry), "a due time is not in the index");
  }

  /** Approximate memory of the index. */
  long bytes() {
    return bytes;
  }

  /** Returns the first paths that are due at a log time and by their timers, the earliest first. */
  OpResult.Paths dueAt(long nowMillis, int max) {
    return page(
        due.keySet().stream()
            .takeWhile(each -> each.millis <= nowMillis)
            .filter(each -> !timersRun || each.timerMillis <= timerMillis)
            .map(each -> each.path),
        max);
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
