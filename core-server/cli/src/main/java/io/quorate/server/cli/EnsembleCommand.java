package io.quorate.server.cli;

import io.quorate.client.QuorateClient;
import io.quorate.client.ServerStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate ensemble}. */
@Command(
    name = "ensemble",
    description = {
      "Runs several servers on this machine for development. Each is a process bound to loopback.",
      "The servers end with this command, even if it is killed.",
      "A later run with the same DIR continues with its data."
    })
final class EnsembleCommand implements Callable<Integer> {
  private static final int SERVERS_MAX = 9;
  private static final int BASE_PORT_MAX = 58_000;

  /** Time for the servers to shut down. This process itself has 5 s. */
  private static final Duration CLOSE_MAX = Duration.ofMillis(4_500);

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
  private static final Duration READY_PATIENCE = Duration.ofSeconds(30);

  private final CliContext context;

  @Option(
      names = "--servers",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of voting servers, from 1 to 9; default ${DEFAULT-VALUE}.")
  private int servers = 3;

  @Option(
      names = "--observers",
      paramLabel = "N",
      defaultValue = "0",
      description = "Number of observers, which do not vote; default ${DEFAULT-VALUE}.")
  private int observers;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory for configuration, data and logs.")
  private Path directory = Path.of("");

  @Option(
      names = "--base-port",
      paramLabel = "P",
      defaultValue = "2181",
      description =
          "First client port; default ${DEFAULT-VALUE}. The ports between servers are 707"
              + " higher, the admin ports 7000 higher. A port in use is replaced by the next free"
              + " one.")
  private int basePort = 2181;

  EnsembleCommand(CliContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireWithin("--servers", 1, SERVERS_MAX, servers);
    requireWithin("--observers", 0, SERVERS_MAX - servers, observers);
    requireWithin("--base-port", 1, BASE_PORT_MAX, basePort);
    List<Path> directories =
        EnsembleLayout.prepare(
            directory.toAbsolutePath().normalize(), servers, observers, basePort, context.err());
    context.stop().arm();
    List<ChildServer> children = new ArrayList<>();
    try {
      for (Path each : directories) {
        ChildServer child = ChildServer.start(each, ChildServer.thisProgram());
        children.add(child);
        context.out().println(child.describe());
      }
      return watch(children);
    } finally {
      endAll(children);
    }
  }

  private static void requireWithin(String option, int min, int max, int found) {
    if (found < min || found > max) {
      throw new IllegalArgumentException(
          "%s: expected %d to %d, found %d".formatted(option, min, max, found));
    }
  }

  private int watch(List<ChildServer> children) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    boolean ready = false;
    boolean late = false;
    List<ChildServer> up = new ArrayList<>(children);
    while (!context.stop().await(POLL)) {
      for (ChildServer child : List.copyOf(up)) {
        if (!child.isAlive()) {
          child.explainEnd(context.err());
          up.remove(child);
        }
      }
      if (up.isEmpty()) {
        context.err().println("quorate ensemble: every server has ended");
        return ExitCodes.UNAVAILABLE;
      }
      Duration since = Duration.ofNanos(System.nanoTime() - startNanos);
      if (!ready && serves(up)) {
        ready = true;
        context.out().println("connect " + connectString(children));
        context.out().println("ready after " + since.toMillis() + " ms; Ctrl-C ends all servers");
      } else if (!ready && !late && since.compareTo(READY_PATIENCE) > 0) {
        late = true;
        context.err().println("no leader after 30 s; the logs may say why");
      }
    }
    return ExitCodes.OK;
  }

  private static String connectString(List<ChildServer> children) {
    return String.join(",", children.stream().map(ChildServer::clientAddress).toList());
  }

  /** Returns whether all servers serve clients and one of them leads. */
  private static boolean serves(List<ChildServer> children) throws InterruptedException {
    List<CompletableFuture<ServerStatus>> asked = new ArrayList<>();
    for (ChildServer child : children) {
      asked.add(QuorateClient.statusAsync(child.clientAddress(), STATUS_TIMEOUT));
    }
    boolean leader = false;
    for (CompletableFuture<ServerStatus> each : asked) {
      try {
        ServerStatus status = each.get();
        if (!status.serving()) {
          return false;
        }
        leader |= status.role().equals("leader");
      } catch (ExecutionException e) {
        return false;
      }
    }
    return leader;
  }

  private static void endAll(List<ChildServer> children) throws InterruptedException {
    long end = System.nanoTime() + CLOSE_MAX.toNanos();
    children.forEach(ChildServer::askToEnd);
    for (ChildServer child : children) {
      child.awaitEnd(Duration.ofNanos(end - System.nanoTime()));
    }
  }
}
