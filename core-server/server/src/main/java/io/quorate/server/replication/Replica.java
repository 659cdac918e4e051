package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One server's part in the replicated log: Zab as a pure function of its inputs. Confined to the
 * node thread.
 *
 * <p>This class passes inputs on. The algorithm is in the roles: {@link Unfounded}, {@link
 * Looking}, {@link Follower} and {@link Leader}. {@link Voter} answers candidates in every role.
 * {@link RoleTransitions} lists the changes between the roles.
 */
public final class Replica {
  private final NodeState node;
  private final Voter voter;
  private final Rivals rivals;
  private final Diagnosis diagnosis;
  private boolean started;
  private @Nullable ReplicaStatus announced;
  private @Nullable Role announcedRole;
  private Message.@Nullable Hello said;

  /** The memberships from which the last {@link Effect.Connect} was derived. */
  private @Nullable Membership connectedCommitted;

  private @Nullable Membership connectedNewest;

  public Replica(ReplicaConfig config, RandomSource random) {
    node = new NodeState(config, random);
    voter = new Voter(node);
    rivals = new Rivals(node);
    diagnosis = new Diagnosis(node);
  }

  /**
   * Handles one input.
   *
   * @param nowNanos monotonic; never less than at the step before
   * @param wallMillis since 1970; may jump; a leader stamps it into entries
   * @return effects to execute in this order; the caller's from now on
   */
  public List<Effect> step(Input input, long nowNanos, long wallMillis) {
    if (node.halted()) {
      return List.of();
    }
    Invariant.check(
        started != input instanceof Input.Start, "Start is the first input, and no other is");
    node.advanceTo(nowNanos, wallMillis);
    boolean atRest = node.atRest();
    handle(input, nowNanos);
    if (!atRest && node.atRest()) {
      node.role().onReady();
    }
    if (started && !node.halted()) {
      endStep();
    }
    return node.takeEffects();
  }

  private void endStep() {
    node.role().endStep();
    if (node.halted()) {
      return;
    }
    node.repair.pump();
    node.snapshotRepair.pump();
    node.delivery.pump();
    node.log.trimCache();
    learnFromLog();
    connect();
    sayHello();
    if (stopsAsRemoved()) {
      return;
    }
    ReplicaStatus status = status();
    if (announced == null || announcedRole != node.role() || differs(announced, status)) {
      announced = status;
      announcedRole = node.role();
      node.emit(new Effect.RoleChanged(status, node.takeCause()));
    }
  }

  private static boolean differs(ReplicaStatus before, ReplicaStatus after) {
    return before.role() != after.role()
        || before.leaderId() != after.leaderId()
        || before.epoch() != after.epoch()
        || before.serving() != after.serving();
  }

  private void handle(Input input, long nowNanos) {
    if (input instanceof Input.Receive receive) {
      receive(receive.from(), receive.message());
    } else if (input instanceof Input.Propose propose) {
      node.role().onPropose(propose.count(), propose.commands(), propose.endedSessions());
    } else if (input instanceof Input.Confirm confirm) {
      node.role().onConfirm(confirm.token(), confirm.kind(), confirm.sessionIds());
    } else if (input instanceof Input.Tick) {
      onTick();
    } else if (input instanceof Input.Listened) {
      if (node.peers.haveAllGreeted()) {
        node.listening.note(nowNanos);
      }
    } else if (input instanceof Input.PeerUp up) {
      onPeerUp(up.peer());
    } else if (input instanceof Input.PeerDown down) {
      onPeerDown(down.peer(), down.reason());
    } else if (input instanceof Input.DiskMeasured measured) {
      onDiskMeasured(measured.space());
    } else if (input instanceof Input.Backlog backlog) {
      node.delivery.pause(backlog.full());
    } else if (input instanceof Input.Reconfigure request) {
      if (node.role() instanceof Leader leader) {
        leader.reconfigure(request);
      }
    } else if (input instanceof Input.Start start) {
      start(start.recovered());
    } else if (input instanceof Input.HandOver) {
      node.leaving = true;
      if (node.role() instanceof Leader leader) {
        leader.handOver("this server is shutting down");
      }
    } else {
      handleCompletion(input);
    }
  }

