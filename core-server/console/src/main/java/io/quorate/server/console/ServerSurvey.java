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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects from all servers what is not replicated: health, connections and watches. A server that
 * does not answer within a second is left out. Thread-safe.
 */
final class ServerSurvey {
  /** The most watches or watchers that one server lists. */
  static final int LIST_MAX = 500;

  private static final int CONNECTIONS_PER_PAGE = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final QuorateServer server;
  private final LocalNode node;
  private final LoadHistory history;

  enum Topic {
    HEALTH,
    CONNECTIONS,
    SESSION,
    WATCHERS
  }

  /**
   * @param number the session, or the connection after which a page begins
   */
  record Question(Topic topic, long number, String path) {}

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

  record Watching(@Nullable Connection connection, List<String> paths) {}

  ServerSurvey(QuorateServer server, LocalNode node, LoadHistory history) {
    this.server = server;
    this.node = node;
    this.history = history;
  }

  // ---- questions

  SortedMap<Integer, ServerReport> ofServers() {
    return askAll(new Question(Topic.HEALTH, 0, ""), ServerReport.class);
  }

  /** Returns the connections by their sessions. */
  Map<Long, Connection> connections() {
    Map<Long, Connection> all = new HashMap<>();
    askAll(new Question(Topic.CONNECTIONS, 0, ""), Connections.class)
        .forEach(
            (id, first) -> {
              Connections page = first;
              while (page != null) {
                page.connections().forEach(each -> all.put(each.sessionId(), each));
                Question next = new Question(Topic.CONNECTIONS, page.next(), "");
                page = page.next() == 0 ? null : ask(Set.of(id), next, Connections.class).get(id);
              }
            });
    return all;
  }

  Watching ofSession(long id) {
    return askAll(new Question(Topic.SESSION, id, ""), Watching.class).values().stream()
        .filter(found -> found.connection() != null)
        .findFirst()
        .orElse(new Watching(null, List.of()));
  }

  List<Long> watchersOf(String path) {
    return askAll(new Question(Topic.WATCHERS, 0, path), Long[].class).values().stream()
        .flatMap(Stream::of)
        .toList();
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
      case SESSION -> node.ask(view -> watching(question.number(), view));
      case WATCHERS ->
          node.ask(view -> view.watchersOf(question.path(), LIST_MAX).toArray(Long[]::new));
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

  private Watching watching(long sessionId, ServerView view) {
    ServerView.ConnectionInfo info = view.connectionOf(sessionId);
    return info == null
        ? new Watching(null, List.of())
        : new Watching(
            describe(info, view),
            view.watches().pathsOf(info.id(), LIST_MAX).stream()
                .filter(path -> path.length() <= ReadableTree.PATH_CHARS_MAX)
                .toList());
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
