package io.quorate.recipes;

/**
 * How a grant was lost.
 *
 * @param path see {@link Grant#path}
 * @param cause the kind of loss
 * @param fencingToken see {@link Grant#fencingToken}
 * @param reason a description for logs
 */
public record GrantLoss(String path, Cause cause, long fencingToken, String reason) {

  /** Why a grant was lost. */
  public enum Cause {
    /** The session has ended, or this client cannot be sure that it still exists. */
    SESSION_LOST,
    /** Another client deleted the znode of the grant. */
    ZNODE_DELETED,
    /** The maximum time has passed. The ensemble is about to give the grant to another client. */
    HOLD_EXPIRED
  }
}