  private void onTick() {
    if (node.pins.expire(node.now())) {
      node.emit(new Effect.Retain(node.pins.zxids()));
    }
    node.delivery.onTick();
    node.role().onTick();
    rivals.onTick();
  }

  private void handleCompletion(Input input) {
    if (!(input instanceof Input.SnapshotTaken)) {
      node.storage.completed(input, node.now());
    }
    if (input instanceof Input.Appended appended) {
      node.log.markDurable(appended.lastZxid());
      node.role().onDurable();
    } else if (input instanceof Input.HardStateSaved) {
      Runnable next = node.hardState.saved();
      sayHello(); // first, because a peer ignores servers of which it does not know the cluster
      next.run();
    } else if (input instanceof Input.Repaired) {
      node.repair.onRepaired();
    } else if (input instanceof Input.LogRead read) {
      node.logRead(read.entries());
    } else if (input instanceof Input.SnapshotChunkRead read) {
      node.chunkRead(read);
    } else if (input instanceof Input.StageStored stored) {
      node.staging.stored(stored);
    } else if (input instanceof Input.StageSealed sealed) {
      node.staging.sealed(sealed);
    } else if (input instanceof Input.HistorySwitched switched) {
      onHistorySwitched(switched.recovered());
    } else if (input instanceof Input.SnapshotTaken taken) {
      node.log.snapshotTaken(taken.meta());
      node.emit(new Effect.Retain(node.pins.zxids()));
    } else if (input instanceof Input.LogPurged purged) {
      node.log.purgedUpTo(purged.baseZxid());
    }
  }

  // --- start ---------------------------------------------------------------------------------

  private void start(Recovered recovered) {
    started = true;
    if (refuses(recovered)) {
      return;
    }
    node.hardState.recover(recovered.hardState());
    node.log = new LogView(node.config.limits().tailCacheBytesMax(), recovered);
    if (recovered.snapshot() != null) {
      loadSnapshot(recovered.snapshot());
    }
    learnFromLog();
    if (!node.log.isWhole() && node.membership().members().size() == 1) {
      node.halt(
          "the log has damaged entries, and there is no other server that could have them; restore"
              + " the data directory: "
              + node.log.holes().values());
      return;
    }
    if (!node.committed().isConfiguredLike(node.config.configured())) {
      node.notice(
          "ensemble.servers lists %s, but the members are %s. The setting does not change the members; update it, or use quorate member"
              .formatted(node.config.configured().describe(), node.committed().describe()));
    }
    String damage = node.repair.describe();
    if (!damage.isEmpty()) {
      node.notice(damage);
    }
    node.roles.becomeSearching("started");
  }

  /** Whether the disk cannot be used. Then this node has stopped itself. */
  private boolean refuses(Recovered recovered) {
    if (recovered.hardState() == null && recovered.log().lastZxid() != Zxid.NONE) {
      node.halt(
          "the data directory has a log up to "
              + Zxid.format(recovered.log().lastZxid())
              + " but no valid identity record, so this server cannot know how it voted. Wipe the"
              + " data directory to join again");
      return true;
    }
    return false;
  }

  // --- membership ----------------------------------------------------------------------------

  private void learnFromLog() {
    Membership previous = node.log.previousMembership();
    if (previous != null) {
      node.hardState.learn(previous);
    }
  }

  /** Stops this server once its removal is on its disk, so that a restart stops it as well. */
  private boolean stopsAsRemoved() {
    Membership known = node.hardState.durable().membership();
    boolean replaced = node.hardState.isReplaced();
    if (known == null
        || known.member(node.id()) != null
        || (node.config.staysWhenRemoved() && !replaced)) {
      return false;
    }
    node.haltReason =
        "server %d was removed from the ensemble, whose members are %s%s. To use this machine again, delete its data directory and run quorate member add"
            .formatted(
                node.id(), known.describe(), replaced ? ", and another machine has its id" : "");
    node.emit(new Effect.Removed(node.haltReason));
    return true;
  }

