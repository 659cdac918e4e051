package io.quorate.server.replication;

import io.quorate.data.internal.ClusterId;
import io.quorate.server.base.Invariant;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Has no history. If the ensemble does not exist yet, it is founded when all configured voters are
 * connected and none of them has a history. If it exists and names this server as a member, the
 * server takes its cluster id and waits until a leader synchronizes it. Its votes do not count
 * before that.
 *
 * <p>The configuration may be outdated. Each voter therefore listens for a while before the
 * founding, so that members that it does not know can call it. Only its {@link ListeningTime}
 * counts. {@link Rivals} handles members that call too late. The first epoch comes from the {@link
 * EpochClock}.
 *
 * <p>The founder is the voter with the lowest id. It draws and saves a cluster id and offers it to
 * the others. Each of them saves it with an incarnation of its own, and answers with that. Then the
 * founder stands in an ordinary election in which these incarnations count. After a crash at any
 * point, the next attempt continues or replaces the identities on the disks.
 *
 * <p>The founder may have an imported state, which counts as no history. The record of the first
 * epoch follows it, and the others receive it like any snapshot. The import has drawn the cluster
 * id, so that copies of one import recognize each other.
 */
final class Unfounded implements Role {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final NodeState node;

  /** Whether this server founds the ensemble. */
  private boolean founding;

  /** Incarnations of the voters that granted. This server is the first one. */
  private final TreeMap<Integer, Long> grants = new TreeMap<>();

  private long nextOfferNanos;
  private boolean warnedOfClock;

  Unfounded(NodeState node) {
    this.node = node;
  }

  @Override
  public ReplicaStatus.Role name() {
    return ReplicaStatus.Role.UNFOUNDED;
  }

  @Override
  public long epoch() {
    return node.hardState.durable().epoch();
  }

  @Override
  public void onTick() {
    if (node.founded()) {
      node.roles.becomeSearching("this server has learned the members of its ensemble");
      return;
    }
    if (!grants.isEmpty() && node.now() - nextOfferNanos >= 0) {
      sendOffers();
    }
    if (!grants.isEmpty()) {
      standIfAllGranted();
    }
  }

  @Override
  public void onPeerDown(int peer, String reason) {
    if (configured().isVoter(peer)) {
      founding = false;
      grants.clear();
    }
  }

  private Membership configured() {
    return node.config.configured();
  }

  /** Joins an existing ensemble, or founds one if all voters are connected. */
  @Override
  public void endStep() {
    if (node.founded() || !node.atRest()) {
      return;
    }
    boolean exists = false;
    for (int peer : node.peers.up()) {
      Message.Hello hello = node.peers.hello(peer);
      if (node.halted() || hello == null || !hello.founded() || hello.clusterId() == 0) {
        continue;
      }
      if (hello.membership().isDissolved()) {
        continue; // that ensemble must not take this server with it
      }
      exists = true;
      founding = false;
      grants.clear();
      if (refusesFor(hello.clusterId(), "server " + peer + " belongs to an existing ensemble")) {
        return;
      }
      if (hello.membership().member(node.id()) != null) {
        join(hello, node.peers.isStranger(peer));
        return;
      }
      if (node.witness == EnsembleMember.NOBODY && node.peers.isStranger(peer)) {
        node.witness = peer;
        node.notice("this server " + noMember(peer));
      }
    }
    boolean complete =
        configured().members().stream()
            .allMatch(member -> !member.voter() || node.isReachable(member.id()));
    if (!exists && !founding && lowestVoter() == node.id() && complete && mayFound()) {
      found();
    }
  }

  static String noMember(int peer) {
    return "is not a member of the ensemble of server %d, and founds no second one. Run quorate member add, or give a separate ensemble its own peer.secret or peer.port"
        .formatted(peer);
  }

  private boolean mayFound() {
    return hasListened(node) && node.witness == EnsembleMember.NOBODY && !awaitsOldLocks(node);
  }

  /**
   * Whether this server has a restored state, and clients may still rely on locks that the restore
   * has ended. The wait also ends after its time has passed here, in case the clock went back.
   */
  static boolean awaitsOldLocks(NodeState node) {
    long clusterId = node.hardState.current().clusterId();
    long ageMillis = node.wallMillis - ClusterId.createdMillis(clusterId);
    long waitedNanos = Math.max(node.now(), ageMillis * NANOS_PER_MILLI);
    return !node.log.isEmpty()
        && ClusterId.hasEndedSessions(clusterId)
        && waitedNanos < node.config.restoreDelayNanos();
  }

  static boolean hasListened(NodeState node) {
    return node.listening.nanos() >= node.config.foundingDelayNanos();
  }

  /** Explains why no ensemble can begin at this time; null if one can. */
  static @Nullable String wrongClock(long wallMillis) {
    long epoch = EpochClock.epochAt(wallMillis);
    return epoch > 0 && epoch <= EpochClock.FIRST_EPOCH_MAX
        ? null
        : "founds no ensemble, because the first fencing token comes from the clock: expected a time from 2020 to 2087, found %d s since 1970. Set the clock"
            .formatted(wallMillis / 1_000);
  }

  private boolean isClockRight() {
    String wrong = wrongClock(node.wallMillis);
    if (wrong != null && !warnedOfClock) {
      warnedOfClock = true;
      node.notice("this server " + wrong);
    }
    return wrong == null;
  }

