package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.PeerStatus.Sync;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Leads an epoch. The leader appends the record of the epoch, synchronizes the other servers, and
 * serves when a quorum has the record on its disks. Then it appends commands and commits them.
 */
final class Leader implements Role {
  private enum Phase {
    /** The epoch record is appended and not committed. */
    SYNCHRONIZING,
    /** Serves. */
    ESTABLISHED,
    /** Appends nothing more. When all is committed, the epoch or the leader changes. */
    DRAINING
  }

  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final NodeState node;
  private final long epoch;
  private final Membership electorateAtStart;
  private final Followers followers;
  private final LeaderQuorum quorum;
  private final Reconfiguration reconfiguration;

  /** Members that promised a higher epoch, and which. */
  private final TreeMap<Integer, Message.EpochRefused> refusals = new TreeMap<>();

  private final Rounds rounds;
  private final LeaderSpace space;
  private final LogClock clock;
  private Phase phase = Phase.SYNCHRONIZING;

  /** The newest entry that ends a silent session, or a later one. */
  private long lastEndZxid;

  /** The sessions that these entries end. Empty once {@link #lastEndZxid} is committed. */
  private final TreeSet<Long> ending = new TreeSet<>();

  /** Of the newest {@link Message.LeaderAck}. A follower may have committed up to here. */
  private long acknowledgedZxid;

  /** Draining ends in another leader, not in another epoch of this one. */
  private boolean handsOver;

  private long nextHeartbeatNanos;
  private long refusedSinceNanos;

  Leader(NodeState node, long epoch, Membership electorate) {
    this.node = node;
    this.epoch = epoch;
    electorateAtStart = electorate;
    clock = new LogClock(node.log.timeMillisMax(), node.now());
    rounds = new Rounds();
    followers = new Followers(node, epoch);
    quorum = new LeaderQuorum(node, followers);
    reconfiguration = new Reconfiguration(node, followers);
    space = new LeaderSpace(node, followers, epoch);
    nextHeartbeatNanos = node.now() + node.config.heartbeatNanos();
  }

  @Override
  public ReplicaStatus.Role name() {
    return ReplicaStatus.Role.LEADER;
  }

  @Override
  public int leaderId() {
    return node.id();
  }

  @Override
  public long epoch() {
    return epoch;
  }

  private long epochZxid() {
    return Zxid.of(epoch, 0);
  }

  @Override
  public boolean serving() {
    return phase == Phase.ESTABLISHED;
  }

  boolean isDraining() {
    return phase == Phase.DRAINING;
  }

  @Override
  public long leaderCommitZxid() {
    return node.log.committedZxid();
  }

  @Override
  public @Nullable FollowerProgress progressOf(int peer) {
    return followers.contains(peer) ? followers.get(peer) : null;
  }

  @Override
  public DiskSpace room() {
    return space.room();
  }

  @Override
  public boolean hearsOtherLeader(int candidate) {
    return candidate != node.id();
  }

  @Override
  public void begin() {
    Invariant.check(node.atRest(), "leads while older writes are under way");
    Membership founding = node.log.isUnfounded() ? electorateAtStart : null;
    EpochRecord record = new EpochRecord(node.hardState.durable().clusterId(), node.id(), founding);
    append(EntryKind.EPOCH, epochZxid(), record.encode());
    followers.updateMembers();
    long lead = epoch - EpochClock.epochAt(node.wallMillis);
    if (lead > EpochClock.LEAD_MAX) {
      node.notice(
          "epoch %d is %d s ahead of the clock. An ensemble that replaces this one within that time would issue lower fencing tokens. Check the clock, and see \"Tokens went back\" in docs/operations/runbook.md"
              .formatted(epoch, lead));
    }
  }

  private void append(EntryKind kind, long zxid, byte[] payload) {
    LogEntry entry = LogEntry.following(node.log.lastHash(), zxid, logTimeMillis(), kind, payload);
    node.log.append(List.of(entry));
    node.emit(new Effect.Append(List.of(entry)));
    if (Zxid.counter(zxid) >= node.config.limits().counterMax()) {
      drain(
          "changes the epoch, because the zxid counter of epoch " + epoch + " is almost exhausted");
    }
  }

  @Override
  public long logTimeMillis() {
    return clock.millis(node.wallMillis, node.now());
  }

  // --- peers ---------------------------------------------------------------------------------

  /** Asks for the position. A peer that looks for a leader has stopped following this one. */
  void ask(int peer) {
    followers.ask(peer);
  }

