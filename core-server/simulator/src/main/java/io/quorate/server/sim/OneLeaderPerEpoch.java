package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;
import java.util.TreeMap;

/** Z7: at most one server, in one incarnation, leads an epoch. */
final class OneLeaderPerEpoch extends Checker {
  private record Leader(int node, long incarnation) {}

  private final Scheduler scheduler;
  private final TreeMap<Long, Leader> leaders = new TreeMap<>();

  OneLeaderPerEpoch(Scheduler scheduler) {
    super("Z7");
    this.scheduler = scheduler;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    if (after.role() != ReplicaStatus.Role.LEADER) {
      return;
    }
    Leader leader = new Leader(machine.id(), machine.incarnation());
    Leader earlier = leaders.putIfAbsent(after.epoch(), leader);
    require(
        earlier == null || earlier.equals(leader),
        machine.id(),
        "leads epoch " + after.epoch() + ", which already belongs to " + earlier);
    if (earlier == null && leaders.size() > 1) {
      scheduler.coverage().hit(CoveragePoint.LEADER_CHANGE);
    }
  }
}
