package io.quorate.samples.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The command {@code samples/bin/dev rollouts}. It releases good and bad values to ten Spring
 * applications under load. The counts come from their own logs and responses, not from reports.
 */
public final class RolloutsMain {
  private static final Path DIRECTORY = Path.of("samples/traffic/target/rollouts").toAbsolutePath();
  private static final String DOCUMENT = "vets-service.yml";
  private static final int PROCESSES = 10;
  private static final long REQUEST_PERIOD_MILLIS = 100;
  private static final String VALID = "cache: {ttl: 60, megabytes: 1}, connections: 5";
  private static final String HARMFUL = VALID.replace("connections: 5", "connections: 0");
  private static final String STAGES = "--stages 1,25%,100% --observe 4s";

  /** These editions have no stages, so a process can report before a request has read them. */
  private static final Set<String> UNTRIED = Set.of("frozen-other", "repaired");

  private final ServerProcesses servers;
  private final QuorateClient client;
  private final Releases releases;
  private final List<Application> fleet = new CopyOnWriteArrayList<>();
  private final AtomicLong requests = new AtomicLong();

  /** The ports at which a request has failed in the present case. */
  private final Set<Integer> failing = ConcurrentHashMap.newKeySet();

  private final List<String> table = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();

  /** A running command line. The edition names its case, and is one of its values. */
  private record Command(String edition, Process process, Path output) {}

  /** The numbers of processes that have used the values, have failed a request, and have died. */
  private record Counts(long reached, long failing, long died) {}

  private RolloutsMain(ServerProcesses servers, QuorateClient client) {
    this.servers = servers;
    this.client = client;
    this.releases = Quorate.on(client).releases("/config");
  }

  public static void main(String[] args) {
    ServerProcesses.killAllAtExit();
    System.out.println("The logs are in " + DIRECTORY);
    List<String> faults;
    try {
      Directories.delete(Files.createDirectories(DIRECTORY));
      Files.createDirectories(DIRECTORY.resolve("config-repo"));
      ServerProcesses servers = new ServerProcesses(DIRECTORY, Application.JVM, "");
      servers.awaitAllServing();
      try (QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
        faults = new RolloutsMain(servers, client).run();
      }
    } catch (Exception | AssertionError e) {
      faults = List.of(e.toString());
    }
    System.out.println(faults.isEmpty() ? "PASS" : "FAIL: " + String.join("\n", faults));
    System.exit(faults.isEmpty() ? 0 : 1);
  }

  private List<String> run() throws IOException, InterruptedException {
    finish(apply("first", VALID, ""), true, "");
    for (int i = 0; i < PROCESSES; i++) {
      fleet.add(start(i, FreePorts.find(1).get(0)));
    }
    awaitAll("first");
    var unused =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(
                this::sendRequests, 0, REQUEST_PERIOD_MILLIS, TimeUnit.MILLISECONDS);

    finish(
        apply("typo", VALID.replace("60", "sixty"), ""),
        false,
        "vets.cache.ttl: \"sixty\" is not a number");
    judge("typo", new Counts(0, 0, 0), "first");

    finish(apply("harmful", HARMFUL, STAGES), false, "(db: IllegalStateException)");
    judge("harmful", new Counts(1, 1, 0), "first");

    finish(
        apply("good", VALID.replace("connections: 5", "connections: 6"), STAGES), true, "10 of 10");
    judge("good", new Counts(PROCESSES, 0, 0), "good");

    finish(
        apply("crashing", VALID.replace("megabytes: 1", "megabytes: 1024"), STAGES),
        false,
        "Rolled back");
    judge("crashing", new Counts(1, 1, 1), "good");

    Command killed = apply("killed-driver", VALID, STAGES + " --approval");
    awaitChosen(killed);
    killed.process().destroyForcibly();
    finish(killed, false, "");
    judge("killed-driver", new Counts(1, 0, 0), "good");

    Command frozen = apply("frozen-chosen", VALID, STAGES);
    Application chosen = awaitChosen(frozen);
    Signal.STOP.send(chosen.process().pid());
    finish(frozen, false, "Rolled back");
    Signal.CONT.send(chosen.process().pid());
    judge("frozen-chosen", new Counts(1, 0, 0), "good");

    Signal.STOP.send(fleet.get(0).process().pid());
    finish(apply("frozen-other", VALID, ""), true, "Unchecked: vets-0");
    Signal.CONT.send(fleet.get(0).process().pid());
    judge("frozen-other", new Counts(PROCESSES, 0, 0), "frozen-other");

    // Shows that the counts would notice a value that reaches too many.
    finish(apply("forced", HARMFUL, "--force"), true, "");
    Load.await("all processes to fail", () -> failing.size() == PROCESSES);
    finish(apply("repaired", VALID, ""), true, "");
    judge("forced", new Counts(PROCESSES, PROCESSES, 0), "repaired");

    System.out.printf("%nProcesses that:  used it  failed requests  died%n");
    table.forEach(System.out::println);
    System.out.printf("%nThe processes got %d requests.%n", requests.get());
    return faults;
  }

