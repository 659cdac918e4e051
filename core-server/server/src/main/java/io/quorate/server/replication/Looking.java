package io.quorate.server.replication;

import static io.quorate.server.replication.EnsembleMember.NOBODY;

import io.quorate.server.base.Invariant;
import io.quorate.server.replication.quorum.VoteTally;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a leader. First it asks the others whether they would vote for it (pre-vote). If a
 * majority would, it stands for election in a new epoch. A server whose vote does not count waits
 * for a leader.
 *
 * <p>The timeout of an election does not run while a vote is being saved. Otherwise, servers with
 * slow disks would begin a new election before the last one could end.
 */
final class Looking implements Role {
  private enum Stage {
    /** Asks the others whether they would vote for it. */
    PRE_VOTE,
    /** Stands for election and collects votes. */
    VOTE,
    /** Has voted for another server, or may not stand. */
    WAIT
  }

  /** How long a server that is low on disk space lets others stand first. */
  private static final int TIMEOUTS_OF_YIELDING = 2;

  private final NodeState node;
  private final long startedNanos;

  /** When it asks around again. */
  private long nextAskNanos;

  private Stage stage = Stage.WAIT;

  /** The candidate that got this node's vote and may still become the leader. */
  private int votedFor = NOBODY;

  private long voteBindsUntilNanos;

  /** When it tells its candidate again that the vote is being saved. */
  private long nextPendingNanos;

  /** Counts pre-votes; replies to earlier ones do not count. */
  private long round;

  private VoteTally tally = new VoteTally(1);

  /** The servers whose answers the tally collects. */
  private Membership asked;

  /** The epoch that it stands for, or in which it gave its vote. */
  private long epoch;

  private long greatestEpochHeard;

  /** The configured members in the election of the founding; null in every other election. */
  private @Nullable Membership founding;

  private boolean roll;
  private boolean waitsForSlowVoters;

  private Looking(NodeState node) {
    this.node = node;
    startedNanos = node.now();
    asked = node.membership();
  }

  static Looking searching(NodeState node) {
    return new Looking(node);
  }

  static Looking voterOf(NodeState node, int candidate, long epoch) {
    Looking looking = new Looking(node);
    looking.votedFor = candidate;
    looking.epoch = epoch;
    return looking;
  }

  static Looking candidate(NodeState node, long epoch, Membership electorate, boolean roll) {
    Looking looking = new Looking(node);
    looking.stage = Stage.VOTE;
    looking.epoch = epoch;
    looking.founding = node.founded() ? null : electorate;
    looking.roll = roll;
    return looking;
  }

  @Override
  public ReplicaStatus.Role name() {
    return ReplicaStatus.Role.LOOKING;
  }

  @Override
  public long epoch() {
    return node.hardState.durable().epoch();
  }

  @Override
  public boolean hearsOtherLeader(int candidate) {
    if (stage == Stage.VOTE) {
      return true;
    }
    return votedFor != NOBODY
        && votedFor != candidate
        && (isSavingVote() || node.now() - voteBindsUntilNanos < 0);
  }

  /** Stops waiting for a candidate that sends pre-votes again, because it has lost its election. */
  void stopWaitingFor(int candidate) {
    if (candidate == votedFor) {
      votedFor = NOBODY;
      restartShort();
    }
  }

  @Override
  public void begin() {
    if (stage == Stage.VOTE) {
      stand();
    } else if (votedFor != NOBODY) {
      vote(votedFor, this::sendVote);
    } else {
      askAround();
    }
  }

  private void vote(int candidate, Runnable then) {
    restartLong();
    long startNanos = node.now();
    nextPendingNanos = startNanos + node.config.heartbeatNanos();
    node.hardState.vote(
        epoch,
        candidate,
        () -> {
          nextAskNanos += node.now() - startNanos;
          voteBindsUntilNanos = node.now() + node.config.electionTimeoutMinNanos();
          then.run();
        });
  }

  private boolean isSavingVote() {
    return (stage == Stage.VOTE || votedFor != NOBODY) && node.hardState.isSaving();
  }

  /** Keeps the candidate waiting, unless the disk hangs. */
  private void sendVotePending() {
    if (votedFor != NOBODY
        && node.now() - nextPendingNanos >= 0
        && !node.storage.hangs(node.now())) {
      nextPendingNanos = node.now() + node.config.heartbeatNanos();
      node.send(votedFor, new Message.VotePending(epoch));
    }
  }

