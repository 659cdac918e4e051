package io.quorate.server.cli;

import io.quorate.client.QuorateClient;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.status.HealthRules;
import io.quorate.server.status.Observation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The server processes of {@code quorate ensemble} and {@code quorate demo}. */
final class LocalEnsemble implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(50);

  /** Each survey opens three connections, and takes processor time from the starting servers. */
  private static final Duration SURVEY_PAUSE = Duration.ofMillis(400);

  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
  private static final Duration READY_PATIENCE = Duration.ofSeconds(30);

  private final CliContext context;
  private final List<ServerProcess> all = new ArrayList<>();
  private final List<ServerProcess> up = new ArrayList<>();

  LocalEnsemble(CliContext context) {
    this.context = context;
  }

  /** Starts a server in each directory, and prints a line about it. */
  void start(List<Path> directories) throws IOException {
    context.stop().arm();
    List<String> jvmOptions = ManagementFactory.getRuntimeMXBean().getInputArguments();
    for (Path directory : directories) {
      ServerProcess child = ServerProcess.start(directory, ServerProcess.program(jvmOptions));
      all.add(child);
      up.add(child);
      context.out().println(child.describe());
    }
  }

  String connectString() {
    return String.join(",", all.stream().map(ServerProcess::clientAddress).toList());
  }

  /** Returns the address of the first server's console. */
  String consoleUrl() {
    return all.get(0).consoleUrl();
  }

  /** Waits until the servers serve clients. Returns false if the command is stopped before. */
  boolean awaitReady() throws IOException, InterruptedException {
    long lateNanos = System.nanoTime() + READY_PATIENCE.toNanos();
    boolean late = false;
    while (continues(SURVEY_PAUSE)) {
      if (serves()) {
        return true;
      }
      if (!late && System.nanoTime() - lateNanos > 0) {
        late = true;
        context.err().println("no leader after 30 s; the logs may say why");
      }
    }
    return false;
  }

  /** Waits until the command is stopped. */
  void awaitStop() throws IOException, InterruptedException {
    boolean running = true;
    while (running) {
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
        child.explainEnd(context.err());
        up.remove(child);
      }
    }
    if (up.isEmpty()) {
      throw new CommandFailure(ExitCodes.UNAVAILABLE, "every server has ended");
    }
    return true;
  }

  /** Returns whether all servers serve clients and one of them leads. */
  private boolean serves() throws InterruptedException {
    List<String> addresses = up.stream().map(ServerProcess::clientAddress).toList();
    Survey survey =
        Survey.take(
            QuorateClient.builder(connectString()).requestTimeout(STATUS_TIMEOUT), addresses);
    return survey.answers().stream()
            .map(Observation::status)
            .allMatch(status -> status != null && status.serving())
        && survey.statuses().stream().anyMatch(HealthRules::leads);
  }

  @Override
  public void close() throws InterruptedException {
    long end = System.nanoTime() + context.stop().timeLeft().toNanos();
    all.forEach(ServerProcess::askToEnd);
    for (ServerProcess child : all) {
      child.awaitEnd(Duration.ofNanos(end - System.nanoTime()));
    }
  }
}
