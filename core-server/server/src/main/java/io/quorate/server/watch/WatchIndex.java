package io.quorate.server.watch;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.WatchKind;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.PathTrie;
import io.quorate.server.tree.TreeLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds watches by their path. The cost of a lookup depends on the depth of the path, not on the
 * number of watches. Confined to the node thread.
 */
final class WatchIndex {
  /** Approximate memory of a watch without its path, with its part in the transport. */
  private static final int WATCH_BYTES = 600;

  /** The watches of each path, without the recursive ones. */
  private final Map<String, WatchList> byPath = new LinkedHashMap<>();

  private final Map<String, WatchList> recursiveByPath = new LinkedHashMap<>();

  /** The values of {@link #recursiveByPath}, except for paths that no znode can have. */
  private final PathTrie<WatchList> recursive = new PathTrie<>();

  private long bytes;

  static final class Watch {
    final WatchHolder holder;
    final long id;
    final String path;
    final WatchKind kind;

    /** Number of the registration. */
    final long order;

    final long bytes;

    /** Its neighbours in a {@link WatchList}. */
    private @Nullable Watch previous;

    private @Nullable Watch next;
    private boolean isRemoved;

    Watch(WatchHolder holder, long id, String path, WatchKind kind, long order) {
      this.holder = holder;
      this.id = id;
      this.path = path;
      this.kind = kind;
      this.order = order;
      bytes = bytesOf(path, kind);
    }

    @Nullable Watch next() {
      return next;
    }

    boolean isRemoved() {
      return isRemoved;
    }
  }

  /**
   * The watches of one path in the order of their registration. A removed watch keeps its
   * successor, so that a search in progress can continue from it.
   */
  static final class WatchList {
    private @Nullable Watch first;
    private @Nullable Watch last;

    private void add(Watch watch) {
      watch.previous = last;
      if (last == null) {
        first = watch;
      } else {
        last.next = watch;
      }
      last = watch;
    }

    private void remove(Watch watch) {
      Invariant.check(!watch.isRemoved, "a watch is removed twice");
      watch.isRemoved = true;
      if (watch.previous == null) {
        first = watch.next;
      } else {
        watch.previous.next = watch.next;
      }
      if (watch.next == null) {
        last = watch.previous;
      } else {
        watch.next.previous = watch.previous;
      }
      watch.previous = null;
    }

    @Nullable Watch first() {
      return first;
    }

    private boolean isEmpty() {
      return first == null;
    }

    private Stream<Watch> stream() {
      return Stream.iterate(first, Objects::nonNull, watch -> watch.next);
    }
  }

  void add(Watch watch) {
    WatchList ofPath = lists(watch.kind).computeIfAbsent(watch.path, key -> new WatchList());
    if (ofPath.isEmpty() && isInTrie(watch.path, watch.kind)) {
      recursive.put(watch.path, ofPath);
    }
    ofPath.add(watch);
    bytes += watch.bytes;
  }

  void remove(Watch watch) {
    bytes -= watch.bytes;
    lists(watch.kind)
        .computeIfPresent(
            watch.path,
            (path, watches) -> {
              watches.remove(watch);
              if (watches.isEmpty() && isInTrie(path, watch.kind)) {
                recursive.put(path, null);
              }
              return watches.isEmpty() ? null : watches;
            });
  }

  /** Returns the watches of a path, without the recursive ones; null if there are none. */
  @Nullable WatchList at(String path) {
    return byPath.get(path);
  }

  /**
   * Returns the recursive watches from the root to a path. Elements may be removed from the list.
   */
  List<@Nullable WatchList> recursiveAlong(String path) {
    List<@Nullable WatchList> found = recursive.isEmpty() ? List.of() : recursive.along(path);
    // The watches of / and /zookeeper do not see the attachments.
    return Attachments.contains(path)
        ? found.subList(Math.min(2, found.size()), found.size())
        : found;
  }

  Stream<Watch> all() {
    return Stream.concat(byPath.values().stream(), recursiveByPath.values().stream())
        .flatMap(WatchList::stream);
  }

  /** A path with recursive and other watches counts twice. */
  int pathCount() {
    return byPath.size() + recursiveByPath.size();
  }

  /** Approximate memory of all watches. */
  long bytes() {
    return bytes;
  }

  static long bytesOf(String path, WatchKind kind) {
    long own = WATCH_BYTES + (long) Character.BYTES * path.length();
    return isInTrie(path, kind) ? own + PathTrie.bytesMax(path) : own;
  }

  private Map<String, WatchList> lists(WatchKind kind) {
    return kind == WatchKind.PERSISTENT_RECURSIVE ? recursiveByPath : byPath;
  }

  private static boolean isInTrie(String path, WatchKind kind) {
    return kind == WatchKind.PERSISTENT_RECURSIVE && TreeLimits.isPathPossible(path);
  }
}