  /**
   * @param unlisted whether the configuration lacks that member
   */
  private void join(Message.Hello member, boolean unlisted) {
    if (node.hardState.current().clusterId() == member.clusterId()) {
      return;
    }
    HardState joined = identity(member.clusterId());
    if (member.membership().reconfigured() || unlisted) {
      // Older memberships may not name this server, and must not look like its removal.
      joined = joined.withMembership(member.membership(), node.id());
    }
    node.hardState.save(joined, () -> {});
  }

  /** An imported state would be lost in an ensemble that is founded without it. */
  private boolean refusesFor(long clusterId, String why) {
    if (node.log.isEmpty() || node.hardState.current().clusterId() == clusterId) {
      return false;
    }
    node.halt(
        "this data directory holds a restored or imported state, but %s without it. Only server %d may have such a state, and only in a new ensemble. See docs/operations/backup.md"
            .formatted(why, lowestVoter()));
    return true;
  }

  /** An empty ensemble would hide the data that this server was meant to take over. */
  private boolean lacksImport(long clusterId) {
    if (!node.config.needsImport() || ClusterId.isRestored(clusterId)) {
      return false;
    }
    node.halt(
        "this machine has data of ZooKeeper, but server %d would found an empty ensemble. Stop all servers, give that server a copy of version-2, and delete its data directory. To begin without the data, move version-2 away. See docs/operations/migrate-from-zookeeper.md"
            .formatted(lowestVoter()));
    return true;
  }

  /** Begins a new incarnation in that ensemble. Earlier promises still bind it. */
  private HardState identity(long clusterId) {
    HardState known = node.hardState.current();
    return new HardState(
        clusterId, node.drawIdentity(), known.epoch(), known.votedFor(), known.membership());
  }

  private int lowestVoter() {
    return configured().members().stream()
        .filter(EnsembleMember::voter)
        .findFirst()
        .orElseThrow()
        .id();
  }

  private void found() {
    if (!isClockRight()) {
      return;
    }
    HardState founder = node.hardState.current();
    // Another id of an empty server may come from joining an ensemble that still exists.
    if (founder.clusterId() == 0
        || (node.log.isEmpty() && founder.clusterId() != node.drawnClusterId)) {
      node.drawnClusterId = ClusterId.create(node.wallMillis, node.drawIdentity(), false);
      founder = identity(node.drawnClusterId);
    }
    if (lacksImport(founder.clusterId())) {
      return;
    }
    founding = true;
    node.hardState.save(founder, this::offer);
  }

  private void offer() {
    if (founding) {
      grants.put(node.id(), node.hardState.durable().incarnation());
      sendOffers();
      standIfAllGranted();
    }
  }

  private void sendOffers() {
    nextOfferNanos = node.now() + node.config.heartbeatNanos();
    for (EnsembleMember member : configured().members()) {
      if (member.voter() && !grants.containsKey(member.id())) {
        node.send(
            member.id(),
            new Message.FoundingOffer(node.hardState.durable().clusterId(), configured()));
      }
    }
  }

  @Override
  public void onMessage(int from, Message message) {
    if (message instanceof Message.FoundingOffer offer) {
      onOffer(from, offer);
    } else if (message instanceof Message.FoundingGrant grant) {
      onGrant(from, grant);
    }
  }

  private void onOffer(int from, Message.FoundingOffer offer) {
    boolean legal =
        from == lowestVoter()
            && offer.clusterId() != 0
            && offer.configured().isConfiguredLike(configured())
            && configured().isVoter(node.id());
    if (!legal || node.founded() || !node.atRest() || !mayFound()) {
      return;
    }
    if (refusesFor(offer.clusterId(), "server " + from + " founds one")
        || lacksImport(offer.clusterId())) {
      return;
    }
    Runnable grant = () -> sendGrant(from, offer.clusterId());
    if (node.hardState.current().clusterId() != offer.clusterId()) {
      node.hardState.save(identity(offer.clusterId()), grant);
    } else if (node.hardState.durable().clusterId() == offer.clusterId()) {
      grant.run();
    }
  }

  private void sendGrant(int founder, long clusterId) {
    HardState durable = node.hardState.durable();
    if (durable.clusterId() == clusterId && !node.founded()) {
      node.send(founder, new Message.FoundingGrant(clusterId, durable.incarnation()));
    }
  }

  private void onGrant(int from, Message.FoundingGrant grant) {
    if (grants.isEmpty()
        || grant.clusterId() != node.hardState.durable().clusterId()
        || grant.incarnation() == 0
        || !configured().isVoter(from)) {
      return;
    }
    grants.put(from, grant.incarnation());
    standIfAllGranted();
  }

  private void standIfAllGranted() {
    if (grants.size() < configured().voterCount() || !isClockRight()) {
      return;
    }
    Invariant.check(node.log.isUnfounded(), "a founder with a history");
    Membership electorate = configured();
    long epoch = node.hardState.current().epoch();
    for (EnsembleMember member : configured().members()) {
      Long incarnation = grants.get(member.id());
      if (incarnation != null) {
        electorate = electorate.withIncarnation(member.id(), incarnation);
      }
      Message.Hello hello = node.peers.hello(member.id());
      epoch = hello == null ? epoch : Math.max(epoch, hello.epoch());
    }
    long byClock = EpochClock.epochAt(node.wallMillis);
    if (epoch >= byClock && epoch < byClock + EpochClock.LEAD_MAX) {
      return; // waits for the clock, so that the next ensemble begins above this one
    }
    node.roles.becomeFoundingCandidate(Math.max(epoch + 1, byClock), electorate);
  }
}
