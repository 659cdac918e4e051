package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.WriteCost;
import java.util.HashMap;
import java.util.Map;

/**
 * The expensive writes that this server has accepted and not applied yet, see ADR 0024. A write
 * stays in the log when its connection closes, so it also stays here.
 *
 * <p>These writes also get only a share of the server's time. The leader commits at the pace of a
 * majority, so a slower server would otherwise fall behind for as long as a flood lasts.
 */
final class ExpensiveWrites {
  /** The expected work in flight at which further writes wait. All other writes queue behind it. */
  private static final long WORK_MAX = WriteCost.WORK_MAX / 4;

  /** The writes may take one of so many parts of the time. The other servers need theirs too. */
  private static final int TIME_PARTS = 4;

  /** The longest idle time that earns credit for a burst. */
  private static final long CREDIT_NANOS_MAX = 200_000_000L;

  /** A pause of the whole process must not close the gate for long. */
  private static final long DEBT_NANOS_MAX = 1_000_000_000L;

  private record Id(long sessionId, long attachZxid, long number) {}

  private final ServerState server;
  private final AppliedState applied;
  private final Map<Id, Long> works = new HashMap<>();
  private final NodeClock clock;
  private long work;

  /** The time at which the applied writes are within their share. */
  private long paidAtNanos;

  /** The latest value of {@link #paidAtNanos}, however busy the server is with other writes. */
  private long paidLatestNanos;

  ExpensiveWrites(ServerState server, NodeClock clock) {
    this.server = server;
    applied = server.applied();
    this.clock = clock;
    paidAtNanos = clock.monotonicNanos() - CREDIT_NANOS_MAX;
  }

  /** Whether one more may begin. Full disks make no write wait, because all are refused. */
  boolean takesMore() {
    return (work < WORK_MAX && clock.monotonicNanos() - paidAtNanos >= 0)
        || (server.serves() && server.logsNothing());
  }

  /** Counts a request if it is an expensive write that waits for the log. */
  void add(ClientState connection, PendingRequest pending) {
    if (RequestQueue.isExpensive(pending.expectedWork())
        && pending.answer() == null
        && pending.message() instanceof ClientMessage.Write write) {
      Id id = new Id(connection.sessionId(), connection.attachZxid(), write.number());
      if (works.putIfAbsent(id, pending.expectedWork()) == null) {
        work += pending.expectedWork();
      }
    }
  }

  /**
   * A write of any server, or its refusal, was applied, and its events were sent.
   *
   * @param startNanos when the server began to apply it
   */
  void applied(long sessionId, long attachZxid, long number, long startNanos) {
    Long done = works.isEmpty() ? null : works.remove(new Id(sessionId, attachZxid, number));
    if (done != null) {
      work -= done;
      long now = clock.monotonicNanos();
      long debtBefore = Math.max(paidAtNanos - startNanos, -CREDIT_NANOS_MAX);
      long debt = debtBefore + (TIME_PARTS - 1) * (now - startNanos);
      paidAtNanos = now + Math.min(debt, DEBT_NANOS_MAX);
      paidLatestNanos = now + DEBT_NANOS_MAX;
    } else if (paidAtNanos - startNanos > 0) {
      // Other writes do not reduce the debt, or the shares of all servers would add up.
      paidAtNanos += Math.min(clock.monotonicNanos() - startNanos, paidLatestNanos - paidAtNanos);
    }
  }

  /** Proposals may be lost. Only those that their connections will propose again still count. */
  void recount(Connections connections) {
    works.clear();
    work = 0;
    for (ClientState connection : connections.all()) {
      if (connection.isBound()) {
        connection.proposed().forEach(pending -> add(connection, pending));
      }
    }
  }

  /**
   * Makes room by forgetting writes whose session has ended or moved, because apply refuses them.
   * So no lost write can block the others for ever.
   */
  void tick() {
    if (work >= WORK_MAX && server.serves()) {
      works.keySet().removeIf(this::isVoid);
      work = works.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private boolean isVoid(Id id) {
    SessionInfo session = applied.machine().session(id.sessionId());
    return session == null || session.attachZxid() != id.attachZxid();
  }
}
