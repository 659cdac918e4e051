package io.quorate.server.request;

import io.quorate.data.Acl;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Copies the parent's access control list into a create before it goes to the log. This is needed
 * while version 1 of the state machine is in force, whose log cannot express inheritance.
 *
 * <p>The list comes from this server's state and the earlier writes of the same connection. A
 * concurrent change by another client can be missed.
 */
final class EarlyInheritance {
  /** Missing ancestors that are looked at. Each costs a walk from the root. */
  private static final int ANCESTORS_MAX = 16;

  private final StateMachine state;

  /** The lists that earlier operations are about to store, by path. */
  private final Map<String, List<Acl>> coming = new HashMap<>();

  private EarlyInheritance(StateMachine state) {
    this.state = state;
  }

  /** Returns the operation for the log; null if the copies make it too large. */
  static @Nullable WriteOp resolve(StateMachine state, ClientState connection, WriteOp write) {
    if (state.version() >= StateMachine.SECOND_VERSION
        || write.ops().stream().noneMatch(EarlyInheritance::inherits)) {
      return write;
    }
    EarlyInheritance lists = new EarlyInheritance(state);
    for (PendingRequest pending : connection.proposed()) {
      if (pending.message() instanceof ClientMessage.Write earlier) {
        earlier.op().ops().forEach(lists::note);
      }
    }
    List<WriteOp> resolved = new ArrayList<>();
    long bytes = 0;
    for (WriteOp given : write.ops()) {
      WriteOp op = inherits(given) ? lists.withAcl((WriteOp.Create) given) : given;
      bytes += op.bytes();
      if (bytes > CommandCodec.BYTES_MAX) {
        return null;
      }
      lists.note(given);
      resolved.add(op);
    }
    return write instanceof WriteOp.Multi ? new WriteOp.Multi(resolved) : resolved.get(0);
  }

  private static boolean inherits(WriteOp op) {
    return op instanceof WriteOp.Create create && create.inheritsAcl();
  }

  private void note(WriteOp op) {
    if (!op.acl().isEmpty() && (op instanceof WriteOp.SetAcl || listOf(op.path()) == null)) {
      coming.put(op.path(), op.acl());
    }
  }

  private WriteOp withAcl(WriteOp.Create op) {
    List<Acl> acl = null;
    String path = op.path();
    for (int i = 0; acl == null; i++) {
      int slash = path.lastIndexOf('/');
      path = slash <= 0 || i == ANCESTORS_MAX ? ZnodePath.ROOT : path.substring(0, slash);
      acl = listOf(path);
    }
    return new WriteOp.Create(
        op.path(), op.data(), op.mode(), acl, op.ttlMillis(), op.expireAfterMillis());
  }

  private @Nullable List<Acl> listOf(String path) {
    List<Acl> acl = coming.get(path);
    return acl == null && state.read(new ReadOp.GetAcl(path)) instanceof OpResult.AclRead stored
        ? stored.acl()
        : acl;
  }
}
