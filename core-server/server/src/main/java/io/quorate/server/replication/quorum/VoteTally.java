package io.quorate.server.replication.quorum;

import io.quorate.server.base.Invariant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The votes of one ballot. The first answer of each voter counts. */
public final class VoteTally {
  private final int voters;
  private final Set<Integer> answered = new HashSet<>();
  private int granted;

  public VoteTally(int voters) {
    this.voters = voters;
  }

  public void note(int voter, boolean grants) {
    if (answered.add(voter) && grants) {
      granted++;
    }
    Invariant.check(answered.size() <= voters, "more answers than the %d voters", voters);
  }

  public boolean isWon() {
    return granted >= Majority.size(voters);
  }

  /** Whether a majority is still possible if only these voters can answer. */
  public boolean canBeWonWith(List<Integer> reachable) {
    long open = reachable.stream().filter(voter -> !answered.contains(voter)).count();
    return granted + open >= Majority.size(voters);
  }

  /** Whether a majority has answered, with a vote besides the candidate's own. */
  public boolean isAnsweredByMajority() {
    return granted > 1 && answered.size() >= Majority.size(voters);
  }

  private int refused() {
    return answered.size() - granted;
  }

  @Override
  public String toString() {
    return granted + " granted, " + refused() + " refused of " + voters;
  }
}
