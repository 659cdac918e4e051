package io.quorate.server.sim;

import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.ReplicaStatus;
import java.util.List;

/**
 * Z12: once a follower has acknowledged its leader's epoch, one of their logs is a prefix of the
 * other.
 */
final class FollowersHoldAPrefix extends Checker {
  private final List<Machine> machines;

  FollowersHoldAPrefix(List<Machine> machines) {
    super("Z12");
    this.machines = machines;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    boolean follows = after.serving() && after.role() != ReplicaStatus.Role.LEADER;
    Machine leader = follows ? machines.get(after.leaderId() - 1) : machine;
    ReplicaStatus leaders = leader.status();
    if (!follows
        || leaders == null
        || leaders.role() != ReplicaStatus.Role.LEADER
        || leaders.epoch() != after.epoch()) {
      return;
    }
    long common = Math.min(machine.log().lastZxid(), leader.log().lastZxid());
    EpochBoundary own = machine.log().floor(common);
    EpochBoundary expected = leader.log().floor(common);
    require(
        own == null || expected == null || own.equals(expected),
        machine.id(),
        "serves in epoch %d with %s where its leader n%d has %s",
        after.epoch(),
        own,
        leader.id(),
        expected);
  }
}