  private void restartLong() {
    long min = node.config.electionTimeoutMinNanos();
    nextAskNanos = node.now() + node.randomNanos(min, node.config.electionTimeoutMaxNanos());
  }

  private void restartShort() {
    long min = node.config.electionTimeoutMinNanos();
    nextAskNanos = node.now() + node.randomNanos(min / 4, min / 2);
  }

  /**
   * Whether it may stand for election: its vote counts, and it can send every entry of its log. A
   * voter also stands while its demotion is not committed, because it may have the longest log.
   */
  boolean mayStand() {
    long incarnation = node.hardState.durable().incarnation();
    boolean isBeingDemoted =
        !node.membership().isVoter(node.id())
            && node.counts(node.committed(), node.id(), incarnation);
    return node.log.isWhole() && (ownVoteCounts() || isBeingDemoted);
  }

  private boolean ownVoteCounts() {
    return node.counts(node.membership(), node.id(), node.hardState.durable().incarnation());
  }

  @Override
  public void onTick() {
    if (isSavingVote()) {
      sendVotePending();
      return;
    }
    if (node.now() - nextAskNanos < 0) {
      return;
    }
    if (!node.founded()) {
      node.roles.becomeSearching("the attempt to found the ensemble failed");
      return;
    }
    votedFor = NOBODY;
    askAround();
  }

  @Override
  public void onReady() {
    if (stage == Stage.WAIT && votedFor == NOBODY) {
      askAround();
    }
  }

  @Override
  public void onPeerDown(int peer, String reason) {
    if (peer == votedFor) {
      votedFor = NOBODY;
      if (node.founded()) {
        askAround();
      }
    } else if (stage == Stage.VOTE) {
      decide();
    }
  }

  @Override
  public void onHello(int peer) {
    if (stage != Stage.WAIT && !electorate().isConfiguredLike(asked)) {
      askAround(); // the peer has told of other members
    } else if (stage == Stage.PRE_VOTE) {
      sendPreVote(peer);
    } else if (stage == Stage.VOTE && node.hardState.durable().epoch() == epoch) {
      sendVoteRequest(peer);
    } else if (stage == Stage.WAIT && votedFor == NOBODY) {
      askAround();
    }
  }

  private void askAround() {
    restartShort();
    stage = Stage.WAIT;
    boolean yields = node.leaving || yieldsForSpace();
    if (!mayStand() || yields || !node.atRest() || node.storage.hangs(node.now())) {
      return;
    }
    stage = Stage.PRE_VOTE;
    round++;
    founding = null;
    roll = false;
    greatestEpochHeard = node.hardState.current().epoch();
    beginTally();
    if (ownVoteCounts()) {
      tally.note(node.id(), true);
    }
    for (EnsembleMember member : asked.members()) {
      sendPreVote(member.id());
    }
    standIfWon();
  }

  /**
   * Whether it lets another voter with more disk space stand first. That one may lack entries, so
   * this ends after a while.
   */
  private boolean yieldsForSpace() {
    DiskSpace own = node.diskSpace;
    long timeout = TIMEOUTS_OF_YIELDING * node.config.electionTimeoutMaxNanos();
    if (own.isAmple() || node.now() - startedNanos >= timeout) {
      return false;
    }
    Membership membership = node.membership();
    return node.peers.up().stream()
        .anyMatch(peer -> membership.isVoter(peer) && node.peers.space(peer).isBetterThan(own));
  }

  private void sendPreVote(int peer) {
    if (peer != node.id() && node.membership().isVoter(peer) && node.sameCluster(peer)) {
      node.send(peer, new Message.PreVote(round, round == 1, node.log.lastZxid()));
    }
  }

  /**
   * Compares this server with a peer that looks for a leader, too.
   *
   * @return whether this server wins a tie
   */
  boolean outranks(int peer, Message.PreVote theirs) {
    boolean ties = theirs.first() && mayStand() && stage != Stage.WAIT;
    boolean outranked = ties && theirs.lastZxid() == node.log.lastZxid() && node.id() > peer;
    if ((outranked || theirs.lastZxid() < node.log.lastZxid()) && stage == Stage.PRE_VOTE) {
      // It may have refused this node because it still heard of the leader then.
      sendPreVote(peer);
    }
    return outranked;
  }

