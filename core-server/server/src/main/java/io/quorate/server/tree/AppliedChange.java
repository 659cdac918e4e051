package io.quorate.server.tree;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of a znode. The state machine returns a list of them for each command. Watches, the
 * console and the audit log all learn about changes from this list.
 *
 * @param type the event for watches; null for a new access control list or expiry, which has none
 * @param path of the changed znode
 * @param zxid of the entry
 * @param acl the znode's access control list at that time. Clients that may not READ the znode do
 *     not see the change
 * @param op the client's operation that changed or created this znode; null for a change of the
 *     children, and for a znode that the servers create or delete
 * @param oldData a view of the data that the operation replaced or deleted, empty for a create.
 *     Null if there is no such operation, or if the data exceeds a limit
 */
public record AppliedChange(
    WatchEvent.@Nullable Type type,
    String path,
    long zxid,
    List<Acl> acl,
    @Nullable WriteOp op,
    @Nullable ByteBuffer oldData) {
  /** Longer data is left out. */
  public static final int DATA_BYTES_MAX = 32 << 10;

  /** Creates a change without an operation. */
  public AppliedChange(WatchEvent.Type type, String path, long zxid, List<Acl> acl) {
    this(type, path, zxid, acl, null, null);
  }

  /** Whether the operation has created this znode as a missing parent of its own znode. */
  public boolean createsParent() {
    return op instanceof WriteOp.Create && path.length() < op.path().length();
  }

  /** Returns the changes that have an event for watches. */
  public static List<AppliedChange> withEvents(List<AppliedChange> changes) {
    for (AppliedChange change : changes) {
      if (change.type == null) {
        return changes.stream().filter(each -> each.type != null).toList();
      }
    }
    return changes;
  }
}
