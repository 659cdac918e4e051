package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;
import java.util.Set;
import java.util.TreeSet;

/**
 * Notes the epochs whose leader has stepped down after its disk had stalled for an election
 * timeout. On the slowest simulated disks, that also happens without an injected fault.
 */
final class StalledLeaders extends Checker {
  /** The clock of a server can be fast. */
  private static final long STALL_NANOS = MachineSettings.ELECTION_MIN_NANOS * 9 / 10;

  private final Set<Long> epochs = new TreeSet<>();

  StalledLeaders() {
    super("L4");
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    if (before.role() == ReplicaStatus.Role.LEADER
        && after.role() != ReplicaStatus.Role.LEADER
        && machine.process().logThread().stalledNanos() >= STALL_NANOS) {
      epochs.add(before.epoch());
    }
  }

  boolean hasEnded(long epoch) {
    return epochs.contains(epoch);
  }
}
