package io.quorate.server.zookeeper;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.config.ServerList;
import io.quorate.server.members.MemberChanges;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates requests that change the tree into operations of the node. */
final class Writes {
  /**
   * Stands for an invalid write. ZooKeeper writes it to the log as an error, and so does this: no
   * znode has this path.
   */
  static final WriteOp ALWAYS_REFUSED = new WriteOp.Delete("", WriteOp.ANY_VERSION);

  private Writes() {}

  /** Returns whether ZooKeeper writes the operation to the log, even if it is invalid. */
  static boolean isWrite(OpCode code) {
    return switch (code) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, SET_ACL, MULTI -> true;
      default -> false;
    };
  }

  /** Returns null if the request is no write, or has an unknown mode. */
  static @Nullable WriteOp of(ZooKeeperRequest request) {
    if (request instanceof ZooKeeperRequest.Create create) {
      return create(create);
    }
    if (request instanceof ZooKeeperRequest.Delete delete) {
      return new WriteOp.Delete(delete.path(), delete.version());
    }
    if (request instanceof ZooKeeperRequest.SetData set) {
      // The znode has neither of these versions, and only reconfig may use the first one.
      boolean isMark =
          set.version() == MemberChanges.RECONFIG && set.path().equals(ServerList.PATH);
      return new WriteOp.SetData(set.path(), set.data(), set.version() + (isMark ? 1 : 0));
    }
    if (request instanceof ZooKeeperRequest.SetAcl set) {
      return new WriteOp.SetAcl(set.path(), set.acl(), set.version());
    }
    if (request instanceof ZooKeeperRequest.Check check) {
      return new WriteOp.CheckVersion(check.path(), check.version());
    }
    return request instanceof ZooKeeperRequest.Multi multi ? multi(multi) : null;
  }

  private static @Nullable WriteOp create(ZooKeeperRequest.Create create) {
    if (create.flags() < 0 || create.flags() > CreateMode.PERSISTENT_SEQUENTIAL_TTL.wireNumber()) {
      return null;
    }
    CreateMode mode = CreateMode.ofWireNumber(create.flags());
    if (mode.hasTtl() != (create.code() == OpCode.CREATE_TTL)) {
      return null;
    }
    return new WriteOp.Create(
        create.path(), create.data(), mode, create.acl(), create.ttlMillis(), 0);
  }

  private static @Nullable WriteOp multi(ZooKeeperRequest.Multi multi) {
    List<WriteOp> ops = new ArrayList<>();
    for (ZooKeeperRequest each : multi.ops()) {
      WriteOp op = of(each);
      if (op == null) {
        return null;
      }
      ops.add(op);
    }
    return ops.isEmpty() ? null : new WriteOp.Multi(ops);
  }
}
