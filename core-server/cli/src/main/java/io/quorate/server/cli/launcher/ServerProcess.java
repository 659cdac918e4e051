package io.quorate.server.cli.launcher;

import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.Environment;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.Platform;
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
import java.util.stream.IntStream;

/**
 * A server process with its configuration, data and log in one directory. It stops when its
 * standard input ends, so it does not outlive this process.
 */
public final class ServerProcess {
  public static final String CONFIG_FILE = "quorate.conf";
  public static final String LOG_FILE = "server.log";

  private static final String MAIN_CLASS = "io.quorate.server.cli.QuorateMain";
  private static final int LOG_LINES_SHOWN = 5;

  private final ServerConfig config;
  private final Path log;
  private final Process process;

  private ServerProcess(ServerConfig config, Path log, Process process) {
    this.config = config;
    this.log = log;
    this.process = process;
  }

  /**
   * Writes the configuration of one server.
   *
   * @param peers the addresses of all servers for each other
   * @param clients the addresses of all servers for clients
   * @param settings additional lines
   */
  public static void configure(
      Path directory, int id, List<PeerAddress> peers, List<PeerAddress> clients, String settings)
      throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve(CONFIG_FILE),
        """
        # Written by quorate ensemble. Every server has the same list of servers.
        server.id = %d
        data.dir = data
        client.port = %d
        peer.port = %d
        ensemble.servers = %s
        zookeeper.client.addresses = %s
        %s
        """
            .formatted(
                id,
                portOf(id, clients),
                portOf(id, peers),
                PeerAddress.print(peers),
                PeerAddress.print(clients),
                settings));
  }

  /** Returns addresses on 127.0.0.1 with these ports, for the ids from 1 on. */
  public static List<PeerAddress> onLoopback(List<Integer> ports) {
    return IntStream.range(0, ports.size())
        .mapToObj(i -> new PeerAddress(i + 1, new HostPort("127.0.0.1", ports.get(i))))
        .toList();
  }

  private static int portOf(int id, List<PeerAddress> servers) {
    return servers.stream()
        .filter(server -> server.id() == id)
        .findFirst()
        .orElseThrow()
        .address()
        .port();
  }

  /** Returns a command that runs {@code quorate} with the Java and the class path of this JVM. */
  public static List<String> program(List<String> jvmOptions) {
    return program(jvmOptions, ManagementFactory.getRuntimeMXBean().getClassPath());
  }

  /** Returns a command that runs {@code quorate} with the Java of this JVM. */
  public static List<String> program(List<String> jvmOptions, String classPath) {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath, MAIN_CLASS));
    return command;
  }

  /**
   * Starts the server that {@link #configure} has prepared in a directory.
   *
   * @param program the command that runs {@code quorate}
   */
  public static ServerProcess start(Path directory, List<String> program) throws IOException {
    Path config = directory.resolve(CONFIG_FILE);
    Path log = directory.resolve(LOG_FILE);
    List<String> command = new ArrayList<>();
    if (!Platform.isWindows() && Files.isExecutable(Path.of("/bin/sh"))) {
      // A terminal sends Ctrl-C to the servers too. They must run until their clients have closed.
      command.addAll(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    }
    command.addAll(program);
    command.addAll(List.of("server", "--config", config.toString(), "--until-input-ends"));
    ProcessBuilder builder = new ProcessBuilder(command);
    // Variables that are meant for another server would replace the settings of the file.
    builder.environment().keySet().removeIf(Environment::isSetting);
    Process process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    return new ServerProcess(ConfigParser.read(config), log, process);
  }

  public Process process() {
    return process;
  }

  public String clientAddress() {
    return config.client().bind() + ":" + config.client().port();
  }

  public String consoleUrl() {
    return "http://" + config.admin().bind() + ":" + config.admin().port();
  }

  /** Describes the server in one line. */
  public String describe() {
    return "server %d: clients %s, peers %s, admin %s, pid %d, data %s, log %s"
        .formatted(
            config.serverId(),
            clientAddress(),
            config.self().address(),
            consoleUrl(),
            process.pid(),
            config.dataDir(),
            log);
  }

  /** Prints the exit code and the end of the log. */
  public void explainEnd(PrintStream err) throws IOException {
    err.println(
        "server %d ended with exit code %d; its log:"
            .formatted(config.serverId(), process.exitValue()));
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    lines
        .subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size())
        .forEach(line -> err.println("  " + line));
  }

  /** Asks the server to shut down, and returns at once. */
  public void askToEnd() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // The pipe is broken, so the server has ended or is not able to read.
      process.destroy();
    }
  }

  /** Waits until the server has ended, and kills it after {@code atMost}. */
  public void awaitEnd(Duration atMost) throws InterruptedException {
    if (!process.waitFor(Math.max(0, atMost.toMillis()), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }
}
