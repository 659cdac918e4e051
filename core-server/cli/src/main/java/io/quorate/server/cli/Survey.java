package io.quorate.server.cli;

import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ServerAddress;
import io.quorate.data.ServerStatus;
import io.quorate.data.Zxid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The status of several servers, and their problems.
 *
 * @param answers one for each named server, and for each other member that has answered
 * @param complete whether all connected members have answered
 */
record Survey(List<Answer> answers, boolean complete) {

  /** The status of a server, or null and the reason why it did not answer. */
  record Answer(String server, @Nullable ServerStatus status, String failure) {}

  /** As for the readiness of a server. */
  private static final long LAG_MILLIS_MAX = 2_000;

  /** A member has had this time to answer the question for its status. */
  private static final long SILENCE_MILLIS_MAX = 1_000;

  /** Asks the named servers at once, and then the other members through them. */
  static Survey take(QuorateClientBuilder builder, List<String> servers)
      throws InterruptedException {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    servers.forEach(server -> addresses.putAll(addressesOf(server)));
    Survey survey = ask(builder, addresses);
    // A member that does not answer hangs, or runs an older release. By now the leader knows which.
    return survey.complete() ? survey : ask(builder, addresses);
  }

  private static Survey ask(QuorateClientBuilder builder, Map<String, InetSocketAddress> addresses)
      throws InterruptedException {
    Map<String, CompletableFuture<ServerStatus>> asked = new LinkedHashMap<>();
    addresses.forEach((name, address) -> asked.put(name, builder.statusAsync(address)));
    List<Answer> answers = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : asked.entrySet()) {
      answers.add(await(request.getKey(), request.getValue()));
    }

