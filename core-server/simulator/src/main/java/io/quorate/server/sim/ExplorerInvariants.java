package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.ReplicaStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The invariants of an {@link ExploredEnsemble}, checked after every step. They are those of the
 * checkers with the same names, restated for replicas without clients or a state machine.
 */
final class ExplorerInvariants {
  private final List<ExploredServer> servers;
  private final LogIdentifiers committed = new LogIdentifiers(0, 0);
  private final TreeMap<Long, Integer> leaders = new TreeMap<>();
  private final TreeSet<Long> established = new TreeSet<>();

  ExplorerInvariants(List<ExploredServer> servers) {
    this.servers = servers;
  }

  LogIdentifiers committed() {
    return committed;
  }

  /** Called after each step of a replica, before its effects are executed. */
  void stepped(ExploredServer server, ReplicaStatus status) {
    if (status.role() == ReplicaStatus.Role.LEADER) {
      leads(server, status);
    }
    if (status.serving() && status.committedZxid() > committed.lastZxid()) {
      declared(server, status.committedZxid());
    }
  }

  private void leads(ExploredServer server, ReplicaStatus status) {
    Integer other = leaders.putIfAbsent(status.epoch(), server.id());
    require(
        other == null || other == server.id(),
        "Z7 OneLeaderPerEpoch",
        server,
        "leads epoch %d, as n%d did",
        status.epoch(),
        other);
    if (status.serving()) {
      // Later it may be a deposed leader that has not noticed yet.
      require(
          !established.add(status.epoch())
              || holds(server.log(), committed.lastZxid(), committed.lastHash()),
          "Z9 LeaderCompleteness",
          server,
          "leads epoch %d with a log that ends at 0x%x and lacks committed 0x%x",
          status.epoch(),
          server.log().lastZxid(),
          committed.lastZxid());
    }
  }

  private void declared(ExploredServer server, long zxid) {
    for (ExploredServer holder : servers) {
      LogIdentifiers log = holder.log().identifiers();
      int end = log.indexOf(zxid);
      if (end >= 0 && copies(zxid, log.hashAt(end)) > servers.size() / 2) {
        require(
            holds(holder.log(), committed.lastZxid(), committed.lastHash()),
            "Z10 CommittedNeverLost",
            server,
            "declares 0x%x committed on a history that lacks committed 0x%x",
            zxid,
            committed.lastZxid());
        for (int i = 0; i <= end; i++) {
          if (log.zxidAt(i) > committed.lastZxid()) {
            committed.append(log.zxidAt(i), log.hashAt(i));
          }
        }
        return;
      }
    }
    throw new Violation(
        "Z10 CommittedNeverLost",
        server.id(),
        "declares " + Zxid.format(zxid) + " committed, but no quorum holds it durably");
  }

  private int copies(long zxid, long hash) {
    int copies = 0;
    for (ExploredServer server : servers) {
      DurableLog counted = server.lostLog() == null ? server.log() : server.lostLog();
      copies += holds(counted, zxid, hash) ? 1 : 0;
    }
    return copies;
  }

  private static boolean holds(DurableLog log, long zxid, long hash) {
    return zxid == 0 || log.identifiers().contains(zxid, hash);
  }

  void applied(ExploredServer server, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      require(
          committed.contains(entry.zxid(), entry.chainHash()),
          "S10 AppliedIsCommitted",
          server,
          "applies 0x%x, which is not committed",
          entry.zxid());
      if (entry.kind() == EntryKind.MEMBERSHIP) {
        readmit(Membership.decode(ByteBuffer.wrap(entry.payload())));
      }
    }
  }

  private void readmit(Membership membership) {
    for (EnsembleMember member : membership.members()) {
      ExploredServer server = servers.get(member.id() - 1);
      HardState hardState = server.hardState();
      if (hardState != null && hardState.incarnations().contains(member.incarnation())) {
        server.readmitted();
      }
    }
  }

  void truncating(ExploredServer server, long afterZxid) {
    LogIdentifiers log = server.log().identifiers();
    for (int i = committed.size() - 1; i >= 0 && committed.zxidAt(i) > afterZxid; i--) {
      require(
          !log.contains(committed.zxidAt(i), committed.hashAt(i)),
          "Z10 TruncateNeverBelowCommitted",
          server,
          "cuts committed 0x%x",
          committed.zxidAt(i));
    }
  }

  void recovered(ExploredServer server, Recovered found) {
    require(
        found.holes().isEmpty()
            && (server.log().lastZxid() == 0
                || found.log().contains(server.log().lastZxid(), server.log().lastHash())),
        "S1 RecoveryKeepsDurable",
        server,
        "had 0x%x durable and finds 0x%x",
        server.log().lastZxid(),
        found.log().lastZxid());
  }

  private static void require(
      boolean condition, String rule, ExploredServer server, String format, Object... values) {
    if (!condition) {
      throw new Violation(rule, server.id(), String.format(format, values));
    }
  }
}