  /**
   * Asks for links with the configured servers, the members and the removed servers. The configured
   * addresses always count, so that an operator can reconnect servers without a quorum.
   */
  private void connect() {
    Membership committed = node.committed();
    Membership newest = node.membership();
    if (committed.equals(connectedCommitted) && newest.equals(connectedNewest)) {
      return;
    }
    connectedCommitted = committed;
    connectedNewest = newest;
    Membership configured = node.config.configured();
    List<EnsembleMember> peers = new ArrayList<>(configured.members());
    for (List<EnsembleMember> known :
        List.of(newest.members(), committed.members(), committed.removed())) {
      for (EnsembleMember server : known) {
        if (newest.reconfigured() || configured.member(server.id()) == null) {
          peers.add(server);
        }
      }
    }
    peers.removeIf(server -> server.id() == node.id());
    node.peers.know(peers);
    node.emit(new Effect.Connect(peers));
  }

  // --- links ---------------------------------------------------------------------------------

  private void onPeerUp(int peer) {
    if (peer == node.id()) {
      return;
    }
    if (node.peers.isUp(peer)) {
      onPeerDown(peer, "it came up again");
    }
    node.peers.up(peer);
    node.send(peer, hello());
    if (!node.diskSpace.isAmple()) {
      node.send(peer, new Message.DiskReport(node.diskSpace));
    }
  }

  private void onDiskMeasured(DiskSpace space) {
    boolean news = space.level() != node.diskSpace.level();
    node.diskSpace = space;
    if (news) {
      String text =
          "disk space is %s: %d bytes are usable"
              .formatted(space.level().name().toLowerCase(Locale.ROOT), space.usableBytes());
      if (space.isAmple()) {
        node.remark(text);
      } else {
        node.notice(text);
      }
    }
    if (news && !space.isAmple()) {
      // May make room: the log behind a snapshot that is sent, or was, may be all that there is.
      node.pins.clear();
      node.emit(new Effect.Retain(List.of()));
    }
    if (news || !space.isAmple()) {
      for (int peer : node.peers.up()) {
        node.send(peer, new Message.DiskReport(space));
      }
    }
  }

  private void onPeerDown(int peer, String reason) {
    if (node.peers.isUp(peer)) {
      node.peers.down(peer);
      node.repair.onPeerDown(peer);
      node.snapshotRepair.onPeerDown(peer);
      node.role().onPeerDown(peer, reason);
    }
  }

  private Message.Hello hello() {
    HardState durable = node.hardState.durable();
    Membership known = node.hardState.current().membership();
    return new Message.Hello(
        durable.clusterId(),
        durable.incarnation(),
        durable.earlier(),
        node.founded(),
        durable.epoch(),
        known == null ? node.committed().at(0) : known);
  }

  /** Greets all peers again when a fact about this node has changed, other than the epoch. */
  private void sayHello() {
    Message.Hello now = hello();
    Message.Hello before = said;
    boolean news =
        before == null
            || before.clusterId() != now.clusterId()
            || before.incarnation() != now.incarnation()
            || before.founded() != now.founded()
            || before.membership().zxid() != now.membership().zxid();
    if (news) {
      said = now;
      for (int peer : node.peers.up()) {
        node.send(peer, now);
      }
    }
  }

