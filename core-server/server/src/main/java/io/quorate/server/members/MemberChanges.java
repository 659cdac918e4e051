package io.quorate.server.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.access.Access;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.Membership;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the writes of clients to the {@link MembersZnode}, and turns them into operations for the
 * log. A write of a new list is a change of the members.
 */
public final class MemberChanges {
  /** The expected version that marks a write of ZooKeeper's protocol as a change of the members. */
  public static final int RECONFIG = Integer.MIN_VALUE;

  private static final int NO_SUCH_VERSION = -2;

  private final ServerConfig config;
  private final ServerState server;
  private final AppliedState applied;
  private final MembersZnode membersZnode;

  public MemberChanges(ServerConfig config, ServerState server, MembersZnode membersZnode) {
    this.config = config;
    this.server = server;
    applied = server.applied();
    this.membersZnode = membersZnode;
  }

  /** Returns the index of the operation that sets the data of the znode; -1 if there is none. */
  public static int indexOfChange(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      for (int i = 0; i < multi.ops().size(); i++) {
        if (indexOfChange(multi.ops().get(i)) == 0) {
          return i;
        }
      }
    }
    return op instanceof WriteOp.SetData && op.path().equals(ServerList.PATH) ? 0 : -1;
  }

  /**
   * Returns whether a native client on this machine may make a change without an admin's rights.
   */
  public boolean isTrusted(boolean speaksZooKeeper, List<Identity> identities, WriteOp op) {
    return !speaksZooKeeper && config.auth().trustsLocally(identities) && listIn(op) != null;
  }

  private boolean isWritableBy(List<Identity> identities) {
    OpResult found = applied.machine().read(new ReadOp.GetAcl(ServerList.PATH));
    return Access.allows(((OpResult.AclRead) found).acl(), Acl.WRITE, identities);
  }

  private static @Nullable ServerList listIn(WriteOp op) {
    byte[] data = op instanceof WriteOp.SetData ? op.data() : null;
    return data == null ? null : MembersZnode.parse(new String(data, UTF_8));
  }

  /**
   * Checks a write that changes the znode, and returns the operation for the log. That operation
   * fails if another change comes first.
   *
   * @throws Refusal if a change of the members is invalid, or is part of a multi
   */
  public WriteOp checked(boolean speaksZooKeeper, List<Identity> identities, WriteOp op) {
    if (!isWritableBy(identities)) {
      return failing(op);
    }
    boolean isReconfig = op instanceof WriteOp.SetData set && set.expectedVersion() == RECONFIG;
    if (speaksZooKeeper && !isReconfig) {
      return keepingTheList(op, membersZnode.shownTo(true).stat().version());
    }
    boolean enabled = !speaksZooKeeper || config.zooKeeper().allowsReconfig();
    ServerList list = enabled ? listIn(op) : null;
    if (list == null || (!config.authenticatesPeers() && !list.isLocal())) {
      throw new Refusal(ErrorCode.BAD_ARGUMENTS, 0, 0);
    }
    long version = membersZnode.list().version();
    Refusal.unless(list.version() == version, ErrorCode.BAD_VERSION, list.version(), version);
    requireQuorum(MembersZnode.membershipOf(list.peers()));
    return new WriteOp.SetData(
        ServerList.PATH, membersZnode.dataOf(list), membersZnode.znode().stat().version());
  }

  /**
   * Returns a write that stores the data of a ZooKeeper client behind the list. It fails if another
   * write comes first, because it would bring the old list back.
   */
  private WriteOp keepingTheList(WriteOp op, int shownVersion) {
    List<WriteOp> ops = new ArrayList<>(op.ops());
    int[] changes =
        IntStream.range(0, ops.size()).filter(i -> indexOfChange(ops.get(i)) == 0).toArray();
    int version = membersZnode.znode().stat().version();
    for (int i = 0; i < changes.length; i++, version++) {
      WriteOp.SetData set = (WriteOp.SetData) ops.get(changes[i]);
      boolean matches =
          set.expectedVersion() == WriteOp.ANY_VERSION
              || set.expectedVersion() == (i == 0 ? shownVersion : version);
      // Only the last data of a multi stays, so the list is not repeated in the others.
      byte[] data = i == changes.length - 1 ? membersZnode.behindTheList(set.data()) : null;
      ops.set(
          changes[i], new WriteOp.SetData(set.path(), data, matches ? version : NO_SUCH_VERSION));
    }
    return op instanceof WriteOp.Multi ? new WriteOp.Multi(ops) : ops.get(0);
  }

  /**
   * Returns a write that always fails, even if the permission is granted meanwhile. It takes the
   * normal path, so it is answered and audited like any other denied write.
   */
  private static WriteOp failing(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      return new WriteOp.Multi(multi.ops().stream().map(MemberChanges::failing).toList());
    }
    return indexOfChange(op) < 0 ? op : new WriteOp.SetData(op.path(), op.data(), NO_SUCH_VERSION);
  }

  /** Refuses a change that the leader could not complete. Learners may still be started later. */
  private void requireQuorum(Membership wanted) {
    long up =
        wanted.voterCount()
            - server.status().more().peers().stream()
                .filter(peer -> peer.voter() && !peer.linkUp() && wanted.isVoter(peer.id()))
                .count();
    Refusal.unless(up >= wanted.majority(), ErrorCode.NEW_CONFIG_NO_QUORUM, wanted.majority(), up);
  }
}
