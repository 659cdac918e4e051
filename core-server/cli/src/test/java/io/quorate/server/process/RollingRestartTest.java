package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real server processes are restarted under the load of native and ZooKeeper clients. */
class RollingRestartTest {
  private static final String CURRENT = RollingRestart.THIS_BUILD;

  @TempDir private Path directory;

  @Test
  void sigterm_handsOver_failsNoNativeRequest_andEndsNoSession() throws Exception {
    try (RollingRestart ensemble = new RollingRestart(directory, CURRENT, CURRENT, CURRENT)) {
      ensemble.startLoad();

      ensemble.roll(Signal.TERM, CURRENT);

      assertThat(ensemble.finishLoad()).matches(RollingRestart.Result::isClean);
      ServerProcesses servers = ensemble.servers;
      assertThat(servers.log(1) + servers.log(2) + servers.log(3))
          .contains("hands over, because this server is shutting down");
    }
  }

  @Test
  void sigterm_doesNotWaitForHangingServers() throws Exception {
    try (ServerProcesses servers = new ServerProcesses(directory)) {
      servers.awaitAllServing();
      int leader = servers.leader();
      Signal.STOP.send(servers.pid(RollingRestart.after(leader)));
      Signal.STOP.send(servers.pid(RollingRestart.after(RollingRestart.after(leader))));

      Signal.TERM.send(servers.pid(leader));

      ServerProcesses.await("the end of the leader", () -> !servers.isAlive(leader));
      assertThat(servers.log(leader)).contains("closes on request");
    }
  }

  @Test
  @Tag("programs")
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // includes the build of the previous release
  void upgradeAndRollback_failNoNativeRequest_andEndNoSession() throws Exception {
    Path distribution = RollingRestart.previousRelease();
    String previous = RollingRestart.classPath(distribution);
    try (RollingRestart ensemble = new RollingRestart(directory, previous, previous, previous)) {
      ensemble.startLoad();

      change(ensemble, CURRENT);
      assertThat(run(distribution, ensemble.servers, "create", "/upgraded", "kept")).isNotEmpty();
      change(ensemble, previous);

      assertThat(ensemble.finishLoad()).matches(RollingRestart.Result::isClean);
      assertThat(run(distribution, ensemble.servers, "get", "/upgraded")).startsWith("kept");
    }
  }

  @Test
  @Tag("programs")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void mixedVersions_foundAnEnsemble_andElectANewLeader() throws Exception {
    String previous = RollingRestart.classPath(RollingRestart.previousRelease());
    List<String> builds = List.of(CURRENT, previous, previous);
    try (RollingRestart ensemble = new RollingRestart(directory, CURRENT, previous, previous)) {
      ensemble.startLoad();

      // Whichever server leads, one of the elections needs the votes of both versions.
      for (int election = 0; election < 2; election++) {
        int leader = ensemble.servers.leader();
        ensemble.stop(leader, Signal.KILL);
        ensemble.start(leader, builds.get(leader - 1));
      }

      assertThat(ensemble.finishLoad()).matches(RollingRestart.Result::isClean);
    }
  }

  /**
   * Replaces the build of each server. The leader comes last, so it leads the other version. One
   * follower loses its data, and needs a snapshot and a membership entry from that leader.
   */
  private static void change(RollingRestart ensemble, String to)
      throws IOException, InterruptedException {
    ServerProcesses servers = ensemble.servers;
    int leader = servers.leader();
    int wiped = RollingRestart.after(leader);
    int kept = RollingRestart.after(wiped);
    ensemble.stop(kept, Signal.TERM);
    ensemble.start(kept, to);

    ensemble.stop(wiped, Signal.TERM);
    Path data = servers.dataDirectory(wiped);
    Files.move(data, Files.createTempDirectory(data.getParent(), "lost").resolve("data"));
    ServerProcesses.await(
        "a shortened log", () -> ensemble.log(leader).contains("old log deleted"));
    int logLength = servers.log(leader).length();
    ensemble.start(wiped, to);
    assertThat(servers.log(leader).substring(logLength))
        .contains("synchronizes server " + wiped + " by SNAP");

    ensemble.stop(leader, Signal.TERM);
    ensemble.start(leader, to);
  }

  /** Runs the command line, and thus the client, of a distribution. Returns its output. */
  private static String run(Path distribution, ServerProcesses servers, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(distribution.resolve("bin/quorate").toString()));
    command.addAll(List.of("--connect", servers.connectString(), "--timeout", "60s"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