  private void onHello(int from, Message.Hello hello) {
    boolean greeted = node.talksTo(from);
    if (node.peers.said(from, hello)) {
      node.notice(
          "two servers run as server "
              + from
              + " at the same time, probably on copies of one data directory; stop the wrong one"
              + " and wipe its directory");
    }
    long own = node.hardState.current().clusterId();
    if (!greeted) {
      node.send(from, hello());
    }
    if (hello.clusterId() == own && hasForgottenGrowth(from, hello)) {
      node.halt(
          "this data directory was written when server %d ran as a single server, but the ensemble has grown to %s. Start the server with an empty data directory and with these servers in ensemble.servers"
              .formatted(node.id(), hello.membership().describe()));
      return;
    }
    if (node.peers.isStranger(from) && !node.isOfOtherEnsemble(from)) {
      node.notice(
          "server %d is neither a known member nor in ensemble.servers of server %d; see quorate member add"
              .formatted(from, node.id()));
      return;
    }
    if (node.founded() && node.isOfOtherEnsemble(from)) {
      node.notice(
          "server "
              + from
              + " belongs to another ensemble ("
              + Long.toHexString(hello.clusterId())
              + ", here "
              + Long.toHexString(own)
              + "); it is ignored");
    }
    if (!node.founded()
        && !hello.founded()
        && !hello.membership().isConfiguredLike(node.config.configured())) {
      node.notice(diagnosis.difference(from, hello));
    }
    if (node.sameCluster(from) && hello.membership().zxid() != 0) {
      if (node.role() instanceof Leader && hello.membership().zxid() > node.membership().zxid()) {
        // A later leader has committed them. Old acks must not count for their majority.
        node.roles.becomeSearching("leadership lost: server " + from + " knows newer members");
      }
      // What a peer knows to be committed is committed.
      node.hardState.learn(hello.membership());
      if (node.committed().isDissolved() && !(node.role() instanceof Dissolved)) {
        node.roles.becomeSearching("server " + from + " has met another ensemble");
      }
    }
    rivals.meet(from);
    node.role().onHello(from);
  }

  /** A single voter cannot miss a change of the members, unless its disk went back in time. */
  private boolean hasForgottenGrowth(int peer, Message.Hello hello) {
    Membership own = node.membership();
    return !node.log.isUnfounded()
        && !own.reconfigured()
        && own.members().size() == 1
        && hello.membership().reconfigured()
        && hello.membership().isVoter(peer);
  }

  // --- messages ------------------------------------------------------------------------------

  private void receive(int from, Message message) {
    if (!node.peers.isUp(from)) {
      return;
    }
    if (message instanceof Message.Hello hello) {
      onHello(from, hello);
    } else if (message instanceof Message.DiskReport report) {
      node.peers.reported(from, report.space());
    } else if (message instanceof Message.FoundingOffer) {
      if (node.role() instanceof Looking && !node.founded()) {
        node.roles.becomeSearching("another server has offered to found the ensemble");
      }
      node.role().onMessage(from, message);
    } else if (node.sameCluster(from) && !(node.role() instanceof Dissolved)) {
      dispatch(from, message);
    } else if (message instanceof Message.NewLeader) {
      rivals.onServing(from);
    }
  }

  private void dispatch(int from, Message message) {
    if (message instanceof Message.PreVote question) {
      voter.onPreVote(from, question);
    } else if (message instanceof Message.VoteRequest request) {
      voter.onVoteRequest(from, request);
    } else if (message instanceof Message.NewLeader leader) {
      voter.onLeader(from, leader.epoch());
    } else if (message instanceof Message.Heartbeat heartbeat
        && !follows(from, heartbeat.epoch())) {
      voter.onLeader(from, heartbeat.epoch());
    } else if (message instanceof Message.EntriesWanted wanted) {
      node.repair.onWanted(from, wanted);
    } else if (message instanceof Message.EntriesFound found) {
      node.repair.onFound(from, found);
    } else if (message instanceof Message.SnapshotWanted wanted) {
      node.snapshotRepair.onWanted(from, wanted);
    } else if (message instanceof Message.SnapshotFound found) {
      node.snapshotRepair.onFound(from, found);
    } else {
      node.role().onMessage(from, message);
    }
  }

  private boolean follows(int leader, long epoch) {
    return node.role().leaderId() == leader && node.role().epoch() == epoch;
  }

  // --- completions ---------------------------------------------------------------------------

