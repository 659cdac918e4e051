package io.quorate.server.status;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Receives what a node does, for meters, logs and tests. Must not call the node.
 *
 * <p>The node calls the methods on its thread, some of them for every request. The methods about
 * storage are called on the log thread and on the snapshot thread.
 */
public interface NodeObserver {
  // --- replication -------------------------------------------------------------------------------

  /**
   * Role, leader, epoch or phase changed.
   *
   * @param cause why, in one line for operators
   */
  default void roleChanged(ReplicaStatus status, String cause) {}

  /** At the leader: this way was chosen to synchronize that peer. */
  default void synced(int peer, SyncPlan plan) {}

  /** So many commands were handed to the replica. */
  default void proposed(int commands) {}

  // --- state -------------------------------------------------------------------------------------

  /** A command is about to be applied to this state, which the observer may read. */
  default void commandApplying(Command command, StateMachine state) {}

  /** A command was applied at that log time, with this result; {@link #applied} follows. */
  default void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {}

  /** An entry was applied. */
  default void applied(LogEntry entry, long digest) {}

  /** A slice of the committed entries was applied, and took that long. */
  default void applyRan(long nanos) {}

  /** The state was replaced by a snapshot. */
  default void stateLoaded(long zxid, long digest) {}

  /** The state differs from that of the others; the node stops to be rebuilt. */
  default void diverged(Divergence divergence) {}

  // --- clients -----------------------------------------------------------------------------------

  /** A client has opened its session at this server, or has moved it here. */
  default void connected(Requester caller) {}

  /**
   * A request was answered.
   *
   * @param arrivedNanos when it came to this server, on the node's monotonic clock
   */
  default void answered(
      Requester caller, ClientMessage request, OpResult result, long arrivedNanos) {}

  /** So many watches of one connection fired by one entry. */
  default void fired(int watches) {}

  /** A client was told why it is not served any more, and closed. */
  default void refused(Requester caller, ErrorCode code, String reason, String remoteAddress) {}

  // --- storage -----------------------------------------------------------------------------------

  /**
   * The log thread has executed an effect other than {@link Effect.Append}.
   *
   * @param completion what the node gets for it; null if nothing
   */
  default void stored(Effect.Storage effect, @Nullable Input completion) {}

  /** The log thread has synced the entries appended since the last time. */
  default void logSynced(int entries, long bytes, long nanos) {}

  /** The snapshot thread has written and verified a snapshot. */
  default void snapshotWritten(long zxid, long bytes, long nanos) {}

  /** The snapshot thread has loaded a state. */
  default void snapshotLoaded(long nanos) {}

  // --- the node ----------------------------------------------------------------------------------

  /**
   * A turn is over, in real time.
   *
   * @param nanos from the first call of the node to the end of the turn
   */
  default void turnTaken(long nanos) {}

  /**
   * A turn is over.
   *
   * @param status as other threads see it from now on
   */
  default void turnEnded(NodeStatus status) {}

  /**
   * A message for operators.
   *
   * @param urgent whether an operator should act
   */
  default void notice(String text, boolean urgent) {}

  /** A method of this observer has thrown an exception. Called on the same thread. */
  default void missedEvent() {}
}
