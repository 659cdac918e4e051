package io.quorate.server.sim;

import io.quorate.data.internal.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * E10: an attach that its client has abandoned does not take the session from a newer connection. A
 * server that has not seen the client leave cannot tell, so it is excused.
 */
final class AbandonedAttachesCutNothing extends Checker {
  /** For each session, the connections that have asked for it, in the order of their arrival. */
  private final Map<Long, List<ClientNetwork.Connection>> attempts = new HashMap<>();

  /** For each session, the last connection, if all others had ended when its attach arrived. */
  private final Map<Long, ClientNetwork.Connection> unrivalled = new HashMap<>();

  AbandonedAttachesCutNothing() {
    super("E10");
  }

  @Override
  void attachArrived(ClientNetwork.Connection connection, long session) {
    List<ClientNetwork.Connection> open =
        attempts.computeIfAbsent(session, any -> new ArrayList<>());
    open.removeIf(ClientNetwork.Connection::hasEndedAtServer);
    if (open.isEmpty()) {
      unrivalled.put(session, connection);
    } else {
      unrivalled.remove(session);
    }
    open.add(connection);
  }

  @Override
  void sentAway(ClientNetwork.Connection connection, long session, ErrorCode why) {
    require(
        why != ErrorCode.SESSION_MOVED
            || !connection.isOpenAtClient()
            || unrivalled.get(session) != connection,
        0,
        "an abandoned attach has taken session 0x%x from %s",
        session,
        connection.remoteAddress());
  }
}
