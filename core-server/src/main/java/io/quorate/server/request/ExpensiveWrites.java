package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.status.ServerState;
import java.util.HashMap;
import java.util.Map;

/**
 * The expensive writes that this server has accepted and not applied yet, see ADR 0024. A write
 * stays in the log when its connection closes, so it also stays here.
 */
final class ExpensiveWrites {
  private record Id(long sessionId, long attachZxid, long number) {}

  private final ServerState server;
  private final Map<Id, Long> works = new HashMap<>();
  private long work;

  ExpensiveWrites(ServerState server) {
    this.server = server;
  }

  /** Whether one more may begin. Full disks make no write wait, because all are refused. */
  boolean takesMore() {
    return work < Resources.WORK_IN_FLIGHT_MAX || (server.serves() && server.logsNothing());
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

  /** A write of any server, or its refusal, was applied. */
  void applied(long sessionId, long attachZxid, long number) {
    Long done = works.isEmpty() ? null : works.remove(new Id(sessionId, attachZxid, number));
    if (done != null) {
      work -= done;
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
    if (!takesMore() && server.serves()) {
      works.keySet().removeIf(this::isVoid);
      work = works.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private boolean isVoid(Id id) {
    SessionInfo session = server.state().session(id.sessionId());
    return session == null || session.attachZxid() != id.attachZxid();
  }
}
