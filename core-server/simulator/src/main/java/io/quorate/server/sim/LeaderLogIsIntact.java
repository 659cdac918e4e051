package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;

/** S2, R12: a new leader can read every entry of its log, because it may have the only copy. */
final class LeaderLogIsIntact extends Checker {
  LeaderLogIsIntact() {
    super("S2");
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    boolean began =
        after.role() == ReplicaStatus.Role.LEADER && before.role() != ReplicaStatus.Role.LEADER;
    require(
        !began || machine.record().damagedEntries() == 0,
        machine.id(),
        "leads epoch %d with %d damaged entries",
        after.epoch(),
        machine.record().damagedEntries());
  }
}
