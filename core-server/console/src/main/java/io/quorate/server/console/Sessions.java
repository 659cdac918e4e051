package io.quorate.server.console;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sessions of the ensemble, with their connections to any server. */
record Sessions(ReadableTree tree, LocalNode node, ServerSurvey reports) {
  private static final int ROWS_MAX = 100;
  private static final int OWNED_MAX = 500;

  /**
   * @param connection null if the client is disconnected, or if its server has not answered
   */
  record Session(
      String id, String name, long timeoutMillis, ServerSurvey.@Nullable Connection connection) {
    String address() {
      return connection == null ? "" : connection.address();
    }

    long requests() {
      return connection == null ? 0 : connection.requests();
    }
  }

  /**
   * @param addresses those with the most sessions, and their numbers
   * @param sessions those with the most requests
   */
  record Listing(
      int total, int matching, List<Map.Entry<String, Long>> addresses, List<Session> sessions) {}

  /**
   * @param truncated whether the list has reached its limit
   */
  record Detail(Session session, List<String> owned, boolean truncated) {}

  Listing all(Query query) {
    Map<Long, ServerSurvey.Connection> connections = reports.connections();
    List<Session> matching = new ArrayList<>();

    for (SessionInfo info : tree.state().sessions().all()) {
      tree.budget().checkTime();
      ServerSurvey.Connection connection = connections.get(info.id());
      Session session = session(info, connection);
      String server = connection == null ? "" : String.valueOf(connection.server());
      String words =
          String.join(" ", session.id(), session.name(), session.address())
              + (connection == null ? "" : " " + connection.protocol() + connection.identities());
      if (query.matches("q", words)
          && (query.text("address").isEmpty() || query.text("address").equals(session.address()))
          && (query.text("server").isEmpty() || query.text("server").equals(server))) {
        matching.add(session);
      }
    }
    return new Listing(
        tree.state().sessions().count(),
        matching.size(),
        matching.stream()
            .collect(Collectors.groupingBy(Session::address, Collectors.counting()))
            .entrySet()
            .stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(ROWS_MAX)
            .toList(),
        matching.stream()
            .sorted(Comparator.comparingLong(Session::requests).reversed())
            .limit(ROWS_MAX)
            .toList());
  }

  Detail one(long id) {
    SessionInfo info = tree.session(id);
    if (info == null) {
      throw HttpProblem.Code.NOT_FOUND.because(
          "Session " + Zxid.format(id) + " has ended, or never existed.");
    }
    ServerSurvey.Connection connection = reports.ofSession(id);
    OpResult.Paths ephemerals = node.ask(view -> view.state().ephemeralsAfter(id, "", OWNED_MAX));
    return new Detail(
        session(info, connection),
        ephemerals.paths().stream()
            .filter(path -> tree.at(path) != null && !RequestNames.isAlias(ZnodePath.name(path)))
            .toList(),
        ephemerals.more());
  }

  private static Session session(SessionInfo info, ServerSurvey.@Nullable Connection connection) {
    return new Session(Zxid.format(info.id()), info.clientName(), info.timeoutMillis(), connection);
  }
}
