package io.quorate.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change that a watch reports.
 *
 * <p>An event usually carries the new state, so that the listener needs no read. This is the state
 * after the whole transaction. Always be prepared to read instead: the server leaves out more than
 * about 16 KiB or 256 names, and sends no state with the events that it repeats after a reconnect.
 *
 * @param type what happened to the znode
 * @param path the path of the znode that changed
 * @param zxid the zxid of the change; 0 for {@link Type#RESYNC}
 * @param znode the data and the stat at this zxid; null after a deletion, or if they were left out
 * @param names for a persistent watch of one znode: all its children after {@link
 *     Type#CHILDREN_CHANGED}, or all its remaining siblings after {@link Type#DELETED}, at this
 *     zxid and in name order. Null for other events, or if they were left out
 */
public record ZnodeEvent(
    Type type, String path, long zxid, @Nullable Znode znode, @Nullable List<String> names) {
  /**
   * Creates an event that carries no state.
   *
   * @param type what happened to the znode
   * @param path the path of the znode that changed
   * @param zxid the zxid of the change; 0 for {@link Type#RESYNC}
   */
  public ZnodeEvent(Type type, String path, long zxid) {
    this(type, path, zxid, null, null);
  }

  /** What happened to the znode. */
  public enum Type {
    /** The znode was created. */
    CREATED,
    /** The znode was deleted. */
    DELETED,
    /** The data of the znode was replaced. */
    DATA_CHANGED,
    /** A direct child was created or deleted. */
    CHILDREN_CHANGED,
    /**
     * Events may have been missed, so read the znode again. A persistent watch continues after this
     * event. A one-shot watch is over, as after any other event.
     *
     * <p>This happens after the loss of a session, and when a server or the client had to drop
     * events after a reconnect. One-shot watches also report it if no server will hold them.
     */
    RESYNC
  }
}
