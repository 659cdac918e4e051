package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An ensemble of format 1 with a zoo.cfg gets this build and a secret, one server at a time. */
@Tag("programs")
class AdoptSecretTest {
  /** Leaves processor time for the servers that start. */
  private static final Duration WRITE_PAUSE = Duration.ofMillis(10);

  @TempDir private Path directory;
  private final List<Integer> ports = FreePorts.find(9);
  private final Map<Integer, Process> servers = new TreeMap<>();

  @AfterEach
  void stopServers() {
    servers.values().forEach(it -> it.destroyForcibly().onExit().join());
  }

  private String address(int id) {
    return "127.0.0.1:" + ports.get(id - 1);
  }

  private void start(int id, String build, String more) throws IOException {
    Path data = Files.createDirectories(directory.resolve("data" + id));
    Files.writeString(data.resolve("myid"), id + "\n");
    StringBuilder text =
        new StringBuilder(
            "dataDir=%s\nclientPort=%d\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n%s"
                .formatted(data, ports.get(id - 1), more));
    for (int each = 1; each <= 3; each++) {
      text.append(
          "server.%d=127.0.0.1:%d:%d\n".formatted(each, ports.get(each + 2), ports.get(each + 5)));
    }
    Path file = Files.writeString(directory.resolve(id + ".cfg"), text);
    servers.put(
        id,
        new ProcessBuilder(
                ServerProcesses.javaTool("java"),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=../distribution/src/main/conf/logback.xml",
                "-cp",
                build,
                "io.quorate.server.cli.QuorateMain",
                "server",
                "--zoo-cfg",
                file.toString())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()))
            .start());
  }

  private void awaitAll() {
    ServerProcesses.await(
        "three members", () -> CommandRun.of(address(1), "status").exitCode() == 0);
  }

  @Test
  @Timeout(600)
  void twoRoundsOfRestarts_keepTheQuorum_andThenRefuseAServerWithoutTheSecret() throws Exception {
    String older = RollingUpgradeTest.olderBuild();
    Path file = Files.writeString(directory.resolve("peer.secret"), "known to these servers only");
    String secret = "quorate.peer.secret.file=" + file + "\n";
    for (int id = 1; id <= 3; id++) {
      start(id, older, "");
    }
    awaitAll();
    String all = address(1) + "," + address(2) + "," + address(3);
    try (QuorateClient client =
        QuorateClient.builder(all)
            .sessionTimeout(Duration.ofSeconds(30))
            .requestTimeout(Duration.ofSeconds(30))
            .build()) {
      client.create("/held", null, CreateMode.EPHEMERAL);
      client.create("/load", null);
      AtomicBoolean isOver = new AtomicBoolean();
      CompletableFuture<Integer> writes =
          CompletableFuture.supplyAsync(
              () -> {
                int count = 0;
                while (!isOver.get()) {
                  client.setAsync("/load", new byte[1], count++).join();
                  LockSupport.parkNanos(WRITE_PAUSE.toNanos());
                }
                return count;
              },
              task -> new Thread(task).start());

      for (String settings : List.of(secret + "quorate.peer.secret.optional=on\n", secret)) {
        for (int id = 1; id <= 3; id++) {
          servers.get(id).destroy();
          servers.get(id).waitFor();
          client.set("/held", new byte[1]); // The two others are a quorum.
          start(id, RollingRestart.THIS_BUILD, settings);
          awaitAll();
        }
      }
      isOver.set(true);
      assertThat(writes.get()).isPositive().isEqualTo(client.get("/load").stat().version());
    }

    servers.get(3).destroyForcibly().waitFor();
    start(3, older, "");
    Path log = directory.resolve("3.log");
    long before = Files.size(log);
    ServerProcesses.await(
        "the refusal",
        () -> textOf(log).substring((int) before).contains("different shared secret"));
  }

  private static String textOf(Path log) {
    try {
      return Files.readString(log, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
