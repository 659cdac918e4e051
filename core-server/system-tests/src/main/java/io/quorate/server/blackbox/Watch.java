package io.quorate.server.blackbox;

import io.quorate.data.internal.WatchEvent;
import io.quorate.server.tree.AppliedChange;

/**
 * A watch of a client. It is either a persistent watch on a subtree, or a one-shot watch on the
 * data of a znode that is never deleted.
 */
record Watch(long id, String path, boolean persistent) {
  /** Whether the watch must receive this change. */
  boolean covers(AppliedChange change) {
    if (!persistent) {
      return change.path().equals(path) && change.type() == WatchEvent.Type.NODE_DATA_CHANGED;
    }
    return (change.path().equals(path) || change.path().startsWith(path + "/"))
        && change.type() != WatchEvent.Type.NODE_CHILDREN_CHANGED;
  }

  @Override
  public String toString() {
    return (persistent ? "persistent watch " : "one-shot watch ") + id + " on " + path;
  }
}
