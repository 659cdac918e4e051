package io.quorate.server.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps from the current members to those that an operator wants. Each step is one
 * membership entry.
 *
 * <ol>
 *   <li>Add the new servers as observers, and remove the observers that are not wanted.
 *   <li>Promote one observer that should vote (a learner), once it has caught up.
 *   <li>Demote one voter, once enough others vote.
 * </ol>
 *
 * <p>A step changes at most one voter, so each majority before it overlaps each majority after it
 * (Ongaro, Consensus: Bridging Theory and Practice, section 4.1). A voter changes only if a
 * majority of the resulting voters has caught up, so that no step stops the writes.
 *
 * <p>A step may follow an outdated request, because a newer one is not applied yet. So the leader
 * appends at least one membership after each request, and applies it before the next step. A server
 * that sees this membership committed knows that no later step follows an older request.
 */
final class Reconfiguration {
  /** Removed servers are forgotten a day after the last removal or election. */
  private static final long REMOVED_KEPT_NANOS = 24 * 60 * 60 * 1_000_000_000L;

  private final NodeState node;
  private final Followers followers;

  /** The commit zxid at the last sample. A follower that has this entry has caught up. */
  private long recentZxid;

  /** The zxid of the request. A disk that lacks this entry may hang. */
  private long requestZxid;

  private long nextSampleNanos;
  private long forgetRemovedAtNanos;

  Reconfiguration(NodeState node, Followers followers) {
    this.node = node;
    this.followers = followers;
    nextSampleNanos = node.now();
    forgetRemovedAtNanos = node.now() + REMOVED_KEPT_NANOS;
  }

  /** Returns the membership after the next step; null if none is needed or possible now. */
  @Nullable Membership nextStep(Membership wanted) {
    requestZxid = wanted.zxid();
    if (node.now() - nextSampleNanos >= 0) {
      recentZxid = node.log.committedZxid();
      nextSampleNanos = node.now() + lagNanosMax();
    }
    Membership current = node.membership();
    boolean forgetsRemoved = node.now() - forgetRemovedAtNanos > 0;
    Membership next = withWantedObservers(current, wanted, forgetsRemoved);
    if (!next.equals(current)) {
      forgetRemovedAtNanos = node.now() + REMOVED_KEPT_NANOS;
      return next;
    }
    return Stream.concat(promotions(current, wanted), demotions(current, wanted))
        .filter(this::hasWorkingMajority)
        .findFirst()
        .orElse(current.zxid() < requestZxid ? current : null);
  }

  private long lagNanosMax() {
    return node.config.electionTimeoutMinNanos() / 2;
  }

  /** Makes all changes that do not affect a majority, which includes new addresses. */
  private static Membership withWantedObservers(
      Membership current, Membership wanted, boolean forgetsRemoved) {
    List<EnsembleMember> members = new ArrayList<>();
    List<EnsembleMember> removed = new ArrayList<>(forgetsRemoved ? List.of() : current.removed());
    for (EnsembleMember server : wanted.members()) {
      EnsembleMember member = current.member(server.id());
      members.add(member == null ? server.demoted() : member.withAddressOf(server));
      removed.removeIf(former -> former.id() == server.id());
    }
    for (EnsembleMember member : current.members()) {
      if (wanted.member(member.id()) == null) {
        // A voter stays until it is demoted.
        (member.voter() ? members : removed).add(member);
      }
    }
    int room = Membership.SERVERS_MAX - members.size();
    if (room < 0) {
      return current;
    }
    List<EnsembleMember> kept = removed.subList(Math.max(0, removed.size() - room), removed.size());
    return new Membership(current.zxid(), members, true, kept);
  }

  private Stream<Membership> promotions(Membership current, Membership wanted) {
    return current.members().stream()
        .filter(member -> !member.voter() && wanted.isVoter(member.id()) && hasCaughtUp(member))
        .map(learner -> current.with(learner.promoted(incarnationOf(learner))));
  }

  /** Servers that are behind come first. The leader comes last, because it has to hand over. */
  private Stream<Membership> demotions(Membership current, Membership wanted) {
    if (current.voterCount() <= wanted.voterCount()) {
      return Stream.empty();
    }
    return current.members().stream()
        .filter(member -> member.voter() && !wanted.isVoter(member.id()))
        .sorted(Comparator.comparing(this::hasCaughtUp).thenComparing(this::isLeader))
        .map(voter -> current.with(voter.demoted()));
  }

  private boolean hasWorkingMajority(Membership next) {
    long working =
        next.members().stream()
            .filter(
                member -> hasCaughtUp(member) && next.counts(member.id(), incarnationOf(member)))
            .count();
    return working >= next.majority();
  }

  private boolean hasCaughtUp(EnsembleMember member) {
    if (isLeader(member)) {
      return node.log.durableZxid() >= requestZxid;
    }
    FollowerProgress follower = followers.get(member.id());
    return follower.mode == PeerStatus.Sync.STREAM
        && !follower.lostData
        && follower.matchedZxid >= Math.max(recentZxid, requestZxid)
        && node.now() - follower.heardNanos < lagNanosMax();
  }

  private long incarnationOf(EnsembleMember member) {
    return isLeader(member)
        ? node.hardState.durable().incarnation()
        : followers.get(member.id()).incarnation;
  }

  private boolean isLeader(EnsembleMember member) {
    return member.id() == node.id();
  }
}
