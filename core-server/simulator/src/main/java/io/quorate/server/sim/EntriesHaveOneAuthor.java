package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Z1, Z4: only the leader of an epoch adds that epoch's commands to the logs. The chain hashes
 * prove that all servers keep the leader's order.
 */
final class EntriesHaveOneAuthor extends Checker {
  /** Leaders by epoch. */
  private final TreeMap<Long, Integer> leaders = new TreeMap<>();

  private final Set<Long> knownHashes = new HashSet<>();

  EntriesHaveOneAuthor() {
    super("Z1");
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    if (after.role() == ReplicaStatus.Role.LEADER) {
      leaders.put(after.epoch(), machine.id());
    }
  }

  @Override
  void logged(Machine machine, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.kind() == EntryKind.COMMANDS && knownHashes.add(entry.chainHash())) {
        Integer leader = leaders.get(Zxid.epoch(entry.zxid()));
        require(
            leader != null && leader == machine.id(),
            machine.id(),
            "logs 0x%x, which n%s never proposed",
            entry.zxid(),
            leader);
      }
    }
  }
}
