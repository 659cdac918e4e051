package io.quorate.server.cli.members;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.backup.BackupFixture;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The exit code of {@code quorate status} reflects all members, whichever server it asks. */
class StatusCommandTest extends BackupFixture {
  private String address(int id) {
    return "127.0.0.1:" + server(id).clientAddress().getPort();
  }

  private static String awaitStatus(String servers, int exitCode, String text) {
    AtomicReference<String> out = new AtomicReference<>("");
    Await.until(
        () -> "exit code " + exitCode + " with '" + text + "', found " + out,
        () -> {
          CommandRun run = CommandRun.of(servers, "status");
          out.set(run.out());
          return run.exitCode() == exitCode && run.out().contains(text);
        });
    return out.get();
  }

  @Test
  void deadMember_failsAtEachOtherServer() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.builder().servers(3).observers(1).start()) {
      ensemble.awaitServing();
      for (int dead : List.of(ensemble.followers().get(0), ensemble.observers().get(0))) {
        ensemble.kill(dead);
        for (int id : ensemble.ids()) {
          if (id != dead) {
            assertThat(CommandRun.of(ensemble.connectString(id), "status").exitCode())
                .isEqualTo(FAILED);
            awaitStatus(ensemble.connectString(id), FAILED, "server " + dead + " is not connected");
          }
        }

        ensemble.restart(dead);
        for (int id : ensemble.ids()) {
          assertThat(awaitStatus(ensemble.connectString(id), OK, "").lines())
              .filteredOn(line -> line.contains(" yes "))
              .hasSize(4);
        }
      }
    }
  }

  @Test
  void memberThatHangs_failsAlthoughItsLinksAreOpen() throws Exception {
    settings = settings.with("election.timeout", "1200ms");
    startEnsemble("data", 3);
    int leader = awaitEqualStates().replica().nodeId();
    int hung = leader % 3 + 1;
    int other = hung % 3 + 1;
    CompletableFuture<Void> hangs = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    server(hung)
        .post(
            node -> {
              hangs.complete(null);
              released.join();
            });
    try {
      hangs.get();
      CommandRun run = CommandRun.of(address(other), "status");

      assertThat(run.exitCode()).as(run.out()).isEqualTo(FAILED);
      assertThat(run.out()).contains("\nserver " + hung + " ");
    } finally {
      released.complete(null);
    }
  }

  @Test
  void twoEnsembles_fail() {
    try (EmbeddedEnsemble one = EmbeddedEnsemble.start(1);
        EmbeddedEnsemble other = EmbeddedEnsemble.start(1)) {
      CommandRun run = CommandRun.of(one.connectString() + "," + other.connectString(), "status");

      assertThat(run.exitCode()).isEqualTo(FAILED);
      assertThat(run.out()).contains("2 different ensembles", "2 leaders");
    }
  }

  @Test
  void copyOfADataDirectory_isASecondLeader() throws Exception {
    startEnsemble("data", 1);
    stopAll();
    try (Stream<Path> files = Files.walk(directory.resolve("data-1"))) {
      for (Path file : files.toList()) {
        Files.copy(
            file, directory.resolve("copy").resolve(directory.resolve("data-1").relativize(file)));
      }
    }
    start("data", 1);
    ServerConfig config =
        settings.with(
            "data.dir",
            directory.resolve("copy"),
            "ensemble.servers",
            "1@127.0.0.1:0",
            "peer.port",
            0,
            "client.port",
            0,
            "admin.port",
            "off");
    ServerOptions options = ServerOptions.of((where, cause) -> {}, new SimpleMeterRegistry());
    try (QuorateServer copy = QuorateServer.start(config, options)) {
      awaitStatus(address(1) + ",127.0.0.1:" + copy.clientAddress().getPort(), FAILED, "2 leaders");
    }
  }

  @Test
  void oneServerUnderTwoNames_isOneLeader() {
    startEnsemble("data", 1);

    run(OK, "status", "--connect", address(1) + "," + address(1).replace("127.0.0.1", "localhost"));
  }
}
