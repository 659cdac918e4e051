package io.quorate.server.cli;

import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server process. It stops when its standard input ends, so it does not outlive this process. */
final class ChildServer {
  private static final int LOG_LINES_SHOWN = 5;

  private final ServerConfig config;
  private final Path log;
  private final Process process;

  private ChildServer(ServerConfig config, Path log, Process process) {
    this.config = config;
    this.log = log;
    this.process = process;
  }

  /** Returns a command that starts this program again, without arguments. It ignores Ctrl-C. */
  static List<String> serverLauncher() {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(Path.of("/bin/sh"))) {
      // A terminal sends Ctrl-C to the servers too. They must run until their clients have closed.
      command.addAll(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    }
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.add("-cp");
    command.add(ManagementFactory.getRuntimeMXBean().getClassPath());
    command.add(QuorateMain.class.getName());
    return command;
  }

  /**
   * Starts the server whose configuration, data and log are in {@code directory}.
   *
   * @param program the command that runs {@code quorate}
   */
  static ChildServer start(Path directory, List<String> program) throws IOException {
    Path config = directory.resolve(EnsembleLayout.CONFIG_FILE);
    Path log = directory.resolve("server.log");
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("server", "--config", config.toString()));
    command.add("--until-input-ends");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    return new ChildServer(ConfigParser.read(config), log, process);
  }

  int id() {
    return config.serverId();
  }

  String clientAddress() {
    return config.client().bind() + ":" + config.client().port();
  }

  String consoleUrl() {
    return "http://" + config.admin().bind() + ":" + config.admin().port();
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Describes the server in one line. */
  String describe() {
    return "server %d: clients %s, peers %s, admin %s, pid %d, data %s, log %s"
        .formatted(
            id(),
            clientAddress(),
            config.self().address(),
            consoleUrl(),
            pid(),
            config.dataDir(),
            log);
  }

  /** Prints the exit code and the end of the log. */
  void explainEnd(PrintStream err) throws IOException {
    err.println("server " + id() + " ended with exit code " + process.exitValue() + "; its log:");
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    lines
        .subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size())
        .forEach(line -> err.println("  " + line));
  }

  /** Asks the server to shut down, and returns at once. */
  void askToEnd() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // The pipe is broken, so the server has ended or is not able to read.
      process.destroy();
    }
  }

  /** Waits until the server has ended, and kills it after {@code atMost}. */
  void awaitEnd(Duration atMost) throws InterruptedException {
    if (!process.waitFor(Math.max(0, atMost.toMillis()), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }
}