    Survey named = new Survey(List.copyOf(answers), true);
    Map<Integer, Map.Entry<String, CompletableFuture<ServerStatus>>> relayed = new TreeMap<>();
    for (Answer via : named.answers()) {
      ServerStatus status = via.status();
      InetSocketAddress address = Objects.requireNonNull(addresses.get(via.server()));
      for (ServerStatus.Peer peer :
          status == null ? List.<ServerStatus.Peer>of() : status.peers()) {
        if (peer.linkUp() && !named.hasAnswerOf(peer.serverId())) {
          relayed.computeIfAbsent(
              peer.serverId(),
              id -> Map.entry("via " + via.server(), builder.statusAsync(address, id)));
        }
      }
    }
    boolean complete = true;
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : relayed.values()) {
      Answer answer = await(request.getKey(), request.getValue());
      if (answer.status() == null) {
        complete = false;
      } else {
        answers.add(answer);
      }
    }
    return new Survey(answers, complete);
  }

  private static Answer await(String server, CompletableFuture<ServerStatus> request)
      throws InterruptedException {
    try {
      return new Answer(server, request.get(), "");
    } catch (ExecutionException e) {
      Throwable failure = e.getCause() == null ? e : e.getCause();
      String cause =
          String.valueOf(failure.getMessage()).replaceFirst("^no status from \\S+: ", "");
      return new Answer(server, null, cause);
    }
  }

  private boolean hasAnswerOf(int serverId) {
    return statuses().stream().anyMatch(status -> status.serverId() == serverId);
  }

  /**
   * Returns the servers behind a name. A headless service of Kubernetes has one address for each.
   * IPv4 and IPv6 addresses belong to the same servers, so only addresses like the first one count.
   */
  static Map<String, InetSocketAddress> addressesOf(String server) {
    ServerAddress name = ServerAddress.parse(server);
    Map<String, InetSocketAddress> alike = new LinkedHashMap<>();
    try {
      InetAddress[] found = InetAddress.getAllByName(name.host());
      for (InetAddress address : found) {
        if (address.getClass() == found[0].getClass()) {
          // The address keeps the name, which the certificate must contain.
          alike.put(
              new ServerAddress(address.getHostAddress(), name.port()).toString(),
              new InetSocketAddress(address, name.port()));
        }
      }
    } catch (UnknownHostException e) {
      // The request fails with the reason.
    }
    return alike.size() > 1
        ? alike
        : Map.of(server, InetSocketAddress.createUnresolved(name.host(), name.port()));
  }

  List<ServerStatus> statuses() {
    return answers.stream().map(Answer::status).filter(Objects::nonNull).toList();
  }

  /** Returns the lines of a table with a row for each server. */
  List<String> table(List<String> headings, BiFunction<String, ServerStatus, List<String>> row) {
    return TextTable.lines(
        headings,
        answers,
        answer ->
            answer.status() == null
                ? List.of(answer.server(), "unreachable: " + answer.failure())
                : row.apply(answer.server(), answer.status()));
  }

  /** Returns one line for each problem. */
  List<String> alarms() {
    List<String> alarms = new ArrayList<>();
    for (Answer answer : answers) {
      ServerStatus status = answer.status();
      if (status == null) {
        alarms.add(answer.server() + " does not answer: " + answer.failure());
        continue;
      }
      if (!status.serving()) {
        alarms.add("server " + status.serverId() + " does not serve: " + status.reason());
      }
      if (status.serving() && status.lagMillis() > LAG_MILLIS_MAX) {
        alarms.add(
            "server %d has lagged behind the leader for %d ms"
                .formatted(status.serverId(), status.lagMillis()));
      }
      if (!status.alarm().isEmpty()) {
        alarms.add("server " + status.serverId() + " alarm: " + status.alarm());
      }
    }
    List<ServerStatus> statuses = statuses();
    addRivals(alarms);
    addMembers(statuses, alarms);
    addDifferences(statuses, alarms);
    return alarms.stream().distinct().toList();
  }

  /** Reports several ensembles, and several leaders. */
  private void addRivals(List<String> alarms) {
    Map<Long, String> ensembles = new LinkedHashMap<>();
    Map<List<?>, String> leaders = new LinkedHashMap<>();
    for (Answer answer : answers) {
      ServerStatus status = answer.status();
      if (status == null) {
        continue;
      }
      String server = "server %d (%s)".formatted(status.serverId(), answer.server());
      if (status.clusterId() != 0) {
        ensembles.putIfAbsent(
            status.clusterId(), "%s is in cluster %x".formatted(server, status.clusterId()));
      }
      if (leads(status)) {
        // One server can have several names. Copies of a data directory have the same ids.
        leaders.putIfAbsent(
            List.of(status.serverId(), status.startId(), status.members()),
            "%s leads epoch %d".formatted(server, status.epoch()));
      }
    }
    if (ensembles.size() > 1) {
      alarms.add(
          ensembles.size() + " different ensembles: " + String.join(", ", ensembles.values()));
    }
    if (leaders.size() > 1) {
      alarms.add(leaders.size() + " leaders: " + String.join(", ", leaders.values()));
    }
  }

  private static boolean leads(ServerStatus status) {
    return status.serving() && status.role().equals("leader");
  }

  /** Judges each member by what the leader knows about it. */
  private void addMembers(List<ServerStatus> statuses, List<String> alarms) {
    List<ServerStatus> leaders = statuses.stream().filter(Survey::leads).toList();
    for (ServerStatus leader : leaders) {
      for (ServerStatus.Peer peer : leader.peers()) {
        String problem = problemOf(peer, leader);
        if (!problem.isEmpty()) {
          alarms.add("server " + peer.serverId() + " " + problem);
        }
      }
    }
    for (ServerStatus status : statuses) {
      if (status.serving() && leaders.stream().noneMatch(leader -> follows(status, leader))) {
        alarms.add(
            "server %d follows server %d, which has not answered as the leader of epoch %d; add it to --connect"
                .formatted(status.serverId(), status.leaderId(), status.epoch()));
      }
    }
    if (leaders.isEmpty()) {
      statuses.stream()
          .flatMap(status -> status.peers().stream())
          .filter(peer -> !peer.linkUp() && !hasAnswerOf(peer.serverId()))
          .forEach(peer -> alarms.add("server " + peer.serverId() + " is not connected"));
    }
    if (statuses.stream().noneMatch(ServerStatus::serving)) {
      alarms.add("no leader serves");
    }
  }

  private static boolean follows(ServerStatus status, ServerStatus leader) {
    return status.leaderId() == leader.serverId() && status.epoch() == leader.epoch();
  }

  /** Returns what is wrong with a member, to follow its name; empty if nothing is. */
  private String problemOf(ServerStatus.Peer peer, ServerStatus leader) {
    if (!peer.linkUp()) {
      return "is not connected to the leader";
    }
    if (!peer.state().equals("stream") || Zxid.epoch(peer.matchZxid()) < leader.epoch()) {
      return "has not caught up with the leader";
    }
    if (!peer.counts() && peer.role().equals("voter")) {
      return "does not vote yet";
    }
    return peer.ackAgeMillis() >= SILENCE_MILLIS_MAX && !hasAnswerOf(peer.serverId())
        ? "has not answered the leader for " + peer.ackAgeMillis() + " ms"
        : "";
  }

  private static void addDifferences(List<ServerStatus> answers, List<String> alarms) {
    for (int i = 0; i < answers.size(); i++) {
      ServerStatus one = answers.get(i);
      for (ServerStatus other : answers.subList(i + 1, answers.size())) {
        if (one.appliedZxid() == other.appliedZxid() && one.digest() != other.digest()) {
          alarms.add(
              "servers %d and %d differ in their state at %s"
                  .formatted(one.serverId(), other.serverId(), Zxid.format(one.appliedZxid())));
        }
      }
    }
  }
}
