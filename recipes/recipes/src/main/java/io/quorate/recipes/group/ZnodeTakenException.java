package io.quorate.recipes.group;

import io.quorate.client.QuorateException;

/**
 * The path has another owner. This can be another process, another object of this process, or a
 * dead process whose session has not expired yet. The recipe waits until the other znode is gone.
 */
public final class ZnodeTakenException extends QuorateException {
  private final String path;
  private final long ownerSession;

  /**
   * Creates the exception.
   *
   * @param message the description of the failure
   * @param path the path of the other znode
   * @param ownerSession its session; 0 if it is persistent
   */
  public ZnodeTakenException(String message, String path, long ownerSession) {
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
}
