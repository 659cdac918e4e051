package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;

/**
 * S2, R12: a server that begins to lead can read every entry of its log: it may be the only one
 * that could give them to others.
 */
final class LeadersAreWhole extends Checker {
  LeadersAreWhole() {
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
