package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.quorum.Majority;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower commit an entry without waiting for the leader to say so, as a learner in Paxos
 * does. This saves the follower's clients one round trip.
 *
 * <p>The follower counts the acknowledgements itself. With three voters, the leader's disk and its
 * own disk are a majority. With more voters, and at an observer, the other followers send their
 * acknowledgements too. The leader says whose acknowledgements count. See ADR 0031.
 */
final class FollowerQuorum {
  private final NodeState node;
  private final int leader;
  private final long epoch;

  /** The newest acknowledgement of each other follower on its present link. */
  private final Map<Integer, Message.PeerAck> peerAcks = new TreeMap<>();

  private Message.@Nullable LeaderAck leaderAck;

  /** The newest entry that this server has acknowledged to the other followers. */
  private long acknowledgedZxid;

  FollowerQuorum(NodeState node, int leader, long epoch) {
    this.node = node;
    this.leader = leader;
    this.epoch = epoch;
  }

  /** Whether a follower cannot find a majority without the acknowledgements of other followers. */
  static boolean needsPeerAcks(boolean isVoter, int majority) {
    return !isVoter || majority > 2;
  }

  void onLeaderAck(Message.LeaderAck ack) {
    leaderAck = ack;
  }

  void onPeerAck(int peer, Message.PeerAck ack) {
    if (ack.epoch() == epoch) {
      peerAcks.put(peer, ack);
    }
  }

  /** The peer may come back without the entries that it has acknowledged. */
  void onPeerDown(int peer) {
    peerAcks.remove(peer);
  }

  /**
   * Returns the newest entry that the leader and enough followers have on their disks. The own log
   * must be a prefix of the leader's log.
   */
  long committedZxid() {
    Message.LeaderAck ack = leaderAck;
    if (ack == null) {
      return Zxid.NONE;
    }
    List<Message.CountedVoter> voters = ack.voters();
    long[] durable = new long[voters.size()];
    for (int i = 0; i < durable.length; i++) {
      durable[i] = durableAt(voters.get(i));
    }
    long atFollowers = Majority.reachedBy(ack.majority() - 1, durable);
    // Never beyond the leader's acknowledgement, because linearizable reads wait only for that.
    return Math.min(atFollowers, ack.durableZxid());
  }

  private long durableAt(Message.CountedVoter voter) {
    if (voter.equals(self())) {
      return node.log.durableZxid();
    }
    Message.PeerAck ack = peerAcks.get(voter.id());
    return ack != null && ack.incarnation() == voter.incarnation() ? ack.durableZxid() : Zxid.NONE;
  }

  private Message.CountedVoter self() {
    return new Message.CountedVoter(node.id(), node.hardState.durable().incarnation());
  }

  /**
   * Acknowledges the durable entries to the followers that need it. The own log must be a prefix of
   * the leader's log.
   *
   * @param leaderCommitZxid the leader tells all followers of the entries up to here
   */
  void acknowledge(long leaderCommitZxid) {
    Message.LeaderAck ack = leaderAck;
    long durableZxid = node.log.durableZxid();
    if (ack == null
        || durableZxid <= Math.max(acknowledgedZxid, leaderCommitZxid)
        || !ack.voters().contains(self())) {
      return;
    }
    acknowledgedZxid = durableZxid;
    Message message = new Message.PeerAck(epoch, self().incarnation(), durableZxid);
    for (EnsembleMember member : node.membership().members()) {
      if (member.id() != node.id()
          && member.id() != leader
          && needsPeerAcks(member.voter(), ack.majority())) {
        node.send(member.id(), message);
      }
    }
  }
}
