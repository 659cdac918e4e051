package io.quorate.client;

/**
 * A change that a watch reports.
 *
 * @param type what happened to the znode
 * @param path the path of the znode that changed
 * @param zxid the zxid of the change; 0 for {@link Type#RESYNC}
 */
public record ZnodeEvent(Type type, String path, long zxid) {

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
