package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.PeerStatus.Sync;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * Sends the log of one leader to all other servers, observers included.
 *
 * <p>The leader asks a server for its position and chooses a {@link SyncPlan}. Then the server gets
 * one stream: the pieces of a snapshot if the plan needs one, then entries. The acknowledgements of
 * the server limit how much is on its way.
 */
final class Followers {
  /** Pieces of a snapshot that were sent and that the follower has not stored. */
  private static final int CHUNKS_IN_FLIGHT_MAX = 8;

  /** A transfer without progress for so long begins with a new position. */
  private static final long SNAPSHOT_STALL_NANOS = 10_000_000_000L;

  private final NodeState node;
  private final long epoch;
  private final TreeMap<Integer, FollowerProgress> progress = new TreeMap<>();

  /** See {@link Message.Heartbeat#majorityIsFast}. */
  boolean majorityIsFast;

  Followers(NodeState node, long epoch) {
    this.node = node;
    this.epoch = epoch;
  }

  /** Begins to serve the new members, and forgets the former ones. */
  void updateMembers() {
    Membership membership = node.membership();
    progress.keySet().removeIf(peer -> membership.member(peer) == null);
    for (EnsembleMember member : membership.members()) {
      if (member.id() != node.id() && !contains(member.id())) {
        progress.put(member.id(), new FollowerProgress(member.id(), node.now()));
        ask(member.id());
      }
    }
  }

  boolean contains(int peer) {
    return progress.containsKey(peer);
  }

  /** All other servers in the order of their ids, whether they have a link or not. */
  Collection<FollowerProgress> all() {
    return progress.values();
  }

  FollowerProgress get(int peer) {
    return Invariant.present(progress.get(peer), "not a server of the ensemble");
  }

  /** Sends a message to all other servers. */
  void broadcast(Message message) {
    for (int peer : progress.keySet()) {
      node.send(peer, message);
    }
  }

  /** Asks for the position: at first, and when the leader lost track of the peer. */
  void ask(int peer) {
    if (contains(peer) && node.sameCluster(peer)) {
      get(peer).becomeAsked();
      node.send(peer, new Message.NewLeader(epoch));
    }
  }

  /** Whether a server waits for entries or a snapshot from the disk of this leader. */
  boolean waitForRead() {
    return progress.values().stream().anyMatch(follower -> follower.reading);
  }

  /** Whether that server has lost data, and the log does not say so yet. */
  boolean hasLostData(int server) {
    return server != node.id() && get(server).lostData;
  }

  // --- synchronization ---------------------------------------------------------------------------

  /** Chooses how to synchronize a follower at that position, and begins. */
  void synchronize(FollowerProgress follower, Message.Position position) {
    if (follower.noteLoss(position, node.incarnations(follower.peer, position.incarnation()))) {
      node.notice(
          "server %d had acknowledged entries up to %s, but its log ends at %s: its data directory was restored or lost files. It does not vote until it is synchronized"
              .formatted(
                  follower.peer,
                  Zxid.format(follower.acknowledgedZxid),
                  Zxid.format(position.lastZxid())));
    }
    LogView log = node.log;
    SnapshotMeta snapshot = log.snapshot();
    SyncPlan plan =
        SyncPlan.choose(
            log.ids(), log.snapshotZxid(), snapshot == null ? 0 : snapshot.chainHash(), position);
    boolean snap = plan.kind() == SyncPlan.Kind.SNAP;
    Invariant.check(
        !snap || snapshot != null,
        "no snapshot for server %d, log after 0x%x",
        follower.peer,
        log.ids().baseZxid());
    StagedSnapshot resumed = snap && resumes(position) ? position.staged() : StagedSnapshot.NONE;
    if (!resumed.isNone()) {
      plan = new SyncPlan(SyncPlan.Kind.SNAP, resumed.lastZxid(), resumed.lastHash());
      node.pins.touch(follower.peer, node.now());
    } else if (snap) {
      node.pins.begin(follower.peer, plan.zxid(), node.now());
    }
    // The position is durable there, so it counts as acknowledged as far as it is on this chain
    // and can be read.
    long matched = snap ? Zxid.NONE : Math.min(plan.zxid(), position.wholeZxid());
    follower.becomeSynchronizing(position, plan, matched, resumed, node.now());
    node.emit(new Effect.Synced(follower.peer, plan, resumed.offset()));
    node.send(
        follower.peer, new Message.Synchronize(epoch, position.syncId(), plan, !resumed.isNone()));
    readChunks(follower);
  }

  /**
   * Whether the part of a snapshot that a follower has can be continued: it leads to this leader's
   * history, and the rest of the file is certainly here.
   */
  private boolean resumes(Message.Position position) {
    StagedSnapshot staged = position.staged();
    return !staged.isNone()
        && staged.file().zxid() > position.floorZxid()
        && node.log.ids().contains(staged.lastZxid(), staged.lastHash())
        && (staged.isWhole() || node.pins.holds(staged.file()));
  }

  /** The leader heard of the follower. A snapshot that the follower still needs is kept. */
  void heard(FollowerProgress follower) {
    follower.heardNanos = node.now();
    if (follower.isBehindASnapshot()) {
      node.pins.touch(follower.peer, node.now());
    }
  }

  // --- entries -----------------------------------------------------------------------------------