  private void onHistorySwitched(Recovered recovered) {
    if (refuses(recovered)) {
      return;
    }
    // The old history is gone whatever the role is now.
    node.log = new LogView(node.config.limits().tailCacheBytesMax(), recovered);
    node.staging.forget();
    loadSnapshot(Invariant.present(recovered.snapshot(), "the new history has no snapshot"));
  }

  private void loadSnapshot(SnapshotMeta snapshot) {
    node.emit(new Effect.LoadSnapshot(snapshot));
    if (!snapshot.isImported()) {
      node.hardState.learn(snapshot.membership());
    }
  }

  // --- status --------------------------------------------------------------------------------

  public ReplicaStatus status() {
    Role role = node.role();
    LogView log = node.log;
    return new ReplicaStatus(
        node.id(),
        role.name(),
        role.leaderId(),
        role.epoch(),
        role.serving(),
        log.durableZxid(),
        log.committedZxid(),
        log.snapshotZxid());
  }

  /** At the leader, the time that an entry made now would have; 0 elsewhere. */
  public long logTimeMillis() {
    return node.role().logTimeMillis();
  }

  /** Room for writes in the ensemble, as far as this replica knows. */
  public DiskSpace room() {
    return node.role().room();
  }

  /** The newest membership known to be committed; as configured before the ensemble is founded. */
  public Membership membership() {
    return node.committed();
  }

  /** Identifies the ensemble; 0 before this server belongs to one. */
  public long clusterId() {
    return node.hardState.durable().clusterId();
  }

  /** Of this server's present incarnation, as promised durably; 0 as long as it has none. */
  public long incarnation() {
    return node.hardState.durable().incarnation();
  }

  /** Why clients are not served, in one line for operators; null if they are. */
  public @Nullable String whyNotServing() {
    return diagnosis.whyNotServing();
  }

  /** Whether clients would be better off at another server, because this one does not keep up. */
  public boolean isBehind() {
    return node.role().isBehind();
  }

  /** What the leader has committed, as far as this replica heard; 0 without a leader. */
  public long leaderCommitZxid() {
    return node.role().leaderCommitZxid();
  }

  /** Entries of the own log behind {@code afterZxid}, up to and including {@code zxid}. */
  public long entriesAfter(long afterZxid, long zxid) {
    return node.log.entriesAfter(afterZxid, zxid);
  }

  /** Time of the last entry in the newest snapshot, milliseconds since 1970; 0 without one. */
  public long snapshotTimeMillis() {
    SnapshotMeta snapshot = node.log.snapshot();
    return snapshot == null ? 0 : snapshot.timeMillis();
  }

  /** The other servers in the order of their ids. */
  public List<PeerStatus> peers() {
    Membership membership = node.committed();
    List<PeerStatus> peers = new ArrayList<>();
    for (EnsembleMember member : membership.members()) { // no stream, because each turn comes here
      if (member.id() != node.id()) {
        peers.add(peer(member, membership));
      }
    }
    return peers;
  }

  private PeerStatus peer(EnsembleMember member, Membership membership) {
    Message.Hello hello = node.peers.hello(member.id());
    FollowerProgress progress = node.role().progressOf(member.id());
    PeerStatus.Sync sync = progress == null ? PeerStatus.Sync.NONE : progress.mode;
    boolean counts =
        member.voter()
            && (hello == null || node.counts(membership, member.id(), hello.incarnation()));
    return new PeerStatus(
        member.id(),
        member.voter(),
        node.peers.isUp(member.id()),
        sync,
        counts,
        progress == null ? Zxid.NONE : progress.matchedZxid,
        progress == null || sync == PeerStatus.Sync.NONE ? -1 : node.now() - progress.heardNanos);
  }

  /**
   * Describes a snapshot of the state after {@code zxid}.
   *
   * @param zxid delivered, not below the present snapshot
   * @param timeMillis log time of that entry
   */
  public SnapshotMeta snapshotMetaAt(
      long zxid, long timeMillis, int stateMachineVersion, long digest) {
    return node.log.metaAt(zxid, timeMillis, clusterId(), stateMachineVersion, digest);
  }
}
