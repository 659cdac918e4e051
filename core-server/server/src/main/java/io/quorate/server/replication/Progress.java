package io.quorate.server.replication;

import io.quorate.data.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.PeerStatus.Sync;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a leader knows of one peer, and what it does for it. Only methods change the mode. */
final class Progress {
  private static final SyncPlan NO_PLAN = new SyncPlan(SyncPlan.Kind.NOTHING, Zxid.NONE, 0);

  /** Entries that were sent in one message and are not acknowledged. */
  private record Flight(long lastZxid, int bytes) {}

  final int peer;
  Sync mode = Sync.NONE;

  /** When the leader heard of the peer last; the begin of its leadership if it never did. */
  long heardNanos;

  /** Newest round that the peer has answered. */
  long round;

  /** Of the position that the rest is based on. Meaningless before the peer told one. */
  long syncId;

  /** The incarnation of the server that told the position; 0 if none did on this link. */
  long incarnation;

  /** Durable at the peer, on this leader's chain; at most {@link #sentZxid}. */
  long matchedZxid = Zxid.NONE;

  /** Last entry sent; the stream continues after it. */
  long sentZxid = Zxid.NONE;

  long sentHash;

  /** Newest commit that the peer was told, or will find out by itself. */
  long toldCommitZxid = Zxid.NONE;

  /** Of the newest {@link Message.LeaderAck} that has named the peer as a voter that counts. */
  long countedForZxid = Zxid.NONE;

  /**
   * The value of {@link #countedForZxid} when the peer told its position. Up to there, the peer may
   * have committed entries that it can no longer report, for example after damage to its disk.
   */
  long countedBeforeSyncZxid = Zxid.NONE;

  /** Whether storage reads the log or the snapshot for this peer. */
  boolean reading;

  SyncPlan plan = NO_PLAN;
  long chunkSentOffset;

  /** Sent and not acknowledged. */
  long flightBytes;

  private final Deque<Flight> flights = new ArrayDeque<>();

  /** Null until the first piece was read. */
  private @Nullable SnapshotFile snapshotFile;

  private long chunkStoredOffset;
  private long chunkProgressNanos;

  /** What the peer had acknowledged when its link was lost, and in which incarnation. */
  long acknowledgedZxid = Zxid.NONE;

  private long acknowledgedBy;

  /** The peer has lost data. It does not count until an entry of the log says so. */
  boolean lostData;

  Progress(int peer, long nowNanos) {
    this.peer = peer;
    heardNanos = nowNanos;
  }

  /** The leader asks for the position. Earlier acknowledgements stay true on the same link. */
  void becomeAsked() {
    mode = Sync.ASKED;
    reading = false;
    flights.clear();
    flightBytes = 0;
  }

  /** The link is lost. The peer may come back without what it had acknowledged. */
  void becomeUnlinked() {
    becomeAsked();
    mode = Sync.NONE;
    if (matchedZxid != Zxid.NONE) {
      acknowledgedZxid = matchedZxid;
      acknowledgedBy = incarnation;
    }
    matchedZxid = Zxid.NONE;
    incarnation = 0;
    round = 0;
    plan = NO_PLAN;
  }

  /**
   * The peer told its position, and the leader has chosen a plan.
   *
   * @param matched what is durable there and on the leader's chain
   * @param staged where a snapshot continues; {@link StagedSnapshot#NONE} to begin anew
   */
  void becomeSynchronizing(
      Message.Position position,
      SyncPlan chosen,
      long matched,
      StagedSnapshot staged,
      long nowNanos) {
    becomeAsked();
    heardNanos = nowNanos;
    syncId = position.syncId();
    incarnation = position.incarnation();
    acknowledgedZxid = Zxid.NONE;
    countedBeforeSyncZxid = countedForZxid;
    plan = chosen;
    matchedZxid = matched;
    toldCommitZxid = Zxid.NONE;
    snapshotFile = staged.isNone() ? null : staged.file();
    chunkSentOffset = staged.offset();
    chunkStoredOffset = staged.offset();
    chunkProgressNanos = nowNanos;
    boolean pieces = chosen.kind() == SyncPlan.Kind.SNAP && !staged.sealed();
    mode = pieces ? Sync.SNAPSHOT : Sync.STREAM;
    sentZxid = chosen.zxid();
    sentHash = chosen.hash();
  }

  /** The peer has the whole snapshot. Entries follow. */
  void becomeStreamingAfterSnapshot() {
    Invariant.check(mode == Sync.SNAPSHOT, "snapshot sealed by server %d in mode %s", peer, mode);
    reading = false;
    mode = Sync.STREAM;
  }

  /**
   * Compares a new position with what the peer had acknowledged. While one leader is in office, the
   * log of a server becomes shorter only if the server loses data.
   *
   * @param incarnations of the server that told the position
   * @return whether it has lost data
   */
  boolean noteLoss(Message.Position position, List<Long> incarnations) {
    boolean lost = position.lastZxid() < acknowledgedZxid && incarnations.contains(acknowledgedBy);
    lostData |= lost;
    return lost;
  }

  void sent(LogEntry last, int bytes) {
    sentZxid = last.zxid();
    sentHash = last.chainHash();
    flights.add(new Flight(last.zxid(), bytes));
    flightBytes += bytes;
  }

  /** An ack of this synchronization; false if it claims what was never sent. */
  boolean acknowledged(long durableZxid, long receivedZxid) {
    if (durableZxid > sentZxid || receivedZxid > sentZxid) {
      return false;
    }
    matchedZxid = Math.max(matchedZxid, durableZxid);
    // Nothing of a staged history is durable before all of it is, so there receiving counts.
    long arrivedZxid = durableZxid == Zxid.NONE ? receivedZxid : durableZxid;
    while (!flights.isEmpty() && flights.element().lastZxid() <= arrivedZxid) {
      flightBytes -= flights.remove().bytes();
    }
    return true;
  }

  boolean chunkWanted(long inFlightBytesMax) {
    return mode == Sync.SNAPSHOT
        && !reading
        && chunkSentOffset < fileLength()
        && chunkSentOffset - chunkStoredOffset < inFlightBytesMax;
  }

  private long fileLength() {
    return snapshotFile == null ? Long.MAX_VALUE : snapshotFile.length();
  }

  /** Whether a piece of that file continues what was sent. */
  boolean isOfSnapshot(SnapshotFile file) {
    return snapshotFile == null || snapshotFile.equals(file);
  }

  void chunkSent(int bytes, SnapshotFile file) {
    snapshotFile = file;
    chunkSentOffset += bytes;
  }

  void chunkStored(long endOffset, long nowNanos) {
    if (endOffset > chunkStoredOffset) {
      chunkStoredOffset = endOffset;
      chunkProgressNanos = nowNanos;
    }
  }

  /** Whether the peer stores no more pieces. It may take any time to verify the whole file. */
  boolean chunkStalled(long nowNanos, long stallNanos) {
    return mode == Sync.SNAPSHOT
        && chunkStoredOffset < fileLength()
        && nowNanos - chunkProgressNanos >= stallNanos;
  }

  /** Whether the peer still needs the snapshot of the plan, or the log after it. */
  boolean isBehindASnapshot() {
    return plan.kind() == SyncPlan.Kind.SNAP && matchedZxid == Zxid.NONE;
  }
}