  /** Sends the entries that may be sent. Reads them first if they are not in memory. */
  void pump(FollowerProgress follower) {
    LogView log = node.log;
    while (follower.mode == Sync.STREAM
        && !follower.reading
        && follower.sentZxid < log.lastZxid()
        && follower.flightBytes < node.config.limits().inFlightBytesMax()) {
      List<LogEntry> batch =
          log.cache()
              .after(
                  follower.sentZxid,
                  log.lastZxid(),
                  Integer.MAX_VALUE,
                  node.config.limits().appendBytesMax());
      if (batch.isEmpty()) {
        follower.reading = true;
        long afterZxid = follower.sentZxid;
        node.readLog(
            afterZxid,
            entries -> {
              if (waits(follower, Sync.STREAM) && follower.sentZxid == afterZxid) {
                onLogRead(follower, entries);
              }
            });
      } else {
        send(follower, batch);
      }
    }
  }

  private void send(FollowerProgress follower, List<LogEntry> batch) {
    long commit = node.log.committedZxid();
    node.send(
        follower.peer,
        new Message.Append(
            epoch, follower.syncId, follower.sentZxid, follower.sentHash, commit, batch));
    int bytes = 0;
    for (LogEntry entry : batch) {
      bytes += entry.bodyLength();
    }
    follower.sent(batch.get(batch.size() - 1), bytes, node.now());
    follower.toldCommitZxid = Math.max(follower.toldCommitZxid, commit);
  }

  /** Whether this server still leads, and the follower waits for a read in that mode. */
  private boolean waits(FollowerProgress follower, Sync mode) {
    return node.role().progressOf(follower.peer) == follower
        && follower.reading
        && follower.mode == mode;
  }

  private void onLogRead(FollowerProgress follower, List<LogEntry> entries) {
    follower.reading = false;
    if (entries.isEmpty()) {
      ask(follower.peer); // it needs another plan
      return;
    }
    Invariant.check(
        entries.get(0).follows(follower.sentHash),
        "storage gave %s after 0x%x",
        entries.get(0),
        follower.sentZxid);
    send(follower, entries);
  }

  // --- snapshots ---------------------------------------------------------------------------------

  private void readChunks(FollowerProgress follower) {
    long inFlightMax = (long) node.config.limits().snapshotChunkBytes() * CHUNKS_IN_FLIGHT_MAX;
    if (follower.chunkWanted(inFlightMax)) {
      follower.reading = true;
      SyncPlan plan = follower.plan;
      node.readChunk(
          plan.zxid(),
          follower.chunkSentOffset,
          read -> {
            if (waits(follower, Sync.SNAPSHOT)
                && follower.plan.equals(plan)
                && follower.chunkSentOffset == read.offset()) {
              onChunkRead(follower, read);
            }
          });
    }
  }

  private void onChunkRead(FollowerProgress follower, Input.SnapshotChunkRead read) {
    follower.reading = false;
    byte[] bytes = read.bytes();
    SnapshotFile file = new SnapshotFile(follower.plan.zxid(), read.totalLength(), read.checksum());
    if (bytes == null || !follower.isOfSnapshot(file)) {
      node.pins.remove(follower.peer);
      ask(follower.peer);
      return;
    }
    node.pins.read(follower.peer, file, node.now());
    node.send(
        follower.peer,
        new Message.SnapshotChunk(
            epoch, follower.syncId, read.offset(), file.length(), file.checksum(), bytes));
    follower.chunkSent(bytes.length, file);
    readChunks(follower);
  }

  void onSnapshotAck(FollowerProgress follower, Message.SnapshotAck ack) {
    if (follower.mode != Sync.SNAPSHOT || ack.syncId() != follower.syncId) {
      return;
    }
    heard(follower);
    follower.chunkStored(ack.endOffset(), node.now());
    if (ack.sealed()) {
      follower.becomeStreamingAfterSnapshot();
    } else {
      readChunks(follower);
    }
  }

  /** A transfer that makes no progress continues from a new position. */
  void askStalled() {
    for (FollowerProgress follower : progress.values()) {
      if (follower.chunkStalled(node.now(), SNAPSHOT_STALL_NANOS)) {
        node.notice(
            "the transfer of the snapshot to server " + follower.peer + " makes no progress");
        ask(follower.peer);
      }
    }
  }

  // --- heartbeats --------------------------------------------------------------------------------

  /** Begins a round. Servers that have not told their position are asked again. */
  void beginRound(long round) {
    for (FollowerProgress follower : progress.values()) {
      switch (follower.mode) {
        case NONE -> {}
        case ASKED -> node.send(follower.peer, new Message.NewLeader(epoch));
        case SNAPSHOT, STREAM -> heartbeat(follower, round);
      }
    }
  }

  /** Sends the leader's own acknowledgement to the servers that receive entries. */
  void acknowledge(Message.LeaderAck ack) {
    for (FollowerProgress follower : progress.values()) {
      boolean counts =
          ack.voters().contains(new Message.CountedVoter(follower.peer, follower.incarnation));
      if (counts) {
        follower.countedForZxid = ack.durableZxid();
      }
      if (follower.mode == Sync.STREAM) {
        node.send(follower.peer, ack);
        if (!FollowerQuorum.needsPeerAcks(counts, ack.majority())) {
          follower.ownCommitZxid = ack.durableZxid();
        }
      }
    }
  }

  /** Tells the followers of a commit that they do not find out by themselves. */
  void tellCommit(long round) {
    for (FollowerProgress follower : progress.values()) {
      if (follower.mode == Sync.STREAM
          && follower.knownCommitZxid(node.now()) < node.log.committedZxid()) {
        heartbeat(follower, round);
      }
    }
  }

  private void heartbeat(FollowerProgress follower, long round) {
    long commit = node.log.committedZxid();
    boolean streams = follower.mode == Sync.STREAM;
    node.send(
        follower.peer,
        new Message.Heartbeat(
            epoch,
            follower.syncId,
            round,
            commit,
            streams ? follower.sentZxid : Zxid.NONE,
            majorityIsFast));
    follower.toldCommitZxid = Math.max(follower.toldCommitZxid, commit);
  }
}
