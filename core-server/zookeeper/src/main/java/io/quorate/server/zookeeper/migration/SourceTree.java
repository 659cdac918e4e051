package io.quorate.server.zookeeper.migration;

import io.quorate.data.Acl;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.SystemPaths;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The znodes and sessions of ZooKeeper while the transactions of the log are applied to them.
 *
 * <p>ZooKeeper writes a snapshot while the tree changes. So the snapshot can contain changes of
 * later transactions. To apply them again is harmless: a transaction replaces existing values,
 * ignores missing znodes and never decreases a counter.
 */
final class SourceTree {
  private final Map<String, SourceZnode> znodes = new HashMap<>();
  private final Map<Long, Set<String>> ephemerals = new HashMap<>();
  private final SortedMap<Long, Integer> sessions = new TreeMap<>();

  /** Returns the tree of a new ensemble. */
  static SourceTree initial() {
    SourceTree tree = new SourceTree();
    List.of(ZnodePath.ROOT, SystemPaths.ROOT, SystemPaths.QUOTAS).forEach(tree::builtIn);
    return tree;
  }

  @Nullable SourceZnode get(String path) {
    return znodes.get(path);
  }

  /** Returns a built-in znode, and creates it if it is missing. */
  SourceZnode builtIn(String path) {
    SourceZnode found = znodes.get(path);
    if (found == null) {
      found = new SourceZnode();
      found.data = new byte[0];
      found.acl = Acl.OPEN;
      put(path, found);
    }
    return found;
  }

  /** Returns all znodes, by path. */
  Map<String, SourceZnode> znodes() {
    return znodes;
  }

  /** Returns the timeout of each open session in milliseconds, by id. */
  SortedMap<Long, Integer> sessions() {
    return sessions;
  }

  /** Returns the paths of all ephemeral znodes, by session. */
  Map<Long, Set<String>> ephemerals() {
    return ephemerals;
  }

  /**
   * Adds a znode, or replaces it and keeps the children. Returns false if the parent is missing.
   */
  boolean put(String path, SourceZnode znode) {
    if (!path.equals(ZnodePath.ROOT)) {
      SourceZnode parent = znodes.get(ZnodePath.parent(path));
      if (parent == null) {
        return false;
      }
      parent.children.add(ZnodePath.name(path));
    }
    SourceZnode before = znodes.put(path, znode);
    if (before != null) {
      disown(path, before);
      znode.children.addAll(before.children);
    }
    if (znode.session() != 0) {
      ephemerals.computeIfAbsent(znode.session(), session -> new HashSet<>()).add(path);
    }
    return true;
  }

  /**
   * Applies a creation.
   *
   * @param creationsOfParent the new cversion of the parent; -1 if an old log does not contain it
   */
  void create(String path, SourceZnode created, int creationsOfParent) {
    SourceZnode before = znodes.get(path);
    if (before != null) {
      created.creations = before.creations;
      created.pzxid = Math.max(created.pzxid, before.pzxid);
    }
    if (put(path, created)) {
      SourceZnode parent = znodes.get(ZnodePath.parent(path));
      if (parent != null) {
        int creations = creationsOfParent == -1 ? parent.creations + 1 : creationsOfParent;
        if (creations - parent.creations > 0) { // also beyond 2^31 - 1
          parent.creations = creations;
        }
        parent.childChanged(created.czxid);
      }
    }
  }

  void delete(String path, long zxid) {
    SourceZnode parent = znodes.get(ZnodePath.parent(path));
    if (parent != null) {
      parent.children.remove(ZnodePath.name(path));
      parent.childChanged(zxid);
    }
    SourceZnode gone = znodes.remove(path);
    if (gone != null) {
      disown(path, gone);
    }
  }

  private void disown(String path, SourceZnode znode) {
    Set<String> owned = ephemerals.get(znode.session());
    if (owned != null) {
      owned.remove(path);
      if (owned.isEmpty()) {
        ephemerals.remove(znode.session());
      }
    }
  }

  void openSession(long session, int timeoutMillis) {
    sessions.put(session, timeoutMillis);
  }

  /** Ends a session, and returns the number of ephemeral znodes that it deletes. */
  int endSession(long session, long zxid) {
    sessions.remove(session);
    List<String> owned = List.copyOf(ephemerals.getOrDefault(session, Set.of()));
    for (String path : owned) {
      delete(path, zxid);
    }
    return owned.size();
  }
}
