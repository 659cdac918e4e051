package io.quorate.server.console;

import io.quorate.server.QuorateServer;
import io.quorate.server.audit.Actor;
import io.quorate.server.request.ServerView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects from all servers what is not replicated: health and connections. A server that does not
 * answer within a second is left out. Thread-safe.
 */
final class ServerSurvey {
  private static final int CONNECTIONS_PER_PAGE = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final QuorateServer server;
  private final LocalNode node;
  private final LoadHistory history;

  enum Topic {
    HEALTH,
    CONNECTIONS,
    SESSION
  }

  /**
   * @param number the session, or the connection after which a page begins
   */
  record Question(Topic topic, long number) {}

  /**
   * The connection of a session.
   *
   * @param requests since the client has connected
   */
  record Connection(
      int server,
      long sessionId,
      String address,
      String protocol,
      List<String> identities,
      long sinceMillis,
      long requests,
      int watches) {}

  /**
   * @param next where the next page begins; 0 after the last page
   */
  record Connections(List<Connection> connections, long next) {}

  ServerSurvey(QuorateServer server, LocalNode node, LoadHistory history) {
    this.server = server;
    this.node = node;
    this.history = history;
  }

  // ---- questions

  SortedMap<Integer, ServerReport> ofServers() {
    return askAll(new Question(Topic.HEALTH, 0), ServerReport.class);
  }

  /** Returns the connections by their sessions. */
  Map<Long, Connection> connections() {
    Map<Long, Connection> all = new HashMap<>();
    askAll(new Question(Topic.CONNECTIONS, 0), Connections.class)
        .forEach(
            (id, first) -> {
              Connections page = first;
              while (page != null) {
                page.connections().forEach(each -> all.put(each.sessionId(), each));
                Question next = new Question(Topic.CONNECTIONS, page.next());
                page = page.next() == 0 ? null : ask(Set.of(id), next, Connections.class).get(id);
              }
            });
    return all;
  }

  /** Returns the connection of a session; null if no server reports one. */
  @Nullable Connection ofSession(long id) {
    return askAll(new Question(Topic.SESSION, id), Connections.class).values().stream()
        .flatMap(found -> found.connections().stream())
        .findFirst()
        .orElse(null);
  }

  private <T> SortedMap<Integer, T> askAll(Question question, Class<T> type) {
    Set<Integer> all = new HashSet<>(server.inquiries().peers());
    all.add(server.id());
    return ask(all, question, type);
  }

  private <T> SortedMap<Integer, T> ask(Set<Integer> servers, Question question, Class<T> type) {
    byte[] bytes = ConsoleJson.write(question);
    Map<Integer, CompletableFuture<byte[]>> asked = new HashMap<>();
    for (int id : servers) {
      if (id != server.id()) {
        asked.put(id, server.inquiries().ask(id, bytes, TIMEOUT));
      }
    }
    SortedMap<Integer, T> answers = new TreeMap<>();
    if (servers.contains(server.id())) {
      answers.put(server.id(), type.cast(answer(question)));
    }
    asked.forEach(
        (id, answer) -> {
          byte[] json = answer.exceptionally(timeout -> null).join();
          if (json != null) {
            answers.put(id, ConsoleJson.read(json, type));
          }
        });
    return answers;
  }

  // ---- answers

  byte[] answer(byte[] question) {
    return ConsoleJson.write(answer(ConsoleJson.read(question, Question.class)));
  }

  private Object answer(Question question) {
    return switch (question.topic()) {
      case HEALTH -> ServerReport.of(server, history);
      case CONNECTIONS -> node.ask(view -> connectionsAfter(question.number(), view));
      case SESSION -> node.ask(view -> connectionsOf(question.number(), view));
    };
  }

  private Connections connectionsAfter(long id, ServerView view) {
    List<ServerView.ConnectionInfo> page = view.connectionsAfter(id, CONNECTIONS_PER_PAGE);
    return new Connections(
        page.stream()
            .filter(each -> each.sessionId() != 0)
            .map(each -> describe(each, view))
            .toList(),
        page.size() < CONNECTIONS_PER_PAGE ? 0 : page.get(page.size() - 1).id());
  }

  private Connections connectionsOf(long sessionId, ServerView view) {
    ServerView.ConnectionInfo info = view.connectionOf(sessionId);
    return new Connections(info == null ? List.of() : List.of(describe(info, view)), 0);
  }

  private Connection describe(ServerView.ConnectionInfo info, ServerView view) {
    Actor actor = Actor.of(info.sessionId(), "", info.identities());
    return new Connection(
        server.id(),
        info.sessionId(),
        actor.address(),
        info.speaksZooKeeper() ? "ZooKeeper" : "native",
        actor.identities(),
        info.sinceMillis(),
        info.traffic().received(),
        view.watches().countOf(info.id()));
  }
}