  @Override
  public void onMessage(int from, Message message) {
    if (message instanceof Message.PreVoteReply reply) {
      onPreVoteReply(from, reply);
    } else if (message instanceof Message.VoteReply reply) {
      onVoteReply(from, reply);
    } else if (message instanceof Message.VotePending pending
        && stage == Stage.VOTE
        && pending.epoch() == epoch) {
      onVotePending();
    }
  }

  /**
   * If a majority has answered, another candidate may win without the slow voter. That is not
   * certain, so every second ballot waits.
   */
  private void onVotePending() {
    if (waitsForSlowVoters || !tally.isAnsweredByMajority()) {
      restartLong();
    } else {
      node.skippedSlowVoter = true;
    }
  }

  private void onPreVoteReply(int from, Message.PreVoteReply reply) {
    greatestEpochHeard = Math.max(greatestEpochHeard, reply.epoch());
    if (stage != Stage.PRE_VOTE || reply.round() != round) {
      return;
    }
    if (reply.granted() && node.counts(node.membership(), from, reply.incarnation())) {
      tally.note(from, true);
      standIfWon();
    }
  }

  private void standIfWon() {
    if (tally.isWon()) {
      stage = Stage.VOTE;
      epoch = Math.max(greatestEpochHeard, node.hardState.current().epoch()) + 1;
      stand();
    }
  }

  private void stand() {
    waitsForSlowVoters = node.skippedSlowVoter;
    node.skippedSlowVoter = false;
    beginTally();
    long candidacy = epoch;
    vote(node.id(), () -> askForVotes(candidacy));
  }

  private void beginTally() {
    asked = electorate();
    tally = new VoteTally(asked.voterCount());
  }

  private Membership electorate() {
    return founding == null ? node.membership() : founding;
  }

  private void sendVote() {
    if (votedFor != NOBODY) {
      HardState durable = node.hardState.durable();
      node.send(
          votedFor, new Message.VoteReply(epoch, true, durable.epoch(), durable.incarnation()));
    }
  }

  private void askForVotes(long candidacy) {
    if (stage == Stage.VOTE && candidacy == epoch) {
      Invariant.check(node.atRest(), "stands while its own writes are under way");
      for (EnsembleMember member : electorate().members()) {
        sendVoteRequest(member.id());
      }
      note(node.id(), true, node.hardState.durable().incarnation());
    }
  }

  private void sendVoteRequest(int peer) {
    if (peer != node.id() && electorate().isVoter(peer) && node.sameCluster(peer)) {
      node.send(peer, new Message.VoteRequest(epoch, node.log.lastZxid(), roll));
    }
  }

  private void onVoteReply(int from, Message.VoteReply reply) {
    greatestEpochHeard = Math.max(greatestEpochHeard, reply.promised());
    if (stage != Stage.VOTE || reply.epoch() != epoch) {
      return;
    }
    note(from, reply.granted(), reply.incarnation());
  }

  private void note(int voter, boolean granted, long incarnation) {
    if (electorate().isVoter(voter)) {
      tally.note(voter, granted && node.counts(electorate(), voter, incarnation));
      decide();
    }
  }

  /** Ends the election once it is won, or once the connected voters cannot form a majority. */
  private void decide() {
    List<Integer> reachable =
        electorate().members().stream()
            .filter(EnsembleMember::voter)
            .map(EnsembleMember::id)
            .filter(id -> id == node.id() || node.sameCluster(id))
            .toList();
    if (tally.isWon()) {
      node.roles.becomeLeader(epoch, electorate(), tally.toString());
    } else if (!tally.canBeWonWith(reachable)) {
      lose("lost the election of epoch " + epoch + ": votes " + tally);
    }
  }

  /**
   * Tries again at once, but at most once per election timeout. Otherwise it waits for a random
   * time, so that two candidates cannot split the vote forever.
   */
  private void lose(String why) {
    if (node.now() >= node.nextQuickRetryNanos) {
      node.nextQuickRetryNanos = node.now() + node.config.electionTimeoutMinNanos();
      node.roles.becomeSearching(why);
    } else {
      node.remark(why);
      stage = Stage.WAIT;
      restartShort();
    }
  }
}
