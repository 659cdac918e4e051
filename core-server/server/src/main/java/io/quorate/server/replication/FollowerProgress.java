package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.PeerStatus.Sync;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of one follower or observer: how much of the log it has, and what is on its
 * way.
 */
final class FollowerProgress {
  private static final SyncPlan NO_PLAN = new SyncPlan(SyncPlan.Kind.NOTHING, Zxid.NONE, 0);

  /** A follower whose acknowledgement takes longer is told of commits in any case. */
  private static final long OWN_COMMIT_NANOS_MAX = 10_000_000L;

  /** Entries that were sent in one message and are not acknowledged. */
  private record Flight(long lastZxid, int bytes, long sentNanos) {}

  final int peer;

  /**
   * NONE without a link, ASKED until the peer reports its position, then SNAPSHOT if it needs one,
   * then STREAM. Only the {@code become} methods change it. Entries are sent only in STREAM.
   */
  Sync mode = Sync.NONE;

  /** When the leader heard of the peer last; the begin of its leadership if it never did. */
  long heardNanos;

  /** The newest round that the peer has answered. It never falls while the link is up. */
  long round;

  /**
   * Identifies the position that the peer reported last. Valid in SNAPSHOT and STREAM. An
   * acknowledgement with another id never advances {@link #matchedZxid}.
   */
  long syncId;

  /** The incarnation of the server that told the position; 0 if none did on this link. */
  long incarnation;

  /**
   * The peer's disk has this leader's log up to here. The leader commits by this value.
   *
   * <p>Invariant: {@code matchedZxid <= sentZxid}. It never falls within one synchronization, and
   * is {@link Zxid#NONE} in the modes NONE and SNAPSHOT.
   */
  long matchedZxid = Zxid.NONE;

  /**
   * The last entry that was sent. The stream continues after it.
   *
   * <p>Invariant: in STREAM, this zxid and {@link #sentHash} are a position in the leader's
   * history.
   */
  long sentZxid = Zxid.NONE;

  long sentHash;

  /** The newest commit that the peer was told. */
  long toldCommitZxid = Zxid.NONE;

  /** The peer commits by itself up to here, when its own disk has the entries. */
  long ownCommitZxid = Zxid.NONE;

  /**
   * The zxid of the newest {@link Message.LeaderAck} that has named the peer as a voter that
   * counts. It never falls, not even when the link is lost.
   */
  long countedForZxid = Zxid.NONE;

  /**
   * The value of {@link #countedForZxid} when the peer told its position. Up to there, the peer may
   * have committed entries that it can no longer report, for example after damage to its disk.
   *
   * <p>Invariant: {@code countedBeforeSyncZxid <= countedForZxid}.
   */
  long countedBeforeSyncZxid = Zxid.NONE;

  /** Whether storage reads the log or the snapshot for this peer. False in NONE and ASKED. */
  boolean reading;

  SyncPlan plan = NO_PLAN;

  /** The offset in the snapshot file at which the next piece begins. */
  long chunkSentOffset;

  /** Invariant: the sum of the bytes of all {@link #flights}. */
  long flightBytes;

  /** Invariant: their zxids rise, and the last one is {@link #sentZxid}. */
  private final Deque<Flight> flights = new ArrayDeque<>();

  /** When the newest acknowledged entries were sent, and how long their acknowledgement took. */
  private long syncedSentNanos = Long.MIN_VALUE;

  private long syncNanos;

  /** Null until the first piece was read. */
  private @Nullable SnapshotFile snapshotFile;

  /** The peer has stored the file up to here. It never falls within one synchronization. */
  private long chunkStoredOffset;

  private long chunkProgressNanos;

  /**
   * The {@link #matchedZxid} when the link was lost, until the peer reports a position. It only
   * detects lost data, and never counts for a commit.
   */
  long acknowledgedZxid = Zxid.NONE;

  /** The incarnation that acknowledged {@link #acknowledgedZxid}. */
  private long acknowledgedBy;

  /** The peer has lost data. It does not count until an entry of the log says so. */
  boolean lostData;

  FollowerProgress(int peer, long nowNanos) {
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
    ownCommitZxid = Zxid.NONE;
    syncNanos = 0;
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

  void sent(LogEntry last, int bytes, long nowNanos) {
    sentZxid = last.zxid();
    sentHash = last.chainHash();
    flights.add(new Flight(last.zxid(), bytes, nowNanos));
    flightBytes += bytes;
  }

  /** An ack of this synchronization; false if it claims what was never sent. */
  boolean acknowledged(long durableZxid, long receivedZxid, long nowNanos) {
    if (durableZxid > sentZxid || receivedZxid > sentZxid) {
      return false;
    }
    matchedZxid = Math.max(matchedZxid, durableZxid);
    // Nothing of a staged history is durable before all of it is, so there receiving counts.
    long arrivedZxid = durableZxid == Zxid.NONE ? receivedZxid : durableZxid;
    while (!flights.isEmpty() && flights.element().lastZxid() <= arrivedZxid) {
      Flight arrived = flights.remove();
      flightBytes -= arrived.bytes();
      syncedSentNanos = arrived.sentNanos();
      syncNanos = nowNanos - arrived.sentNanos();
    }
    return true;
  }

  /** The newest commit that the peer knows, or will know in a moment. */
  long knownCommitZxid(long nowNanos) {
    return waitedNanos(nowNanos) < OWN_COMMIT_NANOS_MAX
        ? Math.max(toldCommitZxid, ownCommitZxid)
        : toldCommitZxid;
  }

  /** Whether the peer answers, and no acknowledgement has lately taken this long. */
  boolean isFasterThan(long nanos, long nowNanos) {
    return (mode == Sync.STREAM || mode == Sync.SNAPSHOT)
        && nowNanos - heardNanos < nanos
        && Math.max(syncNanos, waitedNanos(nowNanos)) < nanos;
  }

  /** Whether the peer has acknowledged entries that were sent at this time or later. */
  boolean hasSyncedSince(long nanos) {
    return syncedSentNanos >= nanos;
  }

  /** Whether the peer has stored all that it was sent, and waits for the leader's disk. */
  boolean waitsOnlyForRead() {
    return reading
        && (mode == Sync.SNAPSHOT ? chunkStoredOffset >= chunkSentOffset : flights.isEmpty());
  }

  private long waitedNanos(long nowNanos) {
    return flights.isEmpty() ? 0 : nowNanos - flights.element().sentNanos();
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
