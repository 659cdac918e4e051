package io.quorate.recipes.group;

import io.quorate.client.QuorateException;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Zxid;

/**
 * The path has another owner. This can be another process, another object of this process, or a
 * dead process whose session has not expired yet. The recipe waits until the other znode is gone.
 */
public final class ZnodeTakenException extends QuorateException {
  private final String path;
  private final long ownerSession;

  ZnodeTakenException(String message, String path, long ownerSession) {
    super(message);
    this.path = path;
    this.ownerSession = ownerSession;
  }

  /** {@return the path of the other znode} */
  public String path() {
    return path;
  }

  /** {@return the session that owns the other znode; 0 if that is persistent} */
  public long ownerSession() {
    return ownerSession;
  }

  /** Describes the owner of the znode that occupies {@code path}. */
  static ZnodeTakenException of(String path, ZnodeStat stat) {
    long owner = stat.ephemeralOwner();
    String who =
        owner == 0
            ? "%s is a persistent znode, which does not end with a session"
            : "%s belongs to session " + Zxid.format(owner);
    return new ZnodeTakenException(
        (who + ", since %s").formatted(path, Zxid.format(stat.czxid())), path, owner);
  }
}
