package io.quorate.server.replication;

import io.quorate.server.base.Invariant;

/**
 * The only place where the role changes.
 *
 * <pre>
 *   from        to          on
 *   ----------  ----------  ------------------------------------------------------------------
 *   (start)     Unfounded   no history but an imported state, and no membership known
 *   (start)     Looking     else
 *   Unfounded   Looking     founder: all voters granted; voter: it gave its vote to the founder
 *   Unfounded   Follower    a leader of its ensemble asks for its position
 *   Looking     Leader      a quorum voted for it
 *   Looking     Follower    a leader of an epoch not below the promised one shows itself
 *   Looking     Looking     it gives its vote to another; it lost the election
 *   Looking     Unfounded   the founding came to nothing
 *   Follower    Looking     its leader is gone or silent; it gives its vote to another
 *   Follower    Follower    a leader of a higher epoch shows itself
 *   Leader      Looking     no quorum answers; a quorum promised a higher epoch; epoch roll;
 *                           a peer knows newer members; it hands over
 *   Leader      Follower    a leader of a higher epoch shows itself
 *   any         Dissolved   its ensemble has stopped for good
 * </pre>
 */
final class RoleTransitions {
  private final NodeState node;
  private Role current;

  RoleTransitions(NodeState node) {
    this.node = node;
    current = new Unfounded(node);
  }

  Role current() {
    return current;
  }

  /** Without a leader: looks for one, or for an ensemble. */
  void becomeSearching(String why) {
    node.cause(why);
    if (node.committed().isDissolved()) {
      become(new Dissolved(node));
    } else if (node.founded()) {
      become(Looking.searching(node));
    } else {
      become(new Unfounded(node));
    }
  }

  /** Votes for {@code candidate} and waits until it leads. */
  void becomeVoterOf(int candidate, long epoch) {
    node.cause("gave its vote to server " + candidate + " in epoch " + epoch);
    become(Looking.voterOf(node, candidate, epoch));
  }

  /** Founder: asks for the votes of the very first epoch. */
  void becomeFoundingCandidate(long epoch, Membership founding) {
    Invariant.check(!node.founded(), "a founded node founds");
    node.cause(
        "founds the ensemble, because all voters are connected and none belongs to an ensemble");
    become(Looking.candidate(node, epoch, founding, false));
  }

  /** A leader whose epoch comes to its end asks for the votes of the next. */
  void becomeRollingCandidate(long epoch) {
    Invariant.check(
        current instanceof Leader && epoch > current.epoch(), "no leader below epoch %d", epoch);
    node.cause("changes the epoch to " + epoch);
    become(Looking.candidate(node, epoch, node.membership(), true));
  }

  /**
   * A quorum voted for it.
   *
   * @param votes for operators
   */
  void becomeLeader(long epoch, Membership electorate, String votes) {
    Invariant.check(
        current instanceof Looking, "became leader of epoch %d without an election", epoch);
    Invariant.check(node.log.isWhole(), "leads epoch %d with damaged entries", epoch);
    HardState hardState = node.hardState.durable();
    Invariant.check(
        hardState.epoch() == epoch && hardState.votedFor() == node.id(),
        "leader of epoch %d, but promised %d to %d",
        epoch,
        hardState.epoch(),
        hardState.votedFor());
    node.cause("elected leader of epoch " + epoch + ": votes " + votes);
    node.staging.drop();
    become(new Leader(node, epoch, electorate));
  }

  /** The epoch is promised already, perhaps not yet durably. */
  void becomeFollower(int leader, long epoch) {
    Invariant.check(
        node.hardState.current().epoch() == epoch,
        "follows epoch %d, but promised %d",
        epoch,
        node.hardState.current().epoch());
    node.cause("server " + leader + " leads epoch " + epoch);
    become(new Follower(node, leader, epoch));
  }

  private void become(Role next) {
    current = next;
    next.begin();
  }
}
