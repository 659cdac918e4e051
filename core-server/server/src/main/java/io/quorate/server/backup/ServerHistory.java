package io.quorate.server.backup;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.statemachine.StateMachine;

/**
 * Everything that one server would bring into an election.
 *
 * @param state after the whole log, including entries that may not be committed
 * @param membership the newest one that the server knows
 * @param isComplete false if damage has cost entries
 */
public record ServerHistory(
    int serverId,
    StateMachine state,
    HardState hardState,
    Membership membership,
    boolean isComplete) {

  /** Whether the server is a voter that may have forgotten writes which it acknowledged. */
  public boolean hasLostItsVote() {
    return membership.isVoter(serverId) && !membership.counts(serverId, hardState.incarnations());
  }
}
