package io.quorate.server.session;

import io.quorate.data.internal.OpResult;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.TreeLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The ephemeral znodes of each session, in path order ({@code String.compareTo}). It follows from
 * the tree, so it is not part of snapshots and digests. Confined to the node thread.
 */
public final class EphemeralIndex {
  private static final int CHAR_BYTES_MAX = 3;

  /** Approximate memory of an entry without its path, and of its changes when the session ends. */
  private static final int ENTRY_BYTES = 256;

  private final Map<Long, NavigableSet<String>> pathsByOwner = new LinkedHashMap<>();
  private long total;
  private long bytes;

  public void add(long owner, String path) {
    boolean added = pathsByOwner.computeIfAbsent(owner, id -> new TreeSet<>()).add(path);
    Invariant.check(added, "an ephemeral znode was added twice");
    total++;
    bytes += bytes(path);
  }

  public void remove(long owner, String path) {
    NavigableSet<String> paths = owned(owner);
    Invariant.check(
        !paths.isEmpty() && paths.remove(path), "an ephemeral znode to remove is not in the index");
    total--;
    bytes -= bytes(path);
    if (paths.isEmpty()) {
      pathsByOwner.remove(owner);
    }
  }

  /** The end of the session needs the path of the parent as well. */
  private static long bytes(String path) {
    return ENTRY_BYTES + (long) Character.BYTES * (path.length() + path.lastIndexOf('/'));
  }

  /** Approximate memory of the index. */
  long bytes() {
    return bytes;
  }

  private NavigableSet<String> owned(long owner) {
    return pathsByOwner.getOrDefault(owner, Collections.emptyNavigableSet());
  }

  /** A copy of all paths of a session, in order. */
  public List<String> paths(long owner) {
    return List.copyOf(owned(owner));
  }

  /**
   * Returns a page of the paths that begin with a text, in order.
   *
   * @param prefix empty or {@code /} for all
   * @param after only paths greater than this; empty for all
   * @param limit maximum number of paths. {@link TreeLimits} may end the page earlier; {@code more}
   *     is set then
   */
  public OpResult.Paths page(long owner, String prefix, String after, int limit) {
    boolean afterIsFirst = after.compareTo(prefix) >= 0;
    List<String> paths = new ArrayList<>();
    int max = Math.min(limit, TreeLimits.PAGE_MAX);
    long bytes = 0;
    for (String path : owned(owner).tailSet(afterIsFirst ? after : prefix, !afterIsFirst)) {
      if (!path.startsWith(prefix)) {
        break;
      }
      if (paths.size() == max || bytes >= TreeLimits.PAGE_BYTES_MAX) {
        return new OpResult.Paths(paths, true);
      }
      paths.add(path);
      bytes += (long) path.length() * CHAR_BYTES_MAX;
    }
    return new OpResult.Paths(paths, false);
  }

  /** Number of ephemeral znodes of a session. */
  public int count(long owner) {
    return owned(owner).size();
  }

  /** Number of ephemeral znodes of all sessions. */
  public long total() {
    return total;
  }

  /** Number of sessions that own ephemeral znodes. */
  public int owners() {
    return pathsByOwner.size();
  }
}
