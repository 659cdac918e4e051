package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Follows a leader, as a voter or as an observer. First it tells the leader the position of its own
 * log, and the leader says what to cut or adds what is missing. Then it appends the entries that
 * the leader sends, and acknowledges those that are on disk.
 */
final class Follower implements Role {
  enum Phase {
    /** The promised epoch is not durable, or the log is being written: there is no position yet. */
    SETTLING,
    /** The leader knows the position and chooses a {@link SyncPlan}. */
    POSITION_TOLD,
    /**
     * Receives a snapshot and the entries after it, beside the present log; see {@link Staging}.
     */
    STAGING,
    /** The log is a prefix of the leader's log, and grows with it. */
    STREAM
  }

  private static final long NO_SYNC = 0;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final NodeState node;
  private final int leader;
  private final long epoch;
  private final FollowerQuorum quorum;

  /** The follower looks for another leader after this silence. */
  private final long leaderTimeoutNanos;

  private Phase phase = Phase.SETTLING;
  private long syncId = NO_SYNC;
  private long lastContactNanos;
  private long round;
  private long acknowledgedRound;
  private boolean ackDue;

  /** What the leader was told of the snapshot in this synchronization. */
  private long storedTold;

  private boolean sealedTold;

  /** Whether it has served since the last synchronization began. */
  private boolean served;

  private @Nullable String whySynchronizedAgain;

  /** Committed at the leader, as far as heard in this synchronization. */
  private long leaderCommitZxid;

  private DiskSpace room = DiskSpace.UNKNOWN;
  private boolean majorityIsFast;

  Follower(NodeState node, int leader, long epoch) {
    this.node = node;
    this.leader = leader;
    this.epoch = epoch;
    quorum = new FollowerQuorum(node, leader, epoch);
    leaderTimeoutNanos =
        node.randomNanos(
            node.config.electionTimeoutMinNanos(), node.config.leaderSilenceMaxNanos());
  }

  @Override
  public ReplicaStatus.Role name() {
    return node.isVoter() ? ReplicaStatus.Role.FOLLOWER : ReplicaStatus.Role.OBSERVER;
  }

