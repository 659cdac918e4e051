package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;

/**
 * Z6, Z9, Z11, S1: a new leader durably holds all entries that were committed in earlier epochs. It
 * treats them as committed before it serves.
 */
final class LeaderCompleteness extends Checker {
  private final Oracle oracle;

  LeaderCompleteness(Oracle oracle) {
    super("Z9");
    this.oracle = oracle;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    boolean began =
        after.role() == ReplicaStatus.Role.LEADER
            && (before.role() != ReplicaStatus.Role.LEADER || before.epoch() != after.epoch());
    boolean leads = after.role() == ReplicaStatus.Role.LEADER && after.serving();
    require(
        !leads || before.serving() || after.committedZxid() >= Zxid.of(after.epoch(), 0),
        machine.id(),
        "serves as the leader of epoch %d, but counts as committed what is up to 0x%x only",
        after.epoch(),
        after.committedZxid());
    LogEntry last = began ? oracle.lastBelowEpoch(after.epoch()) : null;
    if (last != null) {
      require(
          oracle.holds(machine.log(), last.zxid(), last.chainHash()),
          machine.id(),
          "leads epoch %d with a log that ends at 0x%x and lacks committed 0x%x",
          after.epoch(),
          machine.log().lastZxid(),
          last.zxid());
    }
  }
}
