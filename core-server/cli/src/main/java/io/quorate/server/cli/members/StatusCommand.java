package io.quorate.server.cli.members;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.config.ConfigException;
import io.quorate.server.status.Observation;
import io.quorate.server.status.UpgradeState;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.standby.Readiness;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate status}. It also works without a quorum. */
@Command(
    name = "status",
    header = "Show all servers and their problems",
    footer = {
      "quorate status",
      "quorate status --connect n1:2181,n2:2181,n3:2181",
      "quorate status --zoo-cfg zoo.cfg"
    },
    description = {
      "Prints one line for each member of the ensemble, then one line for each problem, and"
          + " the pending step of an upgrade.",
      "The exit code is 0 if all members serve clients, one of them leads, and their states"
          + " are equal. It is enough to name one server in --connect."
    })
@Traits(group = Traits.Group.OPERATE)
public final class StatusCommand extends Subcommand {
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
          "UP",
          "CERTIFICATE-UNTIL",
          "COMMIT");

  @Mixin private final Display display = new Display();

  @Option(
      names = "--zoo-cfg",
      paramLabel = "FILE",
      description =
          "Show the standbys that wait to replace ZooKeeper. Run this on the host of one of them."
              + " The exit code is 0 if all are ready.")
  private @Nullable Path zooCfg;

  /**
   * @param upgrade the pending step of an upgrade; empty if there is none
   * @param lines the same for people
   */
  record Ensemble(
      List<ServerStatus> servers,
      String upgrade,
      List<String> alarms,
      @JsonIgnore List<String> lines)
      implements Display.View {}

  record Standbys(List<String> lines) implements Display.View {}

  @Override
  public Integer call() throws InterruptedException {
    Path file = zooCfg;
    boolean isWell =
        file == null
            ? display.show(context(), this::ensemble).alarms().isEmpty()
            : display.show(context(), () -> standbys(file)).lines().stream()
                .allMatch(Readiness::isReady);
    return isWell || display.watches() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private Ensemble ensemble() throws InterruptedException {
    Survey survey =
        Survey.take(quorate.client.builder(), quorate.client.connectString().addresses());
    List<String> lines =
        new ArrayList<>(TextTable.lines(HEADINGS, survey.answers(), StatusCommand::row));
    lines.addAll(survey.alarms());
    Optional<String> upgrade =
        UpgradeState.of(survey.statuses())
            .filter(UpgradeState::isPending)
            .map(pending -> pending.describe() + ". " + pending.advice());
    upgrade.ifPresent(lines::add);
    if (survey.alarms().isEmpty() && !display.watches() && quorate.client.hasLogin()) {
      lines.addAll(sharedDocuments());
    }
    return new Ensemble(survey.statuses(), upgrade.orElse(""), survey.alarms(), lines);
  }

  /** Tenants need logins. Only this step opens a session, so its failure is no alarm. */
  private List<String> sharedDocuments() throws InterruptedException {
    try {
      QuorateClient client = quorate.client.connect();
      return client.join(ConfigTenants.stillShared(client, ConfigZnodes.DEFAULT_ROOT)).stream()
          .map(TextTable::printable)
          .toList();
    } catch (QuorateException e) {
      quorate.remark("The documents of tenants were not checked: " + e.getMessage());
      return List.of();
    }
  }

  private Standbys standbys(Path file) throws InterruptedException {
    Path dataDir = ZooCfg.dataDirIn(file);
    List<String> lines = Readiness.await(dataDir, quorate.client.timeout());
    if (!lines.isEmpty()) {
      return new Standbys(lines);
    }
    String silence = "No standby has reported in " + dataDir + ". Start it, or read its log.";
    return new Standbys(Stream.concat(Stream.of(silence), problemsOf(file)).toList());
  }

  /** Returns what would keep a standby from starting. */
  private Stream<String> problemsOf(Path file) {
    try {
      var unused = ZooCfg.read(file, context().environment());
      return Stream.of();
    } catch (ConfigException e) {
      return String.valueOf(e.getMessage()).lines();
    }
  }

  private static List<String> row(Observation answer) {
    ServerStatus status = answer.status();
    if (status == null) {
      return List.of(answer.source(), "unreachable: " + answer.failure());
    }
    long expiryMillis = status.host().certificateExpiryMillis();
    return List.of(
        answer.source(),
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
        Display.brief(Duration.ofMillis(status.uptimeMillis())),
        expiryMillis == 0
            ? "-"
            : LocalDate.ofInstant(Instant.ofEpochMilli(expiryMillis), ZoneOffset.UTC).toString(),
        status.host().commit().isEmpty() ? "unknown" : status.host().commit());
  }

  private static String lag(ServerStatus status) {
    if (status.lagCommands() < 0) {
      return "-";
    }
    return status.lagMillis() == 0
        ? String.valueOf(status.lagCommands())
        : status.lagCommands() + "/" + status.lagMillis() + "ms";
  }
}
