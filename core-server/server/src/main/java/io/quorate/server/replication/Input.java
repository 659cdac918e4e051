package io.quorate.server.replication;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Everything that can happen to a replica. Each is one call of {@code Replica.step}. */
public sealed interface Input {

  /** The first input: what storage has. */
  record Start(Recovered recovered) implements Input {}

  /** Time passed; every 10 ms or so. */
  record Tick() implements Input {}

  /**
   * The peer port accepts calls, and no caller waits in its handshake. A server without a history
   * needs this with each tick in which it is true.
   */
  record Listened() implements Input {}

  /** The link with a peer is up: both directions, authenticated. Messages sent before are lost. */
  record PeerUp(int peer) implements Input {}

  /**
   * The link with a peer is gone, in both directions; whatever was under way in it is lost.
   *
   * @param reason for operators
   */
  record PeerDown(int peer, String reason) implements Input {}

  /** A message arrived: in order of sending within one connection of the link. */
  record Receive(int from, Message message) implements Input {}

  /**
   * Append these commands as one entry (at the leader) or forward them to it. Only legal while
   * {@link ReplicaStatus#serving()}. Lost without a word if the leader changes: the driver proposes
   * again after a {@link Effect.RoleChanged} that serves; commands are idempotent.
   *
   * @param count number of the commands
   * @param commands payload of the entry
   * @param endedSessions the sessions that these commands end, because they have timed out
   */
  record Propose(int count, byte[] commands, List<Long> endedSessions) implements Input {}

  /**
   * Asks the leader to confirm its leadership by a later quorum round. Only legal while serving.
   * The request can be lost, like a proposal.
   *
   * @param sessionIds the sessions that a ping renews
   */
  record Confirm(long token, ConfirmKind kind, List<Long> sessionIds) implements Input {}

  /**
   * This server is about to stop. A leader commits its entries and steps down. The server still
   * votes and follows, but does not stand for election again.
   */
  record HandOver() implements Input {}

  /**
   * The members that an operator wants. The leader takes the next step towards them if it can, so
   * the driver repeats this input. Other roles ignore it.
   *
   * @param wanted with the zxid of the request; the incarnations do not matter
   * @param appliedZxid of the state in which {@code wanted} is the newest request
   */
  record Reconfigure(Membership wanted, long appliedZxid) implements Input {}

  record HardStateSaved() implements Input {}

  record Appended(long lastZxid) implements Input {}

  record Truncated() implements Input {}

  record Repaired() implements Input {}

  /**
   * Entries read, in order, the first one following the asked position; empty if that position is
   * no longer (or not yet) in the log.
   */
  record LogRead(List<LogEntry> entries) implements Input {}

  /**
   * A piece of a snapshot file; {@code bytes} null if that snapshot is gone.
   *
   * @param checksum of the whole file
   */
  record SnapshotChunkRead(long offset, byte @Nullable [] bytes, long totalLength, int checksum)
      implements Input {}

  record StageStored(long stage, long endOffset) implements Input {}

  /**
   * The staged snapshot as verified; null if it does not verify (the reason is in the log of the
   * process).
   */
  record StageSealed(long stage, @Nullable SnapshotMeta meta) implements Input {}

  /** The staged history is the history now. */
  record HistorySwitched(Recovered recovered) implements Input {}

  /** The driver has written and verified a snapshot of its own. */
  record SnapshotTaken(SnapshotMeta meta) implements Input {}

  /** Room of this server's disk, whether it is news or not. */
  record DiskMeasured(DiskSpace space) implements Input {}

  /** Whether so many delivered entries wait to be applied that further ones must stay on disk. */
  record Backlog(boolean full) implements Input {}

  /** What {@link Effect.MeasureSpace} found; for the driver, which judges it. */
  record SpaceMeasured(long usableBytes) implements Input {}

  /** The log now begins after this position. */
  record LogPurged(long baseZxid) implements Input {}
}
