package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real server processes are restarted under the load of native and ZooKeeper clients. */
@Tag("slow")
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
      assertThat(servers.log(leader)).contains("Shutting down on request");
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

      ServerProcesses servers = ensemble.servers;
      int last = servers.leader();
      int first = RollingRestart.after(last);
      int second = RollingRestart.after(first);

      // Each release leads the other one, and sends it a snapshot.
      restart(ensemble, first, CURRENT);
      replace(ensemble, second, CURRENT);
      replace(ensemble, last, previous);
      assertThat(run(distribution, servers, "create", "/upgraded", "kept")).isNotEmpty();

      // The version has not risen, because one server still runs the previous release.
      restart(ensemble, first, previous);
      restart(ensemble, second, previous);
      assertThat(run(distribution, servers, "get", "/upgraded")).startsWith("kept");

      ensemble.roll(Signal.TERM, CURRENT);
      ServerProcesses.await(
          "the new version of the state machine",
          () ->
              Stream.of(first, second, last)
                  .anyMatch(id -> ensemble.log(id).contains("All servers support version")));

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

  private static void restart(RollingRestart ensemble, int id, String build)
      throws IOException, InterruptedException {
    ensemble.stop(id, Signal.TERM);
    ensemble.start(id, build);
  }

  /** Restarts a server without its data, so that it needs a snapshot and a membership entry. */
  private static void replace(RollingRestart ensemble, int id, String build)
      throws IOException, InterruptedException {
    ServerProcesses servers = ensemble.servers;
    ensemble.stop(id, Signal.TERM);
    Path data = servers.dataDirectory(id);
    Files.move(data, Files.createTempDirectory(data.getParent(), "lost").resolve("data"));
    int leader = servers.leader();
    // The previous release words both log lines differently.
    ServerProcesses.await(
        "a shortened log", () -> ensemble.log(leader).contains("logBeginsAfter="));
    int logLength = servers.log(leader).length();
    ensemble.start(id, build);
    assertThat(servers.log(leader).substring(logLength))
        .containsAnyOf(
            "Synchronizing server " + id + " by SNAP", "synchronizes server " + id + " by SNAP");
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
