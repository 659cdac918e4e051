package io.quorate.server.blackbox;

import io.quorate.data.WatchEvent;
import io.quorate.server.tree.ZnodeChange;

/**
 * A watch of a client: a persistent one on all below a path, or a one-shot one on the data of a
 * znode that is never deleted.
 */
record Watch(long id, String path, boolean persistent) {
  /** Whether it has to be told of that change. */
  boolean covers(ZnodeChange change) {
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
