package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.TerminatingFaultHandler;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: server processes keep acknowledged writes after SIGKILL, and no process is left behind.
 * Method: runs {@code quorate ensemble} and {@code quorate server} from the class path, as a user
 * would.
 */
@Tag("slow")
class ProcessesTest {
  private static final Pattern CHILD = Pattern.compile("  kill -9 (\\d+) +# server (\\d+), .*");
  private static final Pattern CLIENTS = Pattern.compile("clients ([^,]+),");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void endAll() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  /** One server of the ensemble. */
  private record Child(int id, String clients, ProcessHandle process) {}

  @Test
  void leaderKilledBySignal9_losesNothing_andNobodyOutlivesTheCommand()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Process ensemble =
        quorate(
            "ensemble",
            "--servers=3",
            "--observers=1",
            "--dir=" + directory,
            "--base-port=" + FreePorts.find(1).get(0));
    List<Child> children = new ArrayList<>();
    String connect = awaitReady(ensemble, children);
    assertThat(children).hasSize(4);
    assertThat(BuilderSpi.statusAsync(children.get(3).clients(), TIMEOUT).get().role())
        .isEqualTo("observer");
    try (QuorateClient client =
        QuorateClient.builder(connect).requestTimeout(TIMEOUT).clientName("test").build()) {
      client.create("/p", "1".getBytes(UTF_8));
      Child leader = leader(children);
      long killedNanos = System.nanoTime();
      leader.process().destroyForcibly();
      client.set("/p", "2".getBytes(UTF_8));
      System.out.println(
          "[processes] a write after SIGKILL of the leader took "
              + (System.nanoTime() - killedNanos) / 1_000_000
              + " ms");

      assertThat(client.get("/p", Consistency.LINEARIZABLE).data()).isEqualTo("2".getBytes(UTF_8));
      assertThat(client.get("/p").stat().version()).isEqualTo(1);
    }

    ensemble.destroyForcibly(); // not even SIGKILL of the parent leaves a server behind
    for (Child child : children) {
      child.process().onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** Writes the configuration of a single-server ensemble. */
  private Path configuration(int peerPort) throws IOException {
    return Files.writeString(
        directory.resolve("q.conf"),
        """
        server.id = 1
        data.dir = data
        client.port = 0
        admin.port = off
        peer.port = %s
        ensemble.servers = 1@127.0.0.1:%s
        """
            .formatted(peerPort, peerPort));
  }

  /**
   * ZOOKEEPER-2247: a critical thread ended, but the process kept running. Method: damages a log
   * entry, so that the node stops itself.
   */
  @Test
  void serverThatCanNotGoOn_endsAsAWhole() throws IOException, InterruptedException {
    Path config = configuration(FreePorts.find(1).get(0));
    Process server = quorate("server", "--config", config.toString());
    Matcher clients = CLIENTS.matcher(awaitLine(server, "server 1 of 1"));
    assertThat(clients.find()).isTrue();
    try (QuorateClient client =
        QuorateClient.builder(clients.group(1)).requestTimeout(TIMEOUT).build()) {
      client.create("/a", "to be damaged".getBytes(UTF_8));
      client.set("/a", null);
      client.set("/a", null);
    }
    server.destroyForcibly().waitFor();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".seg")).toList()) {
        String content = Files.readString(log, ISO_8859_1);
        assertThat(content).contains("to be damaged");
        Files.writeString(log, content.replace("to be damaged", "is damaged..."), ISO_8859_1);
      }
    }

    Process again = quorate("server", "--config", config.toString());

    assertThat(again.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("it ends").isTrue();
    assertThat(again.exitValue()).isEqualTo(TerminatingFaultHandler.EXIT_CODE);
  }

  @Tag("smoke")
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "Windows has no SIGTERM")
  @Test
  void serverAskedToEnd_closesInOrder_andNamesABusyPort() throws IOException, InterruptedException {
    int peerPort = FreePorts.find(1).get(0);
    Path config = configuration(peerPort);
    Process server = quorate("server", "--config", config.toString());
    String line = awaitLine(server, "server 1 of 1");
    assertThat(line)
        .matches(
            "server 1 of 1 \\(leader\\): clients 127.0.0.1:\\d+, peers .*, admin off, data"
                + " .*/data");

    CommandRun second = CommandRun.of("", "server", "--config", config.toString());
    assertThat(second.exitCode()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(second.err()).contains("127.0.0.1:" + peerPort).hasLineCount(1);

    CommandRun check = CommandRun.of("", "check", directory.resolve("data").toString());
    assertThat(check.err()).contains("is in use by a running server").hasLineCount(1);
    assertThat(check.out()).contains("segments").endsWith("as far as it was readable in use\n");

    server.destroy(); // SIGTERM
    assertThat(server.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("closed").isTrue();
    assertThat(server.exitValue()).isZero();
    CommandRun after = CommandRun.of("", "check", directory.resolve("data").toString());
    assertThat(after.err()).isEmpty();
    assertThat(after.out()).endsWith("sound\n");
  }

  private Process quorate(String... args) throws IOException {
    Process process =
        CommandRun.process(args).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    started.add(process.toHandle());
    return process;
  }

  /** Reads until the command says that it is ready; returns the connect string. */
  private String awaitReady(Process ensemble, List<Child> children) throws IOException {
    BufferedReader lines = ensemble.inputReader(UTF_8);
    String connect = "";
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Matcher child = CHILD.matcher(line);
      if (child.matches()) {
        ProcessHandle process = ProcessHandle.of(Long.parseLong(child.group(1))).orElseThrow();
        started.add(process);
        int id = Integer.parseInt(child.group(2));
        children.add(new Child(id, connect.split(",", -1)[id - 1], process));
      } else if (line.startsWith("Connect string:")) {
        connect = line.substring("Connect string:".length()).strip();
      } else if (line.startsWith("Ctrl-C ends")) {
        return connect;
      }
    }
    throw new IllegalStateException("the ensemble ended before it was ready");
  }

  private static String awaitLine(Process process, String start) throws IOException {
    BufferedReader lines = process.inputReader(UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(start)) {
        return line;
      }
    }
    throw new IllegalStateException("the process ended before it said: " + start);
  }

  private static Child leader(List<Child> children)
      throws InterruptedException, ExecutionException {
    for (Child child : children) {
      CompletableFuture<ServerStatus> status = BuilderSpi.statusAsync(child.clients(), TIMEOUT);
      if (status.get().role().equals("leader")) {
        return child;
      }
    }
    throw new IllegalStateException("nobody leads");
  }
}