  private Application start(int index, int port) throws IOException {
    return Application.start(
        DIRECTORY,
        "Vets",
        port,
        List.of(
            Application.classPath("samples/traffic/vets"),
            Application.classPath("recipes/spring-boot-starter")),
        List.of(
            "quorate.connect=" + servers.connectString(),
            // A frozen process must keep its session until the command has started and asked.
            "quorate.session-timeout=25s",
            "quorate.client-name=vets-" + index));
  }

  private void sendRequests() {
    for (Application each : fleet) {
      requests.incrementAndGet();
      var unused =
          each.send("GET", "/vets")
              .whenComplete(
                  (response, e) -> {
                    if (e != null || response.statusCode() != 200) {
                      failing.add(each.port());
                    }
                  });
    }
  }

  private Command apply(String edition, String values, String options) throws IOException {
    Files.writeString(
        DIRECTORY.resolve("config-repo").resolve(DOCUMENT),
        "vets: {edition: %s, %s}\n".formatted(edition, values));
    String arguments = "config apply config-repo/ -m %s %s".formatted(edition, options).strip();
    System.out.printf("%n$ quorate %s%n", arguments);
    List<String> command = new ArrayList<>(ServerProcess.program(Application.JVM));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.addAll(List.of("--connect", servers.connectString()));
    Path output = DIRECTORY.resolve(edition + ".out");
    ProcessBuilder builder = new ProcessBuilder(command).directory(DIRECTORY.toFile());
    return new Command(
        edition, builder.redirectErrorStream(true).redirectOutput(output.toFile()).start(), output);
  }

  private void finish(Command command, boolean succeeds, String text) {
    Load.await("the command to end", () -> !command.process().isAlive());
    String output = Cluster.read(command.output());
    System.out.print(output);
    if ((command.process().exitValue() == 0) != succeeds || !output.contains(text)) {
      throw new IllegalStateException(
          "Expected the command to %s and to print '%s'."
              .formatted(succeeds ? "succeed" : "fail", text));
    }
  }

  private Application awaitChosen(Command command) {
    Load.await(
        "a process to use the values",
        () -> !usersOf(command.edition()).isEmpty() || !command.process().isAlive());
    return usersOf(command.edition()).get(0);
  }

  private List<Application> usersOf(String edition) {
    return fleet.stream()
        .filter(it -> Cluster.read(it.log()).lines().anyMatch(("USES " + edition)::equals))
        .toList();
  }

  /**
   * Restarts the dead processes, waits until all use the stored edition, and compares the counts.
   */
  private void judge(String edition, Counts expected, String stored)
      throws IOException, InterruptedException {
    int died = 0;
    for (int i = 0; i < PROCESSES; i++) {
      if (!fleet.get(i).process().isAlive()) {
        died++;
        fleet.set(i, start(i, fleet.get(i).port()));
      }
    }
    awaitAll(stored);
    Counts found = new Counts(usersOf(edition).size(), failing.size(), died);
    failing.clear();
    table.add(
        "%-15s %8d %16d %5d".formatted(edition, found.reached(), found.failing(), found.died()));
    if (!found.equals(expected)) {
      faults.add("%s: expected %s, found %s".formatted(edition, expected, found));
    }
  }

  private static boolean isAtRest(ReaderStatus.State state, String edition) {
    return state == ReaderStatus.State.APPLIED
        || (state == ReaderStatus.State.UNPROVEN && UNTRIED.contains(edition));
  }

  private void awaitAll(String edition) throws InterruptedException {
    client.sync();
    byte[] stored = client.get("/config/" + DOCUMENT).data();
    if (stored == null || !new String(stored, UTF_8).contains(edition)) {
      throw new IllegalStateException("Expected the stored edition to be " + edition);
    }
    for (Application each : fleet) {
      each.await("GET", "/vets");
      Load.await(
          "the edition " + edition + "; see " + each.log(),
          () -> each.send("GET", "/vets").join().body().equals(edition));
      each.await("GET", "/actuator/health");
    }
    Load.await(
        "one report of each process",
        () -> {
          List<ReaderStatus> readers = releases.readersAsync().join();
          return readers.size() == PROCESSES
              && readers.stream()
                  .allMatch(it -> isAtRest(it.state(), edition) && it.rollout().isEmpty());
        });
  }
}
