package io.quorate.server.replication;

import static io.quorate.server.replication.EnsembleMember.NOBODY;

import io.quorate.data.internal.Zxid;

/**
 * Repairs the log with the snapshot of a peer that no longer has the damaged entries.
 *
 * <p>A leader sends its snapshot by itself. But there may be no leader, because only damaged
 * servers have the newest entries. Such a server fetches a snapshot piece by piece, and stores it
 * beside its log. The snapshot must end at an entry of this log, with the same hash. The log keeps
 * all later entries, so the server votes as before.
 */
final class SnapshotRepair {
  private static final long STALL_NANOS = 10_000_000_000L;

  private final NodeState node;

  /** The peer whose snapshot is being staged. */
  private int source = NOBODY;

  private long askedOffset;
  private long askedNanos;

  SnapshotRepair(NodeState node) {
    this.node = node;
  }

  /** Asks a peer for the first piece, unless a transfer is under way or a leader can help. */
  void ask(int peer) {
    if (source == NOBODY && isNeeded()) {
      node.send(peer, new Message.SnapshotWanted(node.log.holes().firstKey(), 0));
    }
  }

  private boolean isNeeded() {
    return node.role() instanceof Looking && !node.log.isWhole();
  }

  private boolean repairs(long zxid, long hash) {
    return isNeeded()
        && zxid >= Math.max(node.log.holes().firstKey(), node.log.deliveredZxid())
        && node.log.ids().contains(zxid, hash);
  }

  /** Sends a piece of the newest snapshot if that covers the damaged entry. */
  void onWanted(int from, Message.SnapshotWanted wanted) {
    SnapshotMeta snapshot = node.log.snapshot();
    if (snapshot == null || snapshot.zxid() < wanted.damagedZxid()) {
      return;
    }
    node.readChunk(
        snapshot.zxid(),
        wanted.offset(),
        read -> {
          byte[] bytes = read.bytes();
          if (bytes != null) {
            SnapshotFile file =
                new SnapshotFile(snapshot.zxid(), read.totalLength(), read.checksum());
            node.send(
                from, new Message.SnapshotFound(file, snapshot.chainHash(), read.offset(), bytes));
          }
        });
  }

  void onFound(int from, Message.SnapshotFound piece) {
    long zxid = piece.file().zxid();
    boolean isFirst = source == NOBODY && piece.offset() == 0;
    if (isFirst && node.atRest() && repairs(zxid, piece.chainHash())) {
      source = from;
      askedOffset = 0;
      askedNanos = node.now();
      node.staging.begin(new SyncPlan(SyncPlan.Kind.SNAP, zxid, piece.chainHash()));
    }
    if (from == source
        && piece.offset() == askedOffset
        && !node.staging.take(piece.file(), piece.offset(), piece.bytes())) {
      giveUp();
    }
  }

  void onPeerDown(int peer) {
    if (peer == source) {
      giveUp();
    }
  }

  /** Asks for the next piece when the last one is stored, and adopts the verified snapshot. */
  void pump() {
    if (source == NOBODY) {
      return;
    }
    Staging staging = node.staging;
    long storedOffset = staging.storedOffset();
    if (!staging.isUnderWay() || !repairs(staging.lastZxid(), staging.lastHash())) {
      giveUp();
    } else if (staging.isSealed()) {
      node.remark(
          "Repairing damaged log entries with the snapshot %s from server %d"
              .formatted(Zxid.format(staging.lastZxid()), source));
      source = NOBODY;
      staging.joinHistory();
    } else if (storedOffset > askedOffset && storedOffset < staging.length()) {
      askedOffset = storedOffset;
      askedNanos = node.now();
      node.send(source, new Message.SnapshotWanted(node.log.holes().firstKey(), storedOffset));
    } else if (staging.offset() == askedOffset && node.now() - askedNanos >= STALL_NANOS) {
      giveUp();
    }
  }

  private void giveUp() {
    source = NOBODY;
    node.staging.drop();
  }
}
