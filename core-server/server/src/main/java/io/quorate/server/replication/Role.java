package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role of this node, with the state that only this role needs. Each transition creates a new
 * object; see {@link RoleTransitions}.
 *
 * <p>Methods that a role does not override do nothing.
 */
sealed interface Role permits Unfounded, Looking, Follower, Leader, Dissolved {

  ReplicaStatus.Role name();

  /** The leader, or {@link EnsembleMember#NOBODY}. */
  default int leaderId() {
    return EnsembleMember.NOBODY;
  }

  /** The epoch led or followed; without a leader the promised one. */
  long epoch();

  /** See {@link ReplicaStatus#serving()}. */
  default boolean serving() {
    return false;
  }

  /** See {@link Replica#isBehind}. */
  default boolean isBehind() {
    return false;
  }

  /** What the leader of this node is known to have committed; 0 without one. */
  default long leaderCommitZxid() {
    return Zxid.NONE;
  }

  /** The time that an entry made now would have; 0 where none can be made. */
  default long logTimeMillis() {
    return 0;
  }

  /** What a leader does for that peer; null in every other role. */
  default @Nullable FollowerProgress progressOf(int peer) {
    return null;
  }

  /**
   * Whether this node has a live leader, so that it must not help {@code candidate} to replace it
   * (stickiness).
   */
  default boolean hearsOtherLeader(int candidate) {
    return false;
  }

  /** Room for writes in the ensemble, as far as this role knows. */
  default DiskSpace room() {
    return DiskSpace.UNKNOWN;
  }

  /** The first call, in the step that created the role. */
  default void begin() {}

  default void onTick() {}

  /** The peer greeted this node, for the first time or with news. */
  default void onHello(int peer) {}

  default void onPeerDown(int peer, String reason) {}

  /** A message of the same cluster. A role ignores those that are not meant for it. */
  default void onMessage(int from, Message message) {}

  /** The last write under way is durable, or the last damaged entry was repaired. */
  default void onReady() {}

  /** More of the log is durable. */
  default void onDurable() {}

  /** That peer does not have the entries that are damaged here. */
  default void onNotRepaired(int peer) {}

  /** See {@link Input.Propose}. */
  default void onPropose(int count, byte[] commands, List<Long> endedSessions) {}

  default void onConfirm(long token, ConfirmKind kind, List<Long> sessionIds) {}

  /** Last call of each step, for work that is done once per step. */
  default void endStep() {}
}
