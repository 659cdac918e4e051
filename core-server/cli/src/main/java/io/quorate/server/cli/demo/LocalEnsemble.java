package io.quorate.server.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.cli.members.Survey;
import io.quorate.server.config.Platform;
import io.quorate.server.status.HealthRules;
import io.quorate.server.status.Observation;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The server processes of {@code quorate ensemble} and {@code quorate demo}. */
public final class LocalEnsemble implements AutoCloseable {
  public static final String LOG_FILE = "quorate.log";

  /** A user creates this file in the directory of a stopped server to start it again. */
  private static final String RESTART_FILE = "restart";

  private static final Duration POLL = Duration.ofMillis(50);

  /** Each survey opens three connections, and takes processor time from the starting servers. */
  private static final Duration SURVEY_PAUSE = Duration.ofMillis(400);

  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

  /** The exit code after SIGKILL or taskkill. */
  private static final int KILLED = Platform.isWindows() ? 1 : 137;

  private static final ShellSyntax SYNTAX =
      Platform.isWindows() ? ShellSyntax.POWERSHELL : ShellSyntax.POSIX;

  private final CliContext context;
  private final List<ServerProcess> all = new ArrayList<>();
  private final List<ServerProcess> up = new ArrayList<>();

  private List<Path> directories = List.of();

  private final Path root;
  private final PrintStream log;
  private final PrintStream loggedBefore = System.err;
  private boolean ready;

  /**
   * Sends the log lines of this process to a file in {@code root}, so that the advice stays
   * visible.
   */
  public LocalEnsemble(CliContext context, Path root) throws IOException {
    this.context = context;
    this.root = Files.createDirectories(root);
    log =
        new PrintStream(Files.newOutputStream(root.resolve(LOG_FILE), CREATE, APPEND), true, UTF_8);
    System.setErr(log); // only the logger uses it; commands write to the streams of their context
  }

  PrintStream log() {
    return log;
  }

  /** Starts a server in each directory, and logs a line about it. */
  public void start(List<Path> directories) throws IOException {
    context.stop().arm();
    this.directories = directories;
    for (Path directory : directories) {
      all.add(launch(directory));
    }
  }

  private ServerProcess launch(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(RESTART_FILE));
    List<String> jvmOptions = ManagementFactory.getRuntimeMXBean().getInputArguments();
    ServerProcess child = ServerProcess.start(directory, ServerProcess.program(jvmOptions));
    up.add(child);
    log.println(child.describe());
    return child;
  }

  /** A server that the user started directly would outlive this command and its directory. */
  private void restartRequested() throws IOException {
    for (int i = 0; i < all.size(); i++) {
      if (!up.contains(all.get(i)) && Files.exists(directories.get(i).resolve(RESTART_FILE))) {
        ServerProcess child = launch(directories.get(i));
        all.set(i, child);
        context
            .err()
            .printf("Server %d starts again. Its pid is %d.%n", i + 1, child.process().pid());
      }
    }
  }

  String connectString() {
    return String.join(",", all.stream().map(ServerProcess::clientAddress).toList());
  }

  /** Waits until the servers serve clients. Returns false if the command is stopped before. */
  boolean awaitReady() throws IOException, InterruptedException {
    context.printPhase("Starting the servers in " + root);
    while (!ready) {
      if (!continues(SURVEY_PAUSE)) {
        return false;
      }
      ready = serves();
    }
    return true;
  }

  /**
   * Tells the user how to go on.
   *
   * @param commands to paste into another terminal
   * @param ending what Ctrl-C does
   */
  void advise(List<String> commands, String ending) {
    PrintStream out = context.out();
    out.println("Open the console: " + up.get(0).consoleUrl());
    out.println("Connect string:   " + connectString());
    out.println("Logs:             " + root);
    out.println();
    out.println("Try this in " + SYNTAX.place + ":");
    binDirectory()
        .ifPresent(bin -> out.println("  " + SYNTAX.addToPath.formatted(SYNTAX.quoted(bin))));
    out.println("  " + SYNTAX.setServers.formatted(connectString()));
    commands.forEach(command -> out.println("  " + command));
    out.println();
    out.println(
        "Kill a server, and see what happens in 'quorate status --watch' or in another console:");
    for (ServerProcess child : up) {
      out.printf(
          "  %s %-8s # server %s, console %s%n",
          SYNTAX.kill, child.process().pid(), all.indexOf(child) + 1, child.consoleUrl());
    }
    out.println("This window then shows the command that starts the server again.");
    out.println();
    out.println(ending);
  }

  /** Returns the directory of {@code bin/quorate}, if this class is from a jar in {@code lib}. */
  private static Optional<Path> binDirectory() {
    URL jar = LocalEnsemble.class.getProtectionDomain().getCodeSource().getLocation();
    Path bin = Path.of(URI.create(jar.toString())).resolveSibling("../bin").normalize();
    return Optional.of(bin).filter(directory -> Files.exists(directory.resolve("quorate")));
  }

  /** Waits until the command is stopped. */
  void awaitStop() throws IOException, InterruptedException {
    boolean running = true;
    while (running) {
      restartRequested();
      running = continues(POLL);
    }
  }

  /** Pauses and reports the servers that have ended. Returns false after a stop. */
  private boolean continues(Duration pause) throws IOException, InterruptedException {
    if (context.stop().await(pause)) {
      return false;
    }
    for (ServerProcess child : List.copyOf(up)) {
      if (!child.process().isAlive()) {
        up.remove(child);
        reportEnd(child);
      }
    }
    if (up.isEmpty()) {
      throw new CommandFailure(ExitCodes.UNAVAILABLE, "every server has ended");
    }
    return true;
  }

  /** The advice tells users to kill servers, so that needs no log lines. */
  private void reportEnd(ServerProcess child) throws IOException {
    int exitCode = child.process().exitValue();
    if (ready && (exitCode == ExitCodes.OK || exitCode == KILLED)) {
      context
          .err()
          .printf(
              "Server %d was stopped. %d of %d servers still run.%n",
              all.indexOf(child) + 1, up.size(), all.size());
    } else {
      child.explainEnd(context.err());
    }
    if (ready && !up.isEmpty()) {
      Path request = directories.get(all.indexOf(child)).resolve(RESTART_FILE);
      context
          .err()
          .println("  To start it again: " + SYNTAX.createFile + " " + SYNTAX.quoted(request));
    }
  }

  /** Returns whether all servers serve clients and one of them leads. */
  private boolean serves() throws InterruptedException {
    List<String> addresses = up.stream().map(ServerProcess::clientAddress).toList();
    Survey survey =
        Survey.take(
            QuorateClient.builder(connectString()).requestTimeout(STATUS_TIMEOUT), addresses);
    List<ServerStatus> answered =
        survey.answers().stream().map(Observation::status).filter(Objects::nonNull).toList();
    return survey.statuses().stream().anyMatch(HealthRules::leads)
        && answered.size() == survey.answers().size()
        && answered.stream().allMatch(ServerStatus::serving);
  }

  @Override
  public void close() throws InterruptedException {
    System.setErr(loggedBefore);
    log.close();
    long end = System.nanoTime() + context.stop().timeLeft().toNanos();
    all.forEach(ServerProcess::askToEnd);
    for (ServerProcess child : all) {
      child.awaitEnd(Duration.ofNanos(end - System.nanoTime()));
    }
  }
}
