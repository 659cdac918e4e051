package io.quorate.server.replication;

import java.util.List;

/**
 * Everything that a replica asks for. The driver executes the effects of a step in this order.
 *
 * <p>{@link Storage} effects go to the log thread, first in, first out over all steps; each
 * completes with the {@link Input} it names, in the same order, and only after its result is
 * durable. Consecutive appends may share one fsync. Any storage error ends the process: there is no
 * input for failure.
 */
public sealed interface Effect {

  /** Hand to the peer's link: first in, first out, lost with the link, never blocks. */
  record Send(int peer, Message message) implements Effect {}

  /**
   * Keep links with these servers, and with no others. A server may occur with several addresses.
   */
  record Connect(List<EnsembleMember> peers) implements Effect {}

  /** Work for the log thread. */
  sealed interface Storage extends Effect {}

  /**
   * Write and sync to both superblock slots in turn; completes with {@link Input.HardStateSaved}.
   */
  record SaveHardState(HardState hardState) implements Storage {}

  /**
   * Append and sync; completes with {@link Input.Appended} naming the last zxid. Entries follow
   * what was appended before.
   */
  record Append(List<LogEntry> entries) implements Storage {}

  /**
   * Cut every entry above {@code afterZxid} and sync the cut; completes with {@link
   * Input.Truncated}.
   */
  record Truncate(long afterZxid, long afterHash) implements Storage {}

  /**
   * Put these in the place of damaged entries with the same zxid and hash, and sync; those that the
   * log does not have any more do not matter. Completes with {@link Input.Repaired}.
   */
  record Repair(List<LogEntry> entries) implements Storage {}

  /**
   * Read entries after {@code afterZxid} (exclusive), at least one, about {@code maxBytes};
   * completes with {@link Input.LogRead}.
   */
  record ReadLog(long afterZxid, int maxBytes) implements Storage {}

  /**
   * Read a piece of the stored snapshot file of that zxid; completes with {@link
   * Input.SnapshotChunkRead}.
   */
  record ReadSnapshotChunk(long snapshotZxid, long offset, int maxBytes) implements Storage {}

  /**
   * Begin a staged history beside the present one, and drop an earlier unfinished one. No
   * completion. The number of the stage is in the completions that follow.
   */
  record StageBegin(long stage) implements Storage {}

  /**
   * Add a piece of the snapshot file to the staged history; completes with {@link
   * Input.StageStored}. Pieces come in order.
   */
  record StageChunk(long stage, long offset, byte[] bytes) implements Storage {}

  /**
   * Verify the whole staged snapshot and open a log after it; completes with {@link
   * Input.StageSealed} (which says so if the snapshot does not verify).
   */
  record StageSeal(long stage) implements Storage {}

  /** Append to the staged log; no completion of its own (the switch covers it). */
  record StageAppend(long stage, List<LogEntry> entries) implements Storage {}

  /** Forget the staged history, if there is one. No completion. */
  record StageDrop() implements Storage {}

  /**
   * Sync the staged history and make it the history by one superblock write; completes with {@link
   * Input.HistorySwitched}.
   *
   * @param keepsLog whether the present log stays, and only the staged snapshot is added to it
   */
  record StageSwitch(boolean keepsLog) implements Storage {}

  /**
   * Drop snapshots beyond retention and log segments that no retained verified snapshot needs;
   * completes with {@link Input.LogPurged}.
   *
   * @param pinned zxids of snapshots to keep besides, with the log after them
   */
  record Retain(List<Long> pinned) implements Storage {}

  /**
   * Ask the disk how much can still be written; completes with {@link Input.SpaceMeasured}. The
   * driver's own.
   */
  record MeasureSpace() implements Storage {}

  /**
   * Apply these committed entries, in order. Each entry is delivered once per start. It need not be
   * durable here yet.
   */
  record Deliver(List<LogEntry> entries) implements Effect {}

  /**
   * The history was replaced: load the state from this snapshot. Deliveries continue after it. Also
   * the first effect of a start from a snapshot.
   */
  record LoadSnapshot(SnapshotMeta meta) implements Effect {}

  /**
   * Role, leader, phase or epoch changed; {@link ReplicaStatus} says to what. Proposals and
   * confirmations not yet settled must be issued anew.
   *
   * @param cause one line for operators
   */
  record RoleChanged(ReplicaStatus status, String cause) implements Effect {}

  /** At the leader: these sessions were heard of; restart their leases. */
  record Touched(List<Long> sessionIds) implements Effect {}

  /**
   * Answer to {@link Input.Confirm}: the leader recorded the touches, and afterwards a quorum
   * round, begun later, showed that it still leads.
   */
  record Confirmed(long token, Confirmation confirmation) implements Effect {}

  /**
   * A message about the state, for the comparison of states: a question of the leader, or an answer
   * to this leader.
   */
  record DigestMessage(int from, Message message) implements Effect {}

  /**
   * At the leader: the plan for the synchronization of a peer. For operators and tests.
   *
   * @param resumedAt offset at which a snapshot continues; 0 if none does
   */
  record Synced(int peer, SyncPlan plan, long resumedAt) implements Effect {}

  /**
   * A message for the log of the process.
   *
   * @param urgent whether an operator should act
   */
  record Notice(String text, boolean urgent) implements Effect {}

  /**
   * Stop the process, because it could lose data or can never serve. The reason is for operators.
   */
  record Halt(String reason) implements Effect {}

  /** Stop the process, because this server was removed from the ensemble. */
  record Removed(String reason) implements Effect {}
}
