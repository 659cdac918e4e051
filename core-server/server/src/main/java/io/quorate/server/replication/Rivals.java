package io.quorate.server.replication;

import io.quorate.data.internal.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens when this server meets a server of another ensemble.
 *
 * <p>Empty servers can found an ensemble while the rest of their former ensemble is unreachable.
 * When the two meet, the second one stops for good. The first one continues in a higher epoch,
 * because clients and databases may have seen the tokens of the second. ADR 0028 explains the
 * rules.
 */
final class Rivals {
  private final NodeState node;

  Rivals(NodeState node) {
    this.node = node;
  }

  void onTick() {
    node.peers.up().forEach(this::meet);
  }

  /** Acts on the last greeting of a peer, if it belongs to another ensemble. */
  void meet(int peer) {
    Message.Hello rival = rival(peer);
    if (rival == null) {
      return;
    }
    if (rival.membership().isDissolved()) {
      continueAbove(rival.epoch(), peer);
    } else if (hasLostItsMembers(peer, rival)) {
      dissolve(peer, rival);
    } else if (node.role().serving()) {
      node.send(peer, new Message.NewLeader(node.role().epoch()));
    }
  }

  /** The ensemble of that peer has a leader. */
  void onServing(int peer) {
    Message.Hello rival = rival(peer);
    if (rival == null || !rival.membership().lists(node.id())) {
      return;
    }
    // A wrong address in "member add" gives no vote, so it cannot stop an older ensemble.
    boolean votesThere = rival.membership().isVoter(node.id()) && !node.membership().lists(peer);
    if (isOlder(rival) || votesThere) {
      dissolve(peer, rival);
    }
  }

  private Message.@Nullable Hello rival(int peer) {
    boolean active = node.founded() && !node.committed().isDissolved();
    return active && node.isOfOtherEnsemble(peer) ? node.peers.hello(peer) : null;
  }

  /**
   * Whether wiped members of the rival have founded this ensemble with an outdated list. A restore
   * is deliberate, so old servers without a leader do not stop a restored ensemble.
   */
  private boolean hasLostItsMembers(int peer, Message.Hello rival) {
    return isOlder(rival)
        && rival.membership().member(node.id()) != null
        && !node.membership().lists(peer)
        && !ClusterId.isRestored(node.hardState.current().clusterId());
  }

  private boolean isOlder(Message.Hello rival) {
    return ClusterId.isOlder(rival.clusterId(), node.hardState.current().clusterId());
  }

  /**
   * Whether the call was meant for another machine with the same id. A name can resolve to an
   * address that has been given away, and an operator can add a server at a wrong address.
   */
  private boolean isWrongNumber(int peer, Membership rival) {
    Membership own = node.committed();
    EnsembleMember called = rival.member(node.id());
    EnsembleMember self = own.member(node.id());
    if (self == null || own.members().size() == 1) {
      return false;
    }
    if (called != null && areDifferentNames(called.host(), self.host())) {
      return true;
    }
    EnsembleMember caller = rival.member(peer);
    EnsembleMember namesake = own.member(peer);
    return !rival.isVoter(node.id())
        && caller != null
        && namesake != null
        && !namesake.equals(namesake.withAddressOf(caller));
  }

  /** A name and an IP address may stand for the same machine. */
  private static boolean areDifferentNames(String host, String other) {
    return isName(host) && isName(other) && !host.equalsIgnoreCase(other);
  }

  private static boolean isName(String host) {
    return !host.contains(":") && host.chars().anyMatch(Character::isLetter);
  }

  private void dissolve(int peer, Message.Hello rival) {
    if (node.role().leaderId() == EnsembleMember.NOBODY) {
      return; // this may be one misplaced disk, which must not stop its ensemble when it returns
    }
    if (isWrongNumber(peer, rival.membership())) {
      return;
    }
    node.notice(
        "server %d shows that this server belongs to the ensemble %x with the members %s"
            .formatted(peer, rival.clusterId(), rival.membership().describe()));
    node.hardState.learn(node.committed().dissolved());
    node.roles.becomeSearching("this server has met the ensemble of server " + peer);
  }

  /** A leader changes its epoch when a member has promised a higher one. */
  private void continueAbove(long epoch, int peer) {
    if (node.hardState.current().epoch() <= epoch && epoch < EpochClock.FIRST_EPOCH_MAX) {
      node.notice(
          "server %d has served a second ensemble, which has stopped. This ensemble moves to an epoch above %d. See \"Two ensembles\" in docs/operations/runbook.md"
              .formatted(peer, epoch));
      node.hardState.vote(epoch + 1, node.id(), () -> {});
      node.roles.becomeSearching("this ensemble moves to an epoch above " + epoch);
    }
  }
}
