package io.quorate.server.sim;

import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.statemachine.Command;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * E2: a leader proposes the expiry of a session only if it has led for a whole timeout and has
 * heard nothing from the session in that time. Both are measured on its monotonic clock. Only a
 * session that its own client has given up may end earlier.
 *
 * <p>A write from a client that is connected to the leader counts from its arrival, but only once
 * it is in the log. Until then it may wait behind earlier requests or for disk space. If it is
 * dropped while waiting, it never counted (seed 0x605 of sync-storm). If it is appended much later,
 * it counts from its arrival (seed 0x52 of low-disk). Pings from such clients are not checked.
 */
final class ExpiryNotEarly extends Checker {
  private static final long MILLI = SimConfig.MILLI;

  private final Oracle oracle;

  /** What each leader has heard since it began to lead, by server id. */
  private final TreeMap<Integer, Leadership> leaderships = new TreeMap<>();

  private final TreeSet<Long> givenUp = new TreeSet<>();

  /** Times are those of the leader's monotonic clock. */
  private static final class Leadership {
    final long sinceNanos;
    final TreeMap<Long, Long> heardNanos = new TreeMap<>();

    /**
     * When each write from a directly connected client first arrived, by session and request
     * number.
     */
    final TreeMap<Long, TreeMap<Long, Long>> arrivedNanos = new TreeMap<>();

    Leadership(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  ExpiryNotEarly(Oracle oracle) {
    super("E2");
    this.oracle = oracle;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    boolean led = before.serving() && before.role() == ReplicaStatus.Role.LEADER;
    boolean leads = after.serving() && after.role() == ReplicaStatus.Role.LEADER;
    if (!leads) {
      leaderships.remove(machine.id());
    } else if (!led) {
      leaderships.put(machine.id(), new Leadership(machine.clock().monotonicNanos()));
    }
  }

  @Override
  void givenUp(long session) {
    givenUp.add(session);
  }

  @Override
  void heard(Machine leader, long session) {
    Leadership leadership = leaderships.get(leader.id());
    if (leadership != null) {
      leadership.heardNanos.put(session, leader.clock().monotonicNanos());
    }
  }

  @Override
  void writeArrived(Machine leader, long session, long number) {
    Leadership leadership = leaderships.get(leader.id());
    if (leadership != null) {
      leadership
          .arrivedNanos
          .computeIfAbsent(session, id -> new TreeMap<>())
          .putIfAbsent(number, leader.clock().monotonicNanos());
    }
  }

  @Override
  void proposed(Machine leader, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.kind() == EntryKind.COMMANDS) {
        CommandCodec.decode(entry.payload()).forEach(command -> proposed(leader, command));
      }
    }
  }

  private void proposed(Machine leader, Command command) {
    if (command instanceof Command.ExpireSession expire && !givenUp.contains(expire.sessionId())) {
      requireSilence(leader, expire.sessionId());
    } else if (command instanceof Command.Write write) {
      takenUp(leader, write.sessionId(), write.number());
    } else if (command instanceof Command.RefusedWrite refused) {
      takenUp(leader, refused.sessionId(), refused.number());
    }
  }

  private void takenUp(Machine leader, long session, long number) {
    Leadership leadership = leaderships.get(leader.id());
    TreeMap<Long, Long> arrived = leadership == null ? null : leadership.arrivedNanos.get(session);
    Long nanos = arrived == null ? null : arrived.get(number);
    if (leadership != null && nanos != null) {
      leadership.heardNanos.merge(session, nanos, Math::max);
    }
  }

  private void requireSilence(Machine leader, long session) {
    Leadership leadership = leaderships.get(leader.id());
    ReferenceModel.Session known = oracle.model().session(session);
    require(
        leadership != null && known != null,
        leader.id(),
        "proposes the end of session 0x%x, but does not lead or know it",
        session);
    long now = leader.clock().monotonicNanos();
    long heard = leadership.heardNanos.getOrDefault(session, leadership.sinceNanos);
    require(
        now - heard >= known.timeoutMillis * MILLI,
        leader.id(),
        "proposes the end of session 0x%x after %d ms of %d: leads since %d ms",
        session,
        (now - heard) / MILLI,
        known.timeoutMillis,
        (now - leadership.sinceNanos) / MILLI);
  }
}