  @Override
  public void onHello(int peer) {
    if (followers.contains(peer) && followers.get(peer).mode == Sync.NONE) {
      ask(peer);
    }
  }

  @Override
  public void onPeerDown(int peer, String reason) {
    if (followers.contains(peer)) {
      followers.get(peer).becomeUnlinked();
    }
    refusals.remove(peer);
  }

  @Override
  public void onMessage(int from, Message message) {
    if (!(message instanceof Message.ToLeader toLeader)
        || toLeader.epoch() != epoch
        || !followers.contains(from)) {
      return;
    }
    if (message instanceof Message.Ack ack) {
      onAck(from, ack);
    } else if (message instanceof Message.Forward forward) {
      propose(forward.count(), forward.commands());
    } else if (message instanceof Message.ConfirmRequest request) {
      confirm(from, request.token(), request.kind(), request.sessionIds());
    } else if (message instanceof Message.Position position) {
      onPosition(from, position);
    } else if (message instanceof Message.SnapshotAck ack) {
      followers.onSnapshotAck(followers.get(from), ack);
    } else if (message instanceof Message.EpochRefused refused) {
      onRefused(from, refused);
    } else if (message instanceof Message.DigestAnswer) {
      node.emit(new Effect.DigestMessage(from, message));
    }
  }

  private void onPosition(int from, Message.Position position) {
    FollowerProgress follower = followers.get(from);
    if (follower.mode == Sync.NONE) {
      return;
    }
    refusals.remove(from);
    followers.synchronize(follower, position);
    advanceCommit();
  }

  private void onAck(int from, Message.Ack ack) {
    FollowerProgress follower = followers.get(from);
    if (follower.mode == Sync.NONE) {
      return;
    }
    followers.heard(follower);
    follower.round = Math.max(follower.round, ack.round());
    if (follower.mode == Sync.STREAM
        && follower.syncId == ack.syncId()
        && follower.acknowledged(ack.durableZxid(), ack.receivedZxid(), node.now())) {
      advanceCommit();
    }
    confirmRounds();
  }

  private void onRefused(int from, Message.EpochRefused refused) {
    if (refused.promised() <= epoch) {
      return;
    }
    if (refusals.isEmpty()) {
      refusedSinceNanos = node.now();
    }
    refusals.put(from, refused);
    Membership membership = node.membership();
    int counted = 0;
    for (Map.Entry<Integer, Message.EpochRefused> refusal : refusals.entrySet()) {
      long incarnation = refusal.getValue().incarnation();
      counted += node.counts(membership, refusal.getKey(), incarnation) ? 1 : 0;
    }
    if (counted >= membership.majority()) {
      stepDown("leadership lost: a quorum promised an epoch above " + epoch);
    }
  }

  // --- commit --------------------------------------------------------------------------------

  @Override
  public void onDurable() {
    advanceCommit();
  }

  /**
   * Commits the entries that a quorum has on its disks. Entries of earlier epochs are committed
   * with the record of this epoch, because another leader could still cut them before that.
   */
  private void advanceCommit() {
    long committed = quorum.durableZxid();
    if (committed >= epochZxid() && node.log.commit(committed) && phase == Phase.SYNCHRONIZING) {
      phase = Phase.ESTABLISHED;
      node.cause("established: a quorum has stored the first entry of epoch " + epoch);
    }
    if (node.log.committedZxid() >= lastEndZxid) {
      ending.clear();
    }
  }

  /**
   * Tells the followers how far the own disk has come, so that they need not wait for the commit.
   * They count by the present voters, so the record of this epoch and the newest membership must be
   * committed.
   */
  private void acknowledge() {
    long durableZxid = node.log.durableZxid();
    long committedZxid = node.log.committedZxid();
    if (durableZxid > Math.max(acknowledgedZxid, committedZxid)
        && committedZxid >= Math.max(epochZxid(), node.membership().zxid())
        && quorum.countsItself()) {
      List<Message.CountedVoter> voters = quorum.countedFollowers();
      int majority = node.membership().majority();
      if (voters.size() + 1 >= majority) { // otherwise reads would wait for it in vain
        acknowledgedZxid = durableZxid;
        followers.acknowledge(new Message.LeaderAck(epoch, durableZxid, majority, voters));
      }
    }
  }

  @Override
  public void onPropose(int count, byte[] commands, List<Long> endedSessions) {
    propose(count, commands);
    if (!endedSessions.isEmpty()) {
      ending.addAll(endedSessions);
      lastEndZxid = node.log.lastZxid();
    }
  }

