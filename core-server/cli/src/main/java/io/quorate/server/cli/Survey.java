package io.quorate.server.cli;

import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.ServerStatus;
import io.quorate.client.connection.ServerAddress;
import io.quorate.data.Zxid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The status of several servers, and their problems.
 *
 * @param answers one for each server that was asked
 */
record Survey(List<Answer> answers) {

  /** The status of a server, or null and the reason why it did not answer. */
  record Answer(String server, @Nullable ServerStatus status, String failure) {}

  /** Asks all servers of a list such as {@code host:port,host:port} at once. */
  static Survey take(QuorateClientBuilder builder, String servers) throws InterruptedException {
    Map<String, CompletableFuture<ServerStatus>> asked = new LinkedHashMap<>();
    for (String server : servers.split("\\s*,\\s*")) {
      addressesOf(server).forEach((name, address) -> asked.put(name, builder.statusAsync(address)));
    }
    List<Answer> answers = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : asked.entrySet()) {
      try {
        answers.add(new Answer(request.getKey(), request.getValue().get(), ""));
      } catch (ExecutionException e) {
        Throwable failure = e.getCause() == null ? e : e.getCause();
        String cause =
            String.valueOf(failure.getMessage()).replaceFirst("^no status from \\S+: ", "");
        answers.add(new Answer(request.getKey(), null, cause));
      }
    }
    return new Survey(answers);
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
      if (!status.alarm().isEmpty()) {
        alarms.add("server " + status.serverId() + " alarm: " + status.alarm());
      }
    }
    List<ServerStatus> statuses = statuses();
    if (statuses.stream().noneMatch(status -> followsALeader(status, statuses))) {
      alarms.add("no leader serves");
    }
    addDifferences(statuses, alarms);
    return alarms;
  }

  /** A follower serves only while it hears its leader, which may not be among the answers. */
  private static boolean followsALeader(ServerStatus status, List<ServerStatus> answers) {
    return status.serving()
        && (status.role().equals("leader")
            || answers.stream().noneMatch(other -> other.serverId() == status.leaderId()));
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
