package io.quorate.server.console;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import io.quorate.recipes.internal.lock.RequestNames;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The sessions of the ensemble, with their connections to any server. */
record Sessions(ReadableTree tree, LocalNode node, ServerSurvey reports) {
  private static final int ROWS_MAX = 100;

  /** A default name ends in a process id. Without it, the restarts of a program form one group. */
  private static final Pattern PROCESS_ID = Pattern.compile(" pid [0-9]+$");

  /**
   * @param connection null if the client is disconnected, or if its server has not answered
   */
  record Session(
      String id, String name, long timeoutMillis, ServerSurvey.@Nullable Connection connection) {
    String address() {
      return connection == null ? "" : connection.address();
    }

    String protocol() {
      return connection == null ? "" : connection.protocol();
    }

    long requests() {
      return connection == null ? 0 : connection.requests();
    }
  }

  /** The sessions that have the same name, address and protocol. */
  record Client(
      String name, String address, String protocol, int sessions, long watches, long requests) {
    Client plus(Client other) {
      return new Client(
          name,
          address,
          protocol,
          sessions + other.sessions,
          watches + other.watches,
          requests + other.requests);
    }
  }

  /**
   * @param clients those with the most sessions
   * @param sessions those with the most requests
   */
  record Listing(int total, int matching, List<Client> clients, List<Session> sessions) {}

  /**
   * An ephemeral znode.
   *
   * @param role what it means in a recipe, for example "holds"; may be empty
   * @param recipe the kind of its parent; null without a role
   */
  record Owned(String path, String role, @Nullable RecipeKind recipe) {}

  /**
   * @param truncated whether a list has reached its limit
   */
  record Detail(Session session, List<Owned> owned, List<String> watches, boolean truncated) {}

  Listing all(Query query) {
    Map<Long, ServerSurvey.Connection> connections = reports.connections();
    List<Session> matching = new ArrayList<>();
    Map<List<String>, Client> clients = new HashMap<>();
    for (SessionInfo info : tree.state().sessions().all()) {
      tree.budget().checkTime();
      ServerSurvey.Connection connection = connections.get(info.id());
      Session session = session(info, connection);
      String server = connection == null ? "" : String.valueOf(connection.server());
      String words =
          String.join(" ", session.id(), session.name(), session.address(), session.protocol())
              + (connection == null ? "" : connection.identities());
      if (query.matches("q", words)
          && (query.text("address").isEmpty() || query.text("address").equals(session.address()))
          && (query.text("server").isEmpty() || query.text("server").equals(server))) {
        matching.add(session);
        String name = PROCESS_ID.matcher(session.name()).replaceFirst("");
        int watches = connection == null ? 0 : connection.watches();
        clients.merge(
            List.of(name, session.address(), session.protocol()),
            new Client(name, session.address(), session.protocol(), 1, watches, session.requests()),
            Client::plus);
      }
    }
    Comparator<Client> bySessions =
        Comparator.comparingInt(Client::sessions).reversed().thenComparing(Client::name);
    return new Listing(
        tree.state().sessions().count(),
        matching.size(),
        clients.values().stream().sorted(bySessions).limit(ROWS_MAX).toList(),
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
    ServerSurvey.Watching watching = reports.ofSession(id);
    OpResult.Paths ephemerals =
        node.ask(view -> view.state().ephemeralsAfter(id, "", ServerSurvey.LIST_MAX));
    Map<String, LockQueue> queues = new HashMap<>();
    ServerSurvey.Connection connection = watching.connection();
    return new Detail(
        session(info, connection),
        ephemerals.paths().stream()
            .filter(path -> tree.at(path) != null && !RequestNames.isAlias(ZnodePath.name(path)))
            .map(path -> owned(path, queues))
            .toList(),
        watching.paths().stream().distinct().filter(tree::reveals).toList(),
        ephemerals.more()
            || (connection != null && connection.watches() > watching.paths().size()));
  }

  private Owned owned(String path, Map<String, LockQueue> queues) {
    String parent = ZnodePath.parent(path);
    QueueEntry request = QueueEntry.parse(ZnodePath.name(path));
    if (tree.at(parent) == null) {
      return new Owned(path, "", null);
    }
    if (request == null || !request.isKnown()) {
      return !ServiceZnodes.isAt(tree, parent)
          ? new Owned(path, "", null)
          : new Owned(path, "is an instance of", RecipeKind.SERVICE);
    }
    LockQueue queue = queues.computeIfAbsent(parent, any -> LockQueue.inspect(tree, parent));
    boolean holds = queue.holders().contains(request);
    // Locks and elections share one queue, so the role depends on the request.
    String role =
        request.kind() == LockQueue.Kind.ELECTION
            ? (holds ? "leads" : "is a candidate in")
            : (holds ? "holds" : "waits for");
    return new Owned(path, role, RecipeFinder.kindOf(queue.kind()));
  }

  /** Returns the sessions that watch a znode. */
  List<Session> watching(String path) {
    return !tree.reveals(path)
        ? List.of()
        : reports.watchersOf(path).stream()
            .map(tree::session)
            .filter(Objects::nonNull)
            .map(info -> session(info, null))
            .toList();
  }

  private static Session session(SessionInfo info, ServerSurvey.@Nullable Connection connection) {
    return new Session(Zxid.format(info.id()), info.clientName(), info.timeoutMillis(), connection);
  }
}