  private void propose(int count, byte[] commands) {
    if (phase == Phase.ESTABLISHED) {
      append(EntryKind.COMMANDS, node.log.lastZxid() + count, commands);
    }
  }

  private void drain(String why) {
    phase = Phase.DRAINING;
    node.cause(why);
  }

  // --- membership ------------------------------------------------------------------------------

  /**
   * Whether all memberships in the log are committed, and the record of this epoch as well. Without
   * the second condition, two leaders could change different voters of one membership and have
   * majorities that do not overlap (Ongaro, raft-dev, July 2015).
   */
  private boolean mayChangeMembership() {
    return phase == Phase.ESTABLISHED
        && node.log.deliveredZxid() >= Math.max(epochZxid(), node.membership().zxid());
  }

  private void append(Membership next) {
    long zxid = node.log.lastZxid() + 1;
    append(EntryKind.MEMBERSHIP, zxid, next.at(zxid).encode());
    followers.updateMembers();
  }

  /** See {@link Input.Reconfigure}. */
  void reconfigure(Input.Reconfigure request) {
    boolean ready = mayChangeMembership() && request.appliedZxid() >= node.membership().zxid();
    Membership next = ready ? reconfiguration.nextStep(request.wanted()) : null;
    if (next != null) {
      append(next);
    }
  }

  /**
   * Writes the incarnation of each synchronized voter into the membership. Votes of an older copy
   * of its data directory do not count from then on, and a server that lost data may vote again.
   */
  private void recordIncarnations() {
    if (!mayChangeMembership()) {
      return;
    }
    Membership inForce = node.membership();
    for (EnsembleMember member : inForce.members()) {
      long incarnation = incarnationFor(member);
      if (incarnation != member.incarnation()) {
        if (incarnation != 0 && !node.counts(inForce, member.id(), incarnation)) {
          node.notice(
              "server %d came back with a data directory that was wiped, restored or copied, or that lost files. It has been synchronized and may vote again"
                  .formatted(member.id()));
        }
        append(inForce.withIncarnation(member.id(), incarnation));
        return;
      }
    }
  }

  /**
   * The incarnation that the membership should contain for a server; 0 if its votes do not count.
   */
  private long incarnationFor(EnsembleMember member) {
    if (member.id() == node.id()) {
      return member.voter() ? node.hardState.durable().incarnation() : 0;
    }
    FollowerProgress follower = followers.get(member.id());
    if (follower.lostData || !member.voter()) {
      follower.lostData = false;
      return 0;
    }
    boolean synchronizedNow =
        follower.mode == Sync.STREAM
            && follower.matchedZxid >= epochZxid()
            && follower.sentZxid == node.log.lastZxid();
    return synchronizedNow ? follower.incarnation : member.incarnation();
  }

  // --- rounds --------------------------------------------------------------------------------

  @Override
  public void onConfirm(long token, ConfirmKind kind, List<Long> sessionIds) {
    confirm(node.id(), token, kind, sessionIds);
  }

  private void confirm(int peer, long token, ConfirmKind kind, List<Long> sessionIds) {
    if (phase != Phase.ESTABLISHED) {
      return;
    }
    long committedZxid = node.log.committedZxid();
    if (kind == ConfirmKind.READ) {
      long zxid = Math.max(committedZxid, lastEndZxid);
      Confirmation read = new Confirmation(Math.max(zxid, acknowledgedZxid), List.of(), Zxid.NONE);
      rounds.add(peer, token, read, Zxid.NONE);
      return;
    }
    List<Long> ended = sessionIds.stream().filter(ending::contains).toList();
    if (rounds.add(
        peer, token, new Confirmation(committedZxid, ended, lastEndZxid), acknowledgedZxid)) {
      node.emit(new Effect.Touched(sessionIds));
    }
  }

  private void beginRound() {
    rounds.begin();
    nextHeartbeatNanos = node.now() + node.config.heartbeatNanos();
    followers.beginRound(rounds.begun());
    confirmRounds();
  }

  private void confirmRounds() {
    for (Rounds.Waiting confirmed :
        rounds.confirm(quorum.round(rounds), this::knowsEarlierCommits)) {
      Confirmation answer =
          confirmed
              .confirmation()
              .atLeast(Math.min(confirmed.leaderAckZxid(), node.log.committedZxid()));
      if (confirmed.peer() == node.id()) {
        node.emit(new Effect.Confirmed(confirmed.token(), answer));
      } else {
        node.send(confirmed.peer(), new Message.ConfirmReply(epoch, confirmed.token(), answer));
      }
    }
  }