  @Override
  public int leaderId() {
    return leader;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  long epochZxid() {
    return Zxid.of(epoch, 0);
  }

  @Override
  public boolean serving() {
    return phase == Phase.STREAM
        && Math.min(node.log.committedZxid(), node.log.durableZxid()) >= epochZxid();
  }

  @Override
  public boolean isBehind() {
    // A server needs its disk to join a leader, and afterwards only to keep up with it.
    return serving() ? node.delivery.isLate() && majorityIsFast : node.isStorageStalled();
  }

  @Override
  public long leaderCommitZxid() {
    return Math.max(leaderCommitZxid, node.log.committedZxid());
  }

  Phase phase() {
    return phase;
  }

  /** Why it has to synchronize more than once with this leader; null if it does not. */
  @Nullable String whySynchronizedAgain() {
    return whySynchronizedAgain;
  }

  @Override
  public boolean hearsOtherLeader(int candidate) {
    return candidate != leader
        && node.now() - lastContactNanos < node.config.electionTimeoutMinNanos();
  }

  @Override
  public DiskSpace room() {
    return room;
  }

  // --- leader ------------------------------------------------------------------------------------

  @Override
  public void begin() {
    lastContactNanos = node.now();
  }

  @Override
  public void onTick() {
    long silentNanos = node.now() - lastContactNanos;
    if (silentNanos >= leaderTimeoutNanos) {
      long silentMillis = silentNanos / NANOS_PER_MILLI;
      node.roles.becomeSearching(
          "leader lost: no message from server " + leader + " for " + silentMillis + " ms");
    }
  }

  @Override
  public void onPeerDown(int peer, String reason) {
    quorum.onPeerDown(peer);
    if (peer == leader) {
      node.roles.becomeSearching(
          "leader lost: the link with server "
              + leader
              + " is down"
              + (reason.isEmpty() ? "" : ": " + reason));
    }
  }

  @Override
  public void onMessage(int from, Message message) {
    if (message instanceof Message.PeerAck ack) {
      quorum.onPeerAck(from, ack);
      advanceCommit();
    }
    if (!(message instanceof Message.FromLeader told) || from != leader || told.epoch() != epoch) {
      return;
    }
    lastContactNanos = node.now();
    if (message instanceof Message.Append append) {
      onAppend(append);
    } else if (message instanceof Message.LeaderAck ack) {
      quorum.onLeaderAck(ack);
      advanceCommit();
    } else if (message instanceof Message.Heartbeat heartbeat) {
      onHeartbeat(heartbeat);
    } else if (message instanceof Message.Synchronize synchronize) {
      onSynchronize(synchronize);
    } else if (message instanceof Message.SnapshotChunk chunk) {
      onSnapshotChunk(chunk);
    } else if (message instanceof Message.WriteRoom write) {
      room = write.space();
    } else if (message instanceof Message.SteppingDown) {
      node.roles.becomeSearching("leader lost: server " + leader + " stepped down");
    } else if (message instanceof Message.ConfirmReply reply) {
      node.emit(new Effect.Confirmed(reply.token(), reply.confirmation()));
    } else if (message instanceof Message.DigestQuestion) {
      node.emit(new Effect.DigestMessage(from, message));
    }
  }

  // --- synchronization ---------------------------------------------------------------------------

  /** The leader asks for the position: at first, and when it lost track of this follower. */
  void askedForPosition() {
    lastContactNanos = node.now();
    if (phase != Phase.SETTLING && phase != Phase.POSITION_TOLD) {
      synchronizeAnew("the leader requested it");
    }
  }

  private void synchronizeAnew(String why) {
    whySynchronizedAgain = why;
    if (served) {
      node.cause("synchronization restarts: " + why);
    }
    settle();
  }

  private void settle() {
    phase = Phase.SETTLING;
    syncId = NO_SYNC;
    served = false;
    ackDue = false;
  }

  /** Tells the leader what is durable here, once that is certain and the epoch is promised. */
  private void tellPosition() {
    boolean promised = node.hardState.durable().epoch() == epoch;
    if (phase != Phase.SETTLING || !promised || !node.atRest()) {
      return;
    }
    LogView log = node.log;
    phase = Phase.POSITION_TOLD;
    syncId = node.nextToken();
    leaderCommitZxid = Zxid.NONE;
    long last = log.lastZxid();
    node.send(
        leader,
        new Message.Position(
            epoch,
            syncId,
            node.hardState.durable().incarnation(),
            last,
            log.ids().floor(last).chainHash(),
            log.isWhole() ? last : log.durableZxid(),
            log.floorZxid(),
            log.boundaries(last),
            node.staging.told()));
  }

  private boolean ofThisSync(long messageSyncId) {
    return syncId != NO_SYNC && messageSyncId == syncId;
  }

  private void onSynchronize(Message.Synchronize message) {
    if (!ofThisSync(message.syncId()) || phase != Phase.POSITION_TOLD) {
      return;
    }
    ackDue = true;
    SyncPlan plan = message.plan();
    if (plan.kind() == SyncPlan.Kind.SNAP) {
      stageSnapshot(plan, message.resumed());
      return;
    }
    node.staging.drop();
    phase = Phase.STREAM;
    if (plan.kind() == SyncPlan.Kind.TRUNC || plan.kind() == SyncPlan.Kind.TRUNC_DIFF) {
      truncate(plan);
    }
  }

  private void truncate(SyncPlan plan) {
    LogView log = node.log;
    if (plan.zxid() < log.floorZxid()) {
      haltAt(
          plan,
          "this server was told to truncate its log after",
          "which would remove entries that are committed or in a snapshot");
    } else if (!log.ids().contains(plan.zxid(), plan.hash())) {
      haltAt(
          plan,
          "this server was told to truncate its log after",
          "which is not in its log with that hash");
    } else {
      Invariant.check(node.atRest(), "cuts its log while it is being written");
      log.truncateAfter(plan.zxid());
      node.emit(new Effect.Truncate(plan.zxid(), plan.hash()));
    }
  }

  private void haltAt(SyncPlan plan, String what, String why) {
    node.halt(
        String.format(
            Locale.ROOT,
            "%s 0x%x (hash %x) by leader %d of epoch %d, %s: floor 0x%x, durable 0x%x",
            what,
            plan.zxid(),
            plan.hash(),
            leader,
            epoch,
            why,
            node.log.floorZxid(),
            node.log.durableZxid()));
  }

  // --- snapshots ---------------------------------------------------------------------------------

  private void stageSnapshot(SyncPlan plan, boolean resumed) {
    if (resumed && !node.staging.isUnderWay()) {
      synchronizeAnew("the partial snapshot that the leader wants to resume no longer exists");
      return;
    }
    if (!resumed && plan.zxid() <= node.log.floorZxid() && !node.log.isEmpty()) {
      haltAt(
          plan,
          "this server was offered a snapshot at",
          "which is not newer than the entries that it must keep");
      return;
    }
    phase = Phase.STAGING;
    if (!resumed) {
      node.staging.begin(plan);
    }
    storedTold = node.staging.storedOffset();
    sealedTold = false;
  }

  private void onSnapshotChunk(Message.SnapshotChunk chunk) {
    if (ofThisSync(chunk.syncId()) && (phase != Phase.STAGING || !node.staging.take(chunk))) {
      synchronizeAnew("a chunk of the snapshot does not continue the previous one");
    }
  }

  /** Tells the leader what storage has of the snapshot, and makes the staged history the log. */
  private void advanceSnapshot() {
    Staging staging = node.staging;
    if (phase != Phase.STAGING) {
      return;
    }
    if (!staging.isUnderWay()) {
      synchronizeAnew("the snapshot failed verification");
      return;
    }
    if (staging.storedOffset() != storedTold || staging.isSealed() != sealedTold) {
      storedTold = staging.storedOffset();
      sealedTold = staging.isSealed();
      node.send(leader, new Message.SnapshotAck(epoch, syncId, storedTold, sealedTold));
    }
    // It must reach into the leader's epoch. The present log may have more than the snapshot if it
    // is replaced because of damaged entries.
    if (staging.isSealed() && staging.lastZxid() >= Math.max(epochZxid(), node.log.lastZxid())) {
      staging.becomeHistory();
      settle(); // the position is another one when storage has made the switch
    }
  }

  // --- broadcast ---------------------------------------------------------------------------------

  private void onAppend(Message.Append message) {
    if (!ofThisSync(message.syncId())) {
      return;
    }
    Staging staging = node.staging;
    List<LogEntry> entries = message.entries();
    if (phase == Phase.STREAM && follow(node.log.lastZxid(), node.log.lastHash(), message)) {
      if (!entries.isEmpty()) {
        node.log.append(entries);
        node.emit(new Effect.Append(entries));
      }
      heardOfCommit(message.commitZxid());
    } else if (phase == Phase.STAGING
        && staging.isSealed()
        && follow(staging.lastZxid(), staging.lastHash(), message)) {
      if (!entries.isEmpty()) {
        staging.append(entries);
      }
      ackDue = true;
    }
  }

  /** Whether the entries continue the history after that last one, each by its hash. */
  private boolean follow(long lastZxid, long lastHash, Message.Append message) {
    boolean linked = message.prevZxid() == lastZxid && message.prevHash() == lastHash;
    long hash = lastHash;
    long zxid = lastZxid;
    for (LogEntry entry : message.entries()) {
      linked = linked && entry.zxid() > zxid && entry.follows(hash);
      hash = entry.chainHash();
      zxid = entry.zxid();
    }
    if (!linked) {
      missesEntries(message.prevZxid(), lastZxid);
    }
    return linked;
  }

  private void missesEntries(long sentZxid, long lastZxid) {
    synchronizeAnew(
        "%s was sent, but %s is the last entry here"
            .formatted(Zxid.format(sentZxid), Zxid.format(lastZxid)));
  }

  private void onHeartbeat(Message.Heartbeat message) {
    round = Math.max(round, message.round());
    majorityIsFast = message.majorityIsFast();
    if (!ofThisSync(message.syncId()) || phase != Phase.STREAM) {
      return;
    }
    if (message.sentZxid() != Zxid.NONE && message.sentZxid() != node.log.lastZxid()) {
      missesEntries(message.sentZxid(), node.log.lastZxid());
      return;
    }
    heardOfCommit(message.commitZxid());
  }

  private void heardOfCommit(long commitZxid) {
    leaderCommitZxid = Math.max(leaderCommitZxid, commitZxid);
    advanceCommit();
  }

  @Override
  public void onDurable() {
    if (phase == Phase.STREAM) {
      ackDue = true;
      advanceCommit();
    }
  }

  /** Commits the entries that a majority has on its disks, as far as this server has them. */
  private void advanceCommit() {
    if (phase != Phase.STREAM) {
      return;
    }
    long committedZxid = Math.max(leaderCommitZxid, quorum.committedZxid());
    node.log.commit(Math.min(committedZxid, node.log.intactZxid()));
    if (serving() && !served) {
      served = true;
      whySynchronizedAgain = null;
      node.cause("synchronized by server " + leader);
    }
  }

  @Override
  public void onNotRepaired(int peer) {
    if (peer == leader && phase == Phase.STREAM) {
      synchronizeAnew("server " + leader + " no longer has the entries that are damaged here");
    }
  }

  @Override
  public void endStep() {
    tellPosition();
    advanceSnapshot();
    acknowledge();
    if (phase == Phase.STREAM) {
      quorum.acknowledge(leaderCommitZxid);
    }
  }

  private void acknowledge() {
    // A round counts although no position was told yet: it proves that this node still follows.
    if (!ackDue && round == acknowledgedRound) {
      return;
    }
    ackDue = false;
    acknowledgedRound = round;
    boolean stream = phase == Phase.STREAM;
    boolean staged = phase == Phase.STAGING && node.staging.isSealed();
    node.send(
        leader,
        new Message.Ack(
            epoch,
            syncId,
            node.hardState.durable().incarnation(),
            round,
            stream ? node.log.durableZxid() : Zxid.NONE,
            stream ? node.log.lastZxid() : staged ? node.staging.lastZxid() : Zxid.NONE));
  }

  // --- requests for the leader -------------------------------------------------------------------

  @Override
  public void onPropose(int count, byte[] commands, List<Long> endedSessions) {
    if (serving()) {
      node.send(leader, new Message.Forward(epoch, count, commands));
    }
  }

  @Override
  public void onConfirm(long token, ConfirmKind kind, List<Long> sessionIds) {
    if (serving()) {
      node.send(leader, new Message.ConfirmRequest(epoch, token, kind, sessionIds));
    }
  }
}
