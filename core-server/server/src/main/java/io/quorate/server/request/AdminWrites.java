package io.quorate.server.request;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.ServerList;
import io.quorate.server.members.FinalizeRequest;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.tree.SystemPaths;
import java.util.List;

/**
 * The writes that administer the ensemble. The znodes below {@code /zookeeper} are open to everyone
 * as in ZooKeeper, and no quota limits them. A server with authentication therefore reserves them
 * for admins, whatever their access control lists say.
 */
final class AdminWrites {
  private static final String QUOTAS = SystemPaths.QUOTAS + "/";

  /** More than the text of any quota. */
  private static final int QUOTA_BYTES_MAX = 256;

  private final AuthConfig auth;

  AdminWrites(AuthConfig auth) {
    this.auth = auth;
  }

  /** Returns the index of the first operation that is reserved for others; -1 if there is none. */
  int firstForbidden(List<Identity> identities, WriteOp write) {
    List<WriteOp> ops = write.ops();
    for (int i = 0; i < ops.size(); i++) {
      WriteOp op = ops.get(i);
      if (EarlyPolicies.isCreatedBy(op)) {
        return i;
      }
      if (SystemPaths.isOfZooKeeper(op.path())
          && changes(op)
          && !setsMembers(op) // its list is read-only, unless an admin has changed that
          && (auth.isConfigured() || finalizes(op))
          && !administers(identities, op)
          && !setsQuotaAsOperator(identities, op)) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Whether a write only changes members, the version, quotas or access, and its client is in
   * charge of them.
   */
  boolean isAdministration(List<Identity> identities, WriteOp write) {
    return write.ops().stream().allMatch(op -> administers(identities, op));
  }

  private boolean administers(List<Identity> identities, WriteOp op) {
    return identities.contains(Authenticator.SUPER)
        ? SystemPaths.isOfZooKeeper(op.path()) || op instanceof WriteOp.SetAcl
        : (setsMembers(op) || finalizes(op)) && auth.trustsLocally(identities);
  }

  private static boolean setsQuotaAsOperator(List<Identity> identities, WriteOp op) {
    byte[] data = op.data();
    return identities.contains(Requester.OPERATOR)
        && op.path().startsWith(QUOTAS)
        && (data == null || data.length <= QUOTA_BYTES_MAX);
  }

  private static boolean changes(WriteOp op) {
    return (op.kind().permission() & ~Acl.READ) != 0;
  }

  /** A request for a version needs the same rights as a change of the members. */
  private static boolean finalizes(WriteOp op) {
    return op.path().equals(FinalizeRequest.PATH);
  }

  private static boolean setsMembers(WriteOp op) {
    return op instanceof WriteOp.SetData && op.path().equals(ServerList.PATH);
  }
}
