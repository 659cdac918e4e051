package io.quorate.server.cli;

import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.ServerStatus;
import io.quorate.client.connection.ServerAddress;
import io.quorate.data.Zxid;
import io.quorate.server.admin.RecordJson;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate status}. It needs no session, so it also works without a quorum. */
@Command(
    name = "status",
    description = {
      "Prints one line for each server of --connect, then one line for each problem.",
      "The exit code is 0 if all servers serve clients, one of them leads, and their states"
          + " are equal."
    })
final class StatusCommand implements Callable<Integer> {
  private static final List<String> HEADINGS =
      List.of(
          "SERVER",
          "ID",
          "ROLE",
          "EPOCH",
          "SERVING",
          "DURABLE",
          "APPLIED",
          "LAG",
          "DIGEST",
          "SNAPSHOT",
          "SESSIONS",
          "CONNECTIONS",
          "WATCHES",
          "ZNODES",
          "UP");

  private final QuorateCommand quorate;

  @Option(names = "--json", description = "Print the answers of the servers as one line of JSON.")
  private boolean json;

  StatusCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** The output of {@code --json}. */
  record Report(List<ServerStatus> servers, List<String> alarms) {}

  @Override
  public Integer call() throws InterruptedException {
    Map<String, CompletableFuture<ServerStatus>> asked = new LinkedHashMap<>();
    QuorateClientBuilder builder = quorate.client.builder();
    for (String server : quorate.client.servers.split("\\s*,\\s*")) {
      addressesOf(server).forEach((name, address) -> asked.put(name, builder.statusAsync(address)));
    }
    List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
    List<ServerStatus> answers = new ArrayList<>();
    List<String> alarms = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : asked.entrySet()) {
      String server = request.getKey();
      try {
        ServerStatus status = request.getValue().get();
        answers.add(status);
        rows.add(row(server, status));
        if (!status.serving()) {
          alarms.add("server " + status.serverId() + " does not serve: " + status.reason());
        }
        if (!status.alarm().isEmpty()) {
          alarms.add("server " + status.serverId() + " alarm: " + status.alarm());
        }
      } catch (ExecutionException e) {
        Throwable failure = e.getCause() == null ? e : e.getCause();
        String cause =
            String.valueOf(failure.getMessage()).replaceFirst("^no status from \\S+: ", "");
        rows.add(List.of(server, "unreachable: " + cause));
        alarms.add(server + " does not answer: " + cause);
      }
    }
    if (answers.stream().noneMatch(status -> followsALeader(status, answers))) {
      alarms.add("no leader serves");
    }
    addDifferences(answers, alarms);
    if (json) {
      quorate.print(RecordJson.of(new Report(answers, alarms)));
    } else {
      TextTable.lines(rows).forEach(quorate::print);
      for (ServerStatus status : answers) {
        if (status.role().equals("leader")) {
          status.peers().forEach(peer -> quorate.print(peerLine(status, peer)));
        }
      }
      alarms.forEach(quorate::print);
    }
    return alarms.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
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

  private static List<String> row(String server, ServerStatus status) {
    return List.of(
        server,
        String.valueOf(status.serverId()),
        status.role(),
        String.valueOf(status.epoch()),
        status.serving() ? "yes" : "no",
        Zxid.format(status.durableZxid()),
        Zxid.format(status.appliedZxid()),
        lag(status),
        String.format("%016x", status.digest()),
        Zxid.format(status.snapshotZxid()),
        String.valueOf(status.sessions()),
        String.valueOf(status.connections()),
        String.valueOf(status.watches()),
        String.valueOf(status.znodes()),
        uptime(Duration.ofMillis(status.uptimeMillis())));
  }

  private static String lag(ServerStatus status) {
    if (status.lagCommands() < 0) {
      return "-";
    }
    return status.lagMillis() == 0
        ? String.valueOf(status.lagCommands())
        : status.lagCommands() + "/" + status.lagMillis() + "ms";
  }

  /** Returns the time in the largest unit that gives at least 2. */
  private static String uptime(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + "d";
    }
    if (time.toHours() >= 2) {
      return time.toHours() + "h";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + "m" : time.toSeconds() + "s";
  }

  private static String peerLine(ServerStatus leader, ServerStatus.Peer peer) {
    return "leader %d sees server %d (%s): link %s, %s, has %s, heard %s%s"
        .formatted(
            leader.serverId(),
            peer.serverId(),
            peer.role(),
            peer.linkUp() ? "up" : "down",
            peer.state(),
            Zxid.format(peer.matchZxid()),
            peer.ackAgeMillis() < 0 ? "never" : peer.ackAgeMillis() + " ms ago",
            peer.counts() || peer.role().equals("observer")
                ? ""
                : "; does not vote yet: it lost its data, or has that of another ensemble");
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
