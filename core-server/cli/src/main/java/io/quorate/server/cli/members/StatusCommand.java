package io.quorate.server.cli.members;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.json.JsonLine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate status}. It needs no session, so it also works without a quorum. */
@Command(
    name = "status",
    header = "Show all servers and their problems",
    footer = {"quorate status", "quorate status --connect n1:2181,n2:2181,n3:2181"},
    description = {
      "Prints one line for each member of the ensemble, then one line for each problem.",
      "The exit code is 0 if all members serve clients, one of them leads, and their states"
          + " are equal. It is enough to name one server in --connect."
    })
@Traits(group = Traits.Group.OPERATE)
public final class StatusCommand implements Callable<Integer> {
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

  public StatusCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** The output of {@code --json}. */
  record JsonOutput(List<ServerStatus> servers, List<String> alarms) {}

  @Override
  public Integer call() throws InterruptedException {
    Survey survey =
        Survey.take(quorate.client.builder(), quorate.client.connectString().addresses());
    List<ServerStatus> answers = survey.statuses();
    List<String> alarms = survey.alarms();
    if (json) {
      quorate.print(JsonLine.of(new JsonOutput(answers, alarms)));
    } else {
      survey.table(HEADINGS, StatusCommand::row).forEach(quorate::print);
      for (ServerStatus status : answers) {
        if (status.role().equals("leader")) {
          status.peers().forEach(peer -> quorate.print(peerLine(status, peer)));
        }
      }
      alarms.forEach(quorate::print);
    }
    return alarms.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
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
        Display.brief(Duration.ofMillis(status.uptimeMillis())));
  }

  static String lag(ServerStatus status) {
    if (status.lagCommands() < 0) {
      return "-";
    }
    return status.lagMillis() == 0
        ? String.valueOf(status.lagCommands())
        : status.lagCommands() + "/" + status.lagMillis() + "ms";
  }

  private static String peerLine(ServerStatus leader, ServerStatus.Peer peer) {
    if (!peer.linkUp()) {
      return "leader %d sees server %d (%s): link down"
          .formatted(leader.serverId(), peer.serverId(), peer.role());
    }
    return "leader %d sees server %d (%s): link up, %s, has %s, heard %s%s"
        .formatted(
            leader.serverId(),
            peer.serverId(),
            peer.role(),
            peer.state(),
            Zxid.format(peer.matchZxid()),
            peer.ackAgeMillis() < 0 ? "never" : peer.ackAgeMillis() + " ms ago",
            peer.counts() || peer.role().equals("observer")
                ? ""
                : "; does not vote yet: it lost its data, or has that of another ensemble");
  }
}