  private boolean knowsEarlierCommits(Rounds.Waiting ping) {
    return ping.leaderAckZxid() <= node.log.committedZxid()
        || quorum.knowsCommitsBefore(ping.round());
  }

  // --- time ----------------------------------------------------------------------------------

  @Override
  public void onTick() {
    if (mustYieldForDisk()) {
      resign(
          "hands over, because its disk does not keep up: it has %s, and has completed nothing for %d ms"
              .formatted(
                  Zxid.format(node.log.durableZxid()),
                  node.storage.stalledNanos(node.now()) / NANOS_PER_MILLI));
      return;
    }
    if (!quorum.heard()) {
      stepDown("leadership lost: no contact with a quorum in epoch " + epoch + silence());
      return;
    }
    followers.majorityIsFast = quorum.isFast();
    space.onTick();
    followers.askStalled();
    boolean refusedForLong =
        !refusals.isEmpty()
            && node.now() - refusedSinceNanos >= node.config.electionTimeoutMinNanos();
    if (phase == Phase.ESTABLISHED && refusedForLong) {
      drain("changes the epoch: servers " + refusals.keySet() + " promised a higher one");
    }
    if (phase == Phase.ESTABLISHED && space.isBetterElsewhere()) {
      handOver("another server has more disk space");
    }
    if (node.now() - nextHeartbeatNanos >= 0) {
      beginRound();
      space.tell();
    }
  }

  /**
   * Whether a leader with a sick disk should step down. An election needs the disks of a majority,
   * and pings do not. So a leader that serves stays unless the others have shown that they can
   * write.
   */
  private boolean mustYieldForDisk() {
    long now = node.now();
    if (phase != Phase.ESTABLISHED) {
      return node.storage.hangs(now);
    }
    long stalledNanos = node.storage.stalledNanos(now);
    boolean isFarBehind = node.delivery.isTooFarAhead() && node.delivery.isLate();
    boolean blocksRead =
        node.isStorageStalled() && (node.delivery.isReading() || followers.waitForRead());
    if (isFarBehind || blocksRead) {
      // This leader does harm, so against a disk that hangs even slow followers are better.
      return quorum.writesWithoutLeader(isFarBehind ? Long.MIN_VALUE : now - stalledNanos)
          || (node.storage.hangs(now) && quorum.writesSlowlyWithoutLeader(now - stalledNanos / 2));
    }
    // Shared storage can stop one disk a moment before the others, so an old proof does not count.
    return node.storage.hangs(now)
        && quorum.writesWithoutLeader(now - node.config.fastSyncNanosMax());
  }

  /** Steps down when all entries are committed. Does nothing unless this leader serves. */
  void handOver(String reason) {
    if (phase == Phase.ESTABLISHED) {
      handsOver = true;
      drain("hands over, because " + reason);
    }
  }

  /** Steps down and says so, so that the others need not wait until this server is silent. */
  private void resign(String why) {
    followers.broadcast(new Message.SteppingDown(epoch));
    stepDown(why);
  }

  private void stepDown(String why) {
    node.roles.becomeSearching(why);
  }

  /** When each voter was heard of, for operators. */
  private String silence() {
    StringBuilder text = new StringBuilder();
    for (EnsembleMember member : node.membership().members()) {
      if (member.voter() && member.id() != node.id()) {
        text.append("; server ").append(member.id());
        text.append(node.peers.isUp(member.id()) ? "" : " has no link,").append(" heard ");
        text.append((node.now() - followers.get(member.id()).heardNanos) / NANOS_PER_MILLI);
        text.append(" ms ago");
      }
    }
    return text.toString();
  }

  @Override
  public void endStep() {
    if (!node.isVoter() && !node.membership().isVoter(node.id())) {
      handOver("this server no longer votes");
    }
    recordIncarnations();
    for (FollowerProgress follower : followers.all()) {
      followers.pump(follower);
    }
    acknowledge();
    followers.tellCommit(rounds.begun());
    if (rounds.wanted()) {
      beginRound();
    }
    boolean drained = phase == Phase.DRAINING && node.log.committedZxid() == node.log.lastZxid();
    if (drained && (handsOver || node.leaving || !node.membership().isVoter(node.id()))) {
      resign("leadership handed over");
    } else if (drained && node.atRest()) {
      long greatest = epoch;
      for (Message.EpochRefused refused : refusals.values()) {
        greatest = Math.max(greatest, refused.promised());
      }
      node.roles.becomeRollingCandidate(greatest + 1);
    }
  }
}
