package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells operators why this server does not serve. It only reads. */
final class Diagnosis {
  static final String WAITS_AS_REMOVED =
      "was removed from the ensemble, and serves no clients until it is added again. Stop this"
          + " server if you no longer need it";

  private final NodeState node;

  Diagnosis(NodeState node) {
    this.node = node;
  }

  /** One line; null if this server serves. */
  @Nullable String whyNotServing() {
    if (node.halted()) {
      return "stopped itself: " + node.haltReason;
    }
    Role role = node.role();
    if (role.serving()) {
      return null;
    }
    if (role instanceof Dissolved) {
      return Dissolved.REASON;
    }
    if (node.membership().member(node.id()) == null && node.committed().reconfigured()) {
      return WAITS_AS_REMOVED;
    }
    if (role instanceof Leader leader) {
      return leading(leader);
    }
    if (role instanceof Follower follower) {
      return synchronizing(follower);
    }
    return role instanceof Looking looking && node.founded() ? electing(looking) : founding();
  }

  private String leading(Leader leader) {
    return leader.isDraining()
        ? node.lastCause
        : "waits for a quorum to store the first entry of epoch " + leader.epoch();
  }

  private String synchronizing(Follower follower) {
    String again = follower.whySynchronizedAgain();
    String why = again == null ? "" : " (synchronization restarts: " + again + ")";
    String leader = "server " + follower.leaderId();
    return switch (follower.phase()) {
      case SETTLING -> "follows " + leader + ", and waits for its own disk" + why;
      case POSITION_TOLD ->
          "follows " + leader + ", which is choosing how to synchronize this server" + why;
      case STAGING ->
          "receives a snapshot from %s: %d of %d KiB are on disk%s"
              .formatted(
                  leader, node.staging.storedOffset() >> 10, node.staging.length() >> 10, why);
      case STREAM ->
          node.log.isWhole()
              ? "catches up with %s: has %s, the epoch begins at %s%s"
                  .formatted(
                      leader,
                      Zxid.format(node.log.durableZxid()),
                      Zxid.format(follower.epochZxid()),
                      why)
              : node.repair.describe();
    };
  }

  private String founding() {
    for (int peer : node.peers.up()) {
      Message.Hello hello = node.peers.hello(peer);
      if (hello != null && hello.membership().isDissolved()) {
        return "waits until server "
            + peer
            + " is wiped, because its ensemble has stopped for good";
      }
      if (hello != null && hello.founded()) {
        return hello.membership().member(node.id()) == null
            ? Unfounded.noMember(peer)
            : "joins an existing ensemble, and may vote after it has been synchronized";
      }
      if (hello != null && !hello.membership().isConfiguredLike(node.config.configured())) {
        return difference(peer, hello);
      }
    }
    if (node.witness != EnsembleMember.NOBODY) {
      return Unfounded.noMember(node.witness);
    }
    List<Integer> missing = new ArrayList<>();
    for (EnsembleMember member : node.membership().members()) {
      if (member.voter() && !node.isReachable(member.id())) {
        missing.add(member.id());
      }
    }
    if (!missing.isEmpty()) {
      return "has not joined an ensemble yet, and cannot reach voters " + missing;
    }
    if (Unfounded.awaitsOldLocks(node)) {
      return "waits until the restore is as old as session.timeout.max, so that the clients of the"
          + " old ensemble have given up their locks";
    }
    if (!Unfounded.hasListened(node)) {
      return "listens for calls of an existing ensemble before it founds one. Pauses of the process"
          + " and unfinished handshakes at the peer port prolong this";
    }
    String wrongClock = Unfounded.wrongClock(node.wallMillis);
    return wrongClock == null ? "founds the ensemble" : wrongClock;
  }

  /** Explains why two servers without a history cannot found an ensemble together. */
  String difference(int peer, Message.Hello hello) {
    return "the configured servers differ: here %s, at server %d %s"
        .formatted(node.config.configured().describe(), peer, hello.membership().describe());
  }

  private String electing(Looking looking) {
    Membership electorate = node.membership();
    List<Integer> wiped = new ArrayList<>();
    List<Integer> foreign = new ArrayList<>();
    int reachable = 0;
    for (EnsembleMember member : electorate.members()) {
      if (node.isOfOtherEnsemble(member.id())) {
        foreign.add(member.id());
      } else if (member.voter() && node.isReachable(member.id())) {
        reachable++;
        if (!counts(electorate, member.id())) {
          wiped.add(member.id());
        }
      }
    }
    int voters = electorate.voterCount();
    String present = reachable + " of " + voters + " voters reachable";
    if (!foreign.isEmpty()) {
      return "servers %s belong to another ensemble; %s. After a restore, start each server that has the old data with an empty data directory"
          .formatted(foreign, present);
    }
    if (voters - wiped.size() < electorate.majority()) {
      return "a majority of the voters lost its data (servers "
          + wiped
          + " do not vote), so no leader can be elected; give one of them its data directory back,"
          + " or found a new ensemble";
    }
    if (!node.log.isWhole()) {
      return "does not stand for election: " + node.repair.describe() + "; " + present;
    }
    if (!looking.mayStand()) {
      return node.isVoter()
          ? "does not vote yet, because it lost its data. It votes again when a leader has"
              + " synchronized it and recorded its new incarnation; "
              + present
          : "is an observer and waits for a leader; " + present;
    }
    return "waits for a leader: "
        + present
        + (wiped.isEmpty() ? "" : ", of which " + wiped + " lost their data and do not vote yet")
        + (reachable - wiped.size() < electorate.majority()
            ? "; " + electorate.majority() + " voting servers are needed"
            : "; last event: " + node.lastCause);
  }

  private boolean counts(Membership electorate, int id) {
    Message.Hello hello = node.peers.hello(id);
    long incarnation = hello == null ? node.hardState.durable().incarnation() : hello.incarnation();
    return node.counts(electorate, id, incarnation);
  }
}
