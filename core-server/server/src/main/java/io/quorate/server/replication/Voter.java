package io.quorate.server.replication;

import io.quorate.server.base.Invariant;

/**
 * Answers candidates and new leaders, in every role.
 *
 * <p>A candidate must have the last entry of this server. Damaged entries count, because they may
 * be committed. So do entries that are still being written: they are durable before the vote leaves
 * the server.
 *
 * <p>An observer answers, too. The candidate may know of a promotion that has not arrived here.
 */
final class Voter {
  private final NodeState node;

  Voter(NodeState node) {
    this.node = node;
  }

  void onPreVote(int from, Message.PreVote question) {
    if (node.role() instanceof Leader leader) {
      leader.ask(from);
    }
    if (node.role() instanceof Follower && node.role().leaderId() == from) {
      // The leader has given up, perhaps because it does not hear the acknowledgements.
      node.roles.becomeSearching("leader " + from + " no longer leads");
    }
    if (node.role() instanceof Looking looking) {
      looking.stopWaitingFor(from);
    }
    boolean hears = node.role().hearsOtherLeader(from);
    boolean outranked =
        !hears && node.role() instanceof Looking looking && looking.outranks(from, question);
    // Without a disk it cannot vote. Its consent would let two rivals stand against each other.
    boolean logIsStuck =
        !node.atRest() && node.storage.stalledNanos(node.now()) >= node.config.heartbeatNanos();
    boolean canVote = !logIsStuck && !node.isStorageStalled();
    boolean granted = canVote && !hears && !outranked && question.lastZxid() >= node.log.lastZxid();
    HardState durable = node.hardState.durable();
    node.send(
        from,
        new Message.PreVoteReply(
            question.round(), granted, durable.epoch(), durable.incarnation()));
  }

  void onVoteRequest(int from, Message.VoteRequest request) {
    if (node.role() instanceof Leader leader) {
      leader.ask(from);
    }
    HardState promised = node.hardState.current();
    boolean free =
        request.epoch() > promised.epoch()
            || (request.epoch() == promised.epoch() && promised.votedFor() == from);
    if (free && !node.role().hearsOtherLeader(from) && request.lastZxid() >= node.log.lastZxid()) {
      node.roles.becomeVoterOf(from, request.epoch());
      return;
    }
    HardState durable = node.hardState.durable();
    node.send(
        from,
        new Message.VoteReply(request.epoch(), false, durable.epoch(), durable.incarnation()));
  }

  /** Follows the winner of an epoch, unless this server has promised a higher one. */
  void onLeader(int from, long epoch) {
    Role role = node.role();
    HardState promised = node.hardState.current();
    if (epoch < promised.epoch()) {
      HardState durable = node.hardState.durable();
      if (durable.epoch() > epoch) {
        node.send(from, new Message.EpochRefused(epoch, durable.epoch(), durable.incarnation()));
      }
      return;
    }
    boolean ledHere = role.leaderId() != EnsembleMember.NOBODY && role.epoch() == epoch;
    Invariant.check(
        !ledHere || role.leaderId() == from,
        "servers %d and %d both lead epoch %d",
        role.leaderId(),
        from,
        epoch);
    if (ledHere && role instanceof Follower follower) {
      follower.askedForPosition();
      return;
    }
    if (epoch > promised.epoch()) {
      node.hardState.vote(epoch, from, () -> {});
    }
    node.roles.becomeFollower(from, epoch);
  }
}
