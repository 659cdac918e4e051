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
 * @param isLimited whether hard quotas apply to its writes
 */
public record Requester(long sessionId, List<Identity> identities, boolean isLimited) {
  /** The ensemble itself, which has all permissions. */
  public static final Requester ENSEMBLE =
      new Requester(0, List.of(new Identity(Identity.SUPER, "ensemble")));

  /** Marks a client with the role operator, which may set every quota. */
  public static final Identity OPERATOR = new Identity("role", "operator");

  public Requester {
    identities = List.copyOf(identities);
  }

  /** Creates a client to which hard quotas apply. */
  public Requester(long sessionId, List<Identity> identities) {
    this(sessionId, identities, true);
  }

  /** Whether the client has a permission. All reads and writes ask here. */
  boolean may(int permission, List<Acl> acl) {
    return Access.allows(acl, permission, identities);
  }
}
