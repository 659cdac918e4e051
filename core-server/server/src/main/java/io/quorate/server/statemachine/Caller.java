package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.access.Access;
import java.util.List;

/**
 * The client, or the server itself, that calls an operation.
 *
 * @param sessionId owner of the ephemeral znodes that it creates; 0 for none
 * @param identities of its connection
 */
public record Caller(long sessionId, List<Identity> identities) {
  /** The ensemble itself, which has all permissions. */
  public static final Caller ENSEMBLE =
      new Caller(0, List.of(new Identity(Identity.SUPER, "ensemble")));

  /**
   * Marks a write as exempt from hard quotas. Servers that do not enforce quotas add it, because
   * ZooKeeper does not enforce them by default.
   */
  public static final Identity UNLIMITED = new Identity("quota", "unlimited");

  /** Marks a client with the role operator, which may set every quota. */
  public static final Identity OPERATOR = new Identity("role", "operator");

  public Caller {
    identities = List.copyOf(identities);
  }

  /** Whether hard quotas apply to the caller. */
  boolean isLimited() {
    return !identities.contains(UNLIMITED);
  }

  /** Whether the caller has a permission. All reads and writes ask here. */
  boolean may(int permission, List<Acl> acl) {
    return Access.allows(acl, permission, identities);
  }
}
