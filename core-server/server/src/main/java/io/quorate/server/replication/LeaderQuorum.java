package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.quorum.Majority;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * What a majority of the voters has reached, as one leader sees it: durable entries, answered
 * rounds, signs of life. Observers never count, and neither does a server that has lost data.
 */
final class LeaderQuorum {
  private final NodeState node;
  private final Followers followers;

  LeaderQuorum(NodeState node, Followers followers) {
    this.node = node;
    this.followers = followers;
  }

  /** The greatest zxid of this leader's chain that a majority has durable. */
  long durableZxid() {
    return reached(this::durableAt);
  }

  private long durableAt(EnsembleMember member) {
    if (isSelf(member)) {
      return counts(member, node.hardState.durable().incarnation())
          ? node.log.durableZxid()
          : Zxid.NONE;
    }
    FollowerProgress follower = followers.get(member.id());
    return counts(member, follower.incarnation) ? follower.matchedZxid : Zxid.NONE;
  }

  /** Whether the disk of this leader counts for a majority. */
  boolean countsItself() {
    EnsembleMember self = node.membership().member(node.id());
    return self != null && self.voter() && counts(self, node.hardState.durable().incarnation());
  }

  /** The followers whose acknowledgements count, and whose logs grow with that of this leader. */
  List<Message.CountedVoter> countedFollowers() {
    List<Message.CountedVoter> voters = new ArrayList<>();
    for (FollowerProgress follower : followers.all()) {
      if (isCounted(follower)) {
        voters.add(new Message.CountedVoter(follower.peer, follower.incarnation));
      }
    }
    return voters;
  }

  private boolean isCounted(FollowerProgress follower) {
    EnsembleMember member = node.membership().member(follower.peer);
    return member != null
        && member.voter()
        && follower.mode == PeerStatus.Sync.STREAM
        && !follower.isBehindASnapshot()
        && counts(member, follower.incarnation);
  }

  /**
   * Whether this leader knows of all commits that happened before that round began.
   *
   * <p>A follower commits with the disks of the voters that a {@link Message.LeaderAck} names. Each
   * of them reports its durable zxid with its answer to the round. So the leader knows enough once
   * all voters that it has named for an uncommitted entry have answered.
   */
  boolean knowsCommitsBefore(long round) {
    long committedZxid = node.log.committedZxid();
    for (FollowerProgress follower : followers.all()) {
      if (follower.countedForZxid > committedZxid && !hasReported(follower, round)) {
        return false;
      }
    }
    // After a promotion, this leader needs more disks for a commit than the followers did.
    return committedZxid >= node.membership().zxid();
  }

  /** Whether a voter has answered that round, and cannot have forgotten a commit. */
  private boolean hasReported(FollowerProgress follower, long round) {
    long knownZxid = Math.max(follower.matchedZxid, node.log.committedZxid());
    return follower.round >= round
        && isCounted(follower)
        && knownZxid >= follower.countedBeforeSyncZxid;
  }

  /** The newest round that a majority has answered. */
  long round(Rounds rounds) {
    return reached(member -> answered(member, rounds));
  }

  private long answered(EnsembleMember member, Rounds rounds) {
    if (isSelf(member)) {
      return rounds.begun();
    }
    FollowerProgress follower = followers.get(member.id());
    return counts(member, follower.incarnation) ? follower.round : 0;
  }

  /** Whether a majority was heard of within the longest silence that an election waits for. */
  boolean heard() {
    return reached(member -> heardRecently(member) ? 1 : 0) > 0;
  }

  private boolean heardRecently(EnsembleMember member) {
    if (isSelf(member)) {
      return true;
    }
    FollowerProgress follower = followers.get(member.id());
    boolean mayCount = follower.incarnation == 0 || counts(member, follower.incarnation);
    long silence = node.now() - follower.heardNanos;
    return mayCount && silence < node.config.electionTimeoutMaxNanos();
  }

  /** Whether a majority has a disk that syncs quickly, as far as this leader can tell. */
  boolean isFast() {
    boolean ownIsFast = node.storage.stalledNanos(node.now()) < node.config.fastSyncNanosMax();
    return reached(member -> (isSelf(member) ? ownIsFast : isFast(member)) ? 1 : 0) > 0;
  }

  /**
   * Whether the followers have shown since that time that they can write without this leader. A
   * follower that waits for the leader's disk has nothing to write, so it needs no proof.
   */
  boolean writesWithoutLeader(long sinceNanos) {
    return reached(member -> hasWritten(member, sinceNanos) && isFast(member) ? 1 : 0) > 0;
  }

  /** Like {@link #writesWithoutLeader}, but at any speed. */
  boolean writesSlowlyWithoutLeader(long sinceNanos) {
    return reached(member -> hasWritten(member, sinceNanos) && heardRecently(member) ? 1 : 0) > 0;
  }

  private boolean hasWritten(EnsembleMember member, long sinceNanos) {
    if (isSelf(member)) {
      return false;
    }
    FollowerProgress follower = followers.get(member.id());
    return (follower.waitsOnlyForRead() || follower.hasSyncedSince(sinceNanos))
        && counts(member, follower.incarnation);
  }

  private boolean isFast(EnsembleMember member) {
    FollowerProgress follower = followers.get(member.id());
    return follower.isFasterThan(node.config.fastSyncNanosMax(), node.now())
        && counts(member, follower.incarnation);
  }

  private boolean isSelf(EnsembleMember member) {
    return member.id() == node.id();
  }

  private boolean counts(EnsembleMember member, long incarnation) {
    return !followers.hasLostData(member.id())
        && node.counts(node.membership(), member.id(), incarnation);
  }

  private long reached(ToLongFunction<EnsembleMember> byVoter) {
    List<EnsembleMember> members = node.membership().members();
    long[] reached = new long[members.size()];
    int voters = 0;
    for (EnsembleMember member : members) { // no stream, because each acknowledgement comes here
      if (member.voter()) {
        reached[voters++] = byVoter.applyAsLong(member);
      }
    }
    return Majority.reachedByMajority(Arrays.copyOf(reached, voters));
  }
}
