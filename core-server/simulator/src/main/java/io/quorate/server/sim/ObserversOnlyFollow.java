package io.quorate.server.sim;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.ReplicaStatus;

/**
 * An observer never leads and never stands for election. {@link Oracle} checks that its disk does
 * not count, by considering only voters when an entry is committed.
 */
final class ObserversOnlyFollow extends Checker {
  private final Scheduler scheduler;
  private final Operator operator;

  ObserversOnlyFollow(Scheduler scheduler, Operator operator) {
    super("R21");
    this.scheduler = scheduler;
    this.operator = operator;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    require(
        mayHaveVoted(machine)
            || (after.role() != ReplicaStatus.Role.LEADER
                && after.role() != ReplicaStatus.Role.FOLLOWER),
        machine.id(),
        "is " + after.role() + " of epoch " + after.epoch() + " though it is an observer");
    if (after.role() == ReplicaStatus.Role.OBSERVER && after.serving()) {
      scheduler.coverage().hit(CoveragePoint.OBSERVER_SERVES);
    }
  }

  /** A lagging server may not know yet that it is no longer a voter. */
  private boolean mayHaveVoted(Machine machine) {
    return operator.wasEverWantedAsVoter(machine.id());
  }

  @Override
  void promised(Machine machine, HardState hardState) {
    require(
        mayHaveVoted(machine) || hardState.votedFor() != machine.id(),
        machine.id(),
        "stands for election in epoch " + hardState.epoch() + " though it is an observer");
  }
}
