package io.quorate.client;

import io.quorate.data.internal.WatchKind;

/** What a persistent watch covers. */
public enum WatchScope {
  /** The znode itself, and the creation and deletion of its children. */
  ZNODE(WatchKind.PERSISTENT),

  /**
   * The znode and all znodes below it. The listener gets an event for each creation, deletion and
   * change of data, but never {@link ZnodeEvent.Type#CHILDREN_CHANGED}.
   */
  RECURSIVE(WatchKind.PERSISTENT_RECURSIVE);

  private final WatchKind kind;

  WatchScope(WatchKind kind) {
    this.kind = kind;
  }

  WatchKind kind() {
    return kind;
  }
}
