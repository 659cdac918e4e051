package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The built distribution works with the start script of this system. With {@code
 * -Dquorate.windowsJdk=DIRECTORY}, the test runs {@code quorate.cmd} under Wine instead.
 */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LaptopTest {
  private static final Path DISTRIBUTION = Path.of("target", "quorate");
  private static final String WINDOWS_JDK = System.getProperty("quorate.windowsJdk");
  private static final int USAGE = 64;

  private final List<Process> started = new ArrayList<>();
  private Path home;

  @BeforeEach
  void install(@TempDir Path directory) throws IOException {
    home = directory.resolve("Program Files (x86)");
    try (Stream<Path> files = Files.walk(DISTRIBUTION)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, home.resolve(DISTRIBUTION.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    // It would run in the background, and write into the directory while JUnit deletes it.
    Files.delete(home.resolve("bin/archive-classes"));
  }

  @AfterEach
  void kill() throws IOException, InterruptedException {
    if (WINDOWS_JDK != null) {
      // Linux does not see the processes of Wine as descendants.
      builder(List.of("wineserver", "--kill")).start().waitFor();
    }
    for (Process process : started) {
      for (ProcessHandle each : process.descendants().toList()) {
        each.destroyForcibly();
      }
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void value_survivesARestart() throws Exception {
    Files.writeString(
        home.resolve("quorate.conf"),
        """
        server.id = 1
        data.dir = data
        ensemble.servers = 1@127.0.0.1:0
        peer.port = 0
        client.port = 0
        admin.port = 0
        """
            .replace("\n", "\r\n"));
    String[] server = {"server", "--config", "quorate.conf", "--until-input-ends"};
    String address = " clients (\\S+),";

    Process first = start(server);
    run(0, awaitLine(first, address), "create", "/greeting", "hello & welcome!");
    first.getOutputStream().close();
    assertThat(first.waitFor()).isZero();

    String second = awaitLine(start(server), address);
    assertThat(run(0, second, "get", "/greeting")).contains("hello & welcome!");
    assertThat(run(USAGE, second, "get")).contains("quorate get --help");
  }

  @Test
  void demo_servesLocksToTheShop() throws Exception {
    // The demo skips the ports that are in use.
    Process demo = start("demo", "--base-port", "12181");
    String servers = awaitLine(demo, "Connect string: +(\\S+)");

    while (!run(0, servers, "locks").contains("/locks/stock")) {
      assertThat(demo.isAlive()).as("the demo runs").isTrue();
    }
  }

  @Test
  void toolThatRunsForLong_logsAnOutageInTheConfiguredFormat() throws Exception {
    Process watch = start("watch", "/a", "--connect", "127.0.0.1:1", "--timeout", "60s");

    assertThat(awaitLine(watch, "Z WARN +\\[quorate-client.* - (.*)"))
        .startsWith("Client quorate has no connection and keeps trying: 127.0.0.1:1");
  }

  /** Returns the first group of the first line of output that contains the pattern. */
  private static String awaitLine(Process process, String pattern) throws IOException {
    List<String> lines = new ArrayList<>();
    while (true) {
      String line = process.inputReader(UTF_8).readLine();
      assertThat(line).as("'%s' after %s", pattern, lines).isNotNull();
      Matcher matcher = Pattern.compile(pattern).matcher(line);
      if (matcher.find()) {
        return matcher.group(1);
      }
      lines.add(line);
    }
  }

  private String run(int exitCode, String servers, String... args) throws Exception {
    Stream<String> options = Stream.of("--connect", servers, "--timeout", "60s");
    Process process = start(Stream.concat(Stream.of(args), options).toArray(String[]::new));
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  private Process start(String... args) throws IOException {
    List<String> command = new ArrayList<>();
    if (WINDOWS_JDK != null) {
      command.add("wine");
    }
    boolean isWindows = WINDOWS_JDK != null || OS.WINDOWS.isCurrentOs();
    command.addAll(isWindows ? List.of("cmd", "/c", "bin\\quorate.cmd") : List.of("bin/quorate"));
    command.addAll(List.of(args));
    Process process = builder(command).start();
    started.add(process);
    return process;
  }

  private ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    // A killed demo cannot delete its data.
    environment.put("QUORATE_OPTS", "-Djava.io.tmpdir=. -XX:TieredStopAtLevel=1");
    if (WINDOWS_JDK != null) {
      environment.put("JAVA_HOME", "Z:" + WINDOWS_JDK.replace('/', '\\'));
      environment.put("WINEPREFIX", WINDOWS_JDK + "/wine");
      environment.put("WINEDEBUG", "-all");
    }
    return builder;
  }
}
