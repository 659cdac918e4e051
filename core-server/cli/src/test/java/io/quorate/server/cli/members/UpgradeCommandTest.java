package io.quorate.server.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.backup.BackupFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.statemachine.NextBuild;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.transport.Await;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An operator upgrades three servers to the {@link NextBuild}, and decides when that is final. */
class UpgradeCommandTest extends BackupFixture {
  private static final String CREATE_NEW = "create " + NextBuild.NEW_PATH;

  private CommandRun command(int exitCode, String line) {
    String address = "127.0.0.1:" + server(1).clientAddress().getPort();
    return run(
        exitCode,
        Stream.concat(Stream.of(line.split(" ", -1)), Stream.of("--connect", address))
            .toArray(String[]::new));
  }

  private CommandRun finalizeAsAdmin(int exitCode) {
    return command(exitCode, "upgrade finalize --token-file " + directory.resolve("token"));
  }

  private void restart(int id, StateVersions build) {
    stop(id);
    versions = build;
    start("data", id);
    awaitEqualStates();
  }

  /** The leader needs a moment to see that all members have caught up. */
  private String healthyStatus(String options) {
    String address = "127.0.0.1:" + server(1).clientAddress().getPort();
    Await.until("a healthy ensemble", () -> CommandRun.of(address, "status").exitCode() == 0);
    return command(ExitCodes.OK, "status" + options).out();
  }

  @Test
  void upgrade_isPendingUntilAnAdminFinalizesIt() {
    settings = settings.with("auth.admins", "user:ops");
    startEnsemble("data", 3);
    command(ExitCodes.OK, "create /data");
    assertThat(finalizeAsAdmin(ExitCodes.OK).out()).startsWith("Nothing to finalize.");
    assertThat(healthyStatus("")).doesNotContain("upgrade");

    restart(1, NextBuild.VERSIONS);
    restart(2, NextBuild.VERSIONS);
    assertThat(healthyStatus("")).contains("waits for the servers [3]");
    assertThat(finalizeAsAdmin(ExitCodes.FAILED).err()).contains("waits for the servers [3]");
    assertThat(command(ExitCodes.OK, "upgrade list").out().replaceAll(" +", " "))
        .contains("2 %d %d".formatted(StateMachine.VERSION, NextBuild.VERSION))
        .contains("3 %1$d %1$d".formatted(StateMachine.VERSION));
    stop(3);
    awaitEqualStates();
    assertThat(finalizeAsAdmin(ExitCodes.UNAVAILABLE).err()).contains("[3] do not answer");

    start("data", 3);
    awaitEqualStates();
    assertThat(healthyStatus("")).contains("is not finalized. Run 'quorate upgrade finalize'");
    assertThat(healthyStatus(" --json")).containsPattern("\"upgrade\" ?: ?\"the upgrade from");
    assertThat(command(ExitCodes.FAILED, CREATE_NEW).err()).contains("'quorate upgrade finalize'");
    assertThat(command(ExitCodes.FAILED, "upgrade finalize").err()).contains("the role admin");

    assertThat(finalizeAsAdmin(ExitCodes.OK).out()).startsWith("The upgrade is finalized.");
    assertThat(IntStream.rangeClosed(1, 3).map(id -> server(id).status().more().stateVersion()))
        .containsOnly(NextBuild.VERSION);
    command(ExitCodes.OK, CREATE_NEW);
    assertThat(healthyStatus("")).doesNotContain("upgrade");
  }

  @Test
  void newEnsemble_needsNoFinalizing() {
    versions = NextBuild.VERSIONS;
    startEnsemble("data", 3);

    command(ExitCodes.OK, CREATE_NEW);
  }
}
