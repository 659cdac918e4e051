package io.quorate.server.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Watches the disk space of the voters for one leader. The leader tells the others how much room a
 * quorum has, and hands over to a voter with more room than itself.
 *
 * <p>The ensemble has the room that a majority has at least. A voter without a link does not count,
 * so with two of three voters the smaller disk decides.
 */
final class LeaderSpace {
  /** A new leader stays for so many election timeouts before it hands over. */
  private static final int TIMEOUTS_BEFORE_HANDOVER = 2;

  private final NodeState node;
  private final Followers followers;
  private final long epoch;
  private final long startedNanos;
  private DiskSpace room = DiskSpace.UNKNOWN;
  private DiskSpace told = DiskSpace.UNKNOWN;

  LeaderSpace(NodeState node, Followers followers, long epoch) {
    this.node = node;
    this.followers = followers;
    this.epoch = epoch;
    startedNanos = node.now();
    shortSinceNanos = startedNanos;
  }

  /** When the disk of this leader became short of room; the last tick while it is not. */
  private long shortSinceNanos;

  /** What a majority of the voters has at least, as of the last tick. */
  DiskSpace room() {
    return room;
  }

  void onTick() {
    if (node.diskSpace.isAmple()) {
      shortSinceNanos = node.now();
    }
    room = reachedByMajority();
    if (room.level() != told.level()) {
      tell();
    }
  }

  private DiskSpace reachedByMajority() {
    List<DiskSpace> spaces = new ArrayList<>();
    Membership membership = node.membership();
    for (EnsembleMember member : membership.members()) {
      if (member.voter() && (member.id() == node.id() || node.peers.isUp(member.id()))) {
        spaces.add(spaceOf(member.id()));
      }
    }
    spaces.sort(
        Comparator.comparing(DiskSpace::level)
            .thenComparing(DiskSpace::usableBytes, Comparator.reverseOrder()));
    int needed = Math.min(membership.majority(), spaces.size());
    return needed == 0 ? node.diskSpace : spaces.get(needed - 1);
  }

  private DiskSpace spaceOf(int id) {
    return id == node.id() ? node.diskSpace : node.peers.space(id);
  }

  /** With each heartbeat: tells the room while it is short, and once when it is ample again. */
  void tell() {
    if (room.isAmple() && told.isAmple()) {
      return;
    }
    told = room;
    followers.broadcast(new Message.WriteRoom(epoch, room));
  }

  /** Whether a voter that has all committed entries has more room than this leader. */
  boolean isBetterElsewhere() {
    long timeout = TIMEOUTS_BEFORE_HANDOVER * node.config.electionTimeoutMaxNanos();
    // The other disks may be filling, too, and not measured yet.
    long settling = node.config.electionTimeoutMinNanos();
    if (node.now() - startedNanos < timeout || node.now() - shortSinceNanos < settling) {
      return false;
    }
    Membership membership = node.membership();
    return followers.all().stream()
        .anyMatch(
            follower ->
                membership.isVoter(follower.peer)
                    && follower.mode == PeerStatus.Sync.STREAM
                    && follower.matchedZxid >= node.log.committedZxid()
                    && node.counts(membership, follower.peer, follower.incarnation)
                    && node.peers.space(follower.peer).isBetterThan(node.diskSpace));
  }
}
