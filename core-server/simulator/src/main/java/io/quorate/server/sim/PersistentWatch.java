package io.quorate.server.sim;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.List;

/** A persistent watch of a client, and the events that it has received so far. */
final class PersistentWatch {
  final long id;
  final String path;
  final WatchKind kind;

  /**
   * Whether a server has registered the watch, so that it receives events from {@link #toldZxid}
   * on.
   */
  boolean held;

  /** All events up to this zxid were delivered or are excused by a RESYNC. */
  long toldZxid;

  /** The events that the watch received at {@link #lastZxid}. */
  final List<WatchEvent> lastTold = new ArrayList<>();

  long lastZxid;

  PersistentWatch(long id, String path, WatchKind kind) {
    this.id = id;
    this.path = path;
    this.kind = kind;
  }

  /** Whether the watch matches this change, regardless of permissions. */
  boolean covers(AppliedChange change) {
    if (kind == WatchKind.PERSISTENT) {
      return change.path().equals(path);
    }
    boolean below =
        change.path().equals(path) || path.equals("/") || change.path().startsWith(path + "/");
    return below
        && Attachments.contains(path) == Attachments.contains(change.path())
        && change.type() != WatchEvent.Type.NODE_CHILDREN_CHANGED;
  }

  @Override
  public String toString() {
    return kind + " watch on " + path;
  }
}
