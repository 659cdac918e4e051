package io.quorate.spring.periods;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Runs three {@link Schedulers} under faults, and counts the lost and the doubled periods. Kills
 * and freezes hit the process that has last run the job of each side in turn.
 *
 * <p>The first applications have the libraries of the older build that the system property {@code
 * quorate.olderBuild} names. The first two faults replace them with those of this build.
 */
public final class PeriodsMain {
  private static final Duration FAULT = Duration.ofSeconds(15);
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int PROCESSES = 3;

  private final Path logs;
  private final EmbeddedEnsemble servers;
  private final PostgresServer database;
  private final JdbcTemplate jdbc;
  private final List<Process> running = new CopyOnWriteArrayList<>();
  private final Random random = new Random(7);
  private int starts;

  private interface Fault {
    void strike() throws IOException, InterruptedException;
  }

  private PeriodsMain(Path logs, EmbeddedEnsemble servers, PostgresServer database) {
    this.logs = logs;
    this.servers = servers;
    this.database = database;
    this.jdbc =
        new JdbcTemplate(new DriverManagerDataSource(database.url(), PostgresServer.USER, ""));
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    Duration length = Duration.ofMinutes(args.length == 0 ? 10 : Integer.parseInt(args[0]));
    Path logs = Files.createTempDirectory("quorate-periods");
    System.out.println("The logs are in " + logs);
    boolean passed;
    try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3);
        PostgresServer database = new PostgresServer()) {
      PeriodsMain run = new PeriodsMain(logs, servers, database);
      Runtime.getRuntime().addShutdownHook(new Thread(run::killAll));
      try {
        passed = run.run(length);
      } finally {
        run.killAll();
      }
    }
    System.out.println(passed ? "PASS" : "FAIL: a period of Quorate has no row, or several");
    System.exit(passed ? 0 : 1);
  }

  private void killAll() {
    running.forEach(Process::destroyForcibly);
  }

  private boolean run(Duration length) throws IOException, InterruptedException {
    jdbc.execute(Schedulers.TABLES);
    for (int i = 0; i < PROCESSES; i++) {
      startOne(olderClassPath());
    }
    long first = awaitAllSides();
    requireRunners(JobZnodes.RUNNER + "[0-9a-f]+");
    long end = first + length.toSeconds();
    List<Map.Entry<String, Fault>> faults = new ArrayList<>();
    faults.add(
        Map.entry("kill a runner of Quorate", () -> kill(runnerOf(Schedulers.SIDES.get(0)))));
    faults.add(Map.entry("a rolling deployment", this::deploy));
    faults.add(Map.entry("the database is lost", this::loseDatabase));
    faults.add(Map.entry("all servers of Quorate are lost", this::loseServers));
    for (String side : Schedulers.SIDES) {
      faults.add(Map.entry("kill the runner of " + side, () -> kill(runnerOf(side))));
      faults.add(Map.entry("freeze the runner of " + side, () -> freeze(runnerOf(side))));
    }
    long last = first;
    for (int i = 0; i < faults.size() || last < end; i++) {
      Map.Entry<String, Fault> fault = faults.get(i % faults.size());
      System.out.printf("%4d s  %s%n", last - first, fault.getKey());
      fault.getValue().strike();
      last = awaitAllSides();
    }
    requireRunners(JobZnodes.NEW_RUNNER + ".+");
    boolean passed = true;
    for (String side : Schedulers.SIDES) {
      List<Long> rows =
          jdbc.queryForList(
              "SELECT COUNT(*) FROM effect WHERE side = ? AND second >= ? AND second < ? GROUP BY"
                  + " second",
              Long.class,
              side,
              first,
              last);
      long lost = last - first - rows.size();
      long doubled = rows.stream().filter(count -> count > 1).count();
      System.out.printf(
          "%-12s %d periods, %d lost, %d doubled%n", side, last - first, lost, doubled);
      passed &= !side.equals("Quorate") || lost + doubled == 0;
    }
    return passed;
  }

  /** The names of the runners show which libraries the applications really use. */
  private void requireRunners(String pattern) throws InterruptedException {
    try (QuorateClient client = servers.client("judge")) {
      List<String> runners = new ArrayList<>(client.children("/jobs/tick").names());
      runners.removeIf(name -> !name.startsWith(JobZnodes.RUNNER));
      if (runners.isEmpty() || !runners.stream().allMatch(name -> name.matches(pattern))) {
        throw new IllegalStateException("Expected runners like " + pattern + ", found " + runners);
      }
    }
  }

  /** Waits until each side has run a period that is still in the future, and returns its second. */
  private long awaitAllSides() {
    long second = Instant.now().getEpochSecond() + 3;
    await(
        "a further period of each side",
        () ->
            jdbc.queryForObject(
                    "SELECT COUNT(DISTINCT side) FROM effect WHERE second >= ?",
                    Integer.class,
                    second)
                == Schedulers.SIDES.size());
    return second;
  }

  private Process runnerOf(String side) {
    long pid =
        jdbc.queryForObject(
            "SELECT pid FROM effect WHERE side = ? ORDER BY second DESC LIMIT 1", Long.class, side);
    // The runs begin with each second. So a fault hits before, during or just after one.
    pause(Duration.ofMillis(1_000 - System.currentTimeMillis() % 1_000 + random.nextInt(300)));
    return running.stream().filter(it -> it.pid() == pid).findFirst().orElse(running.get(0));
  }

  private void kill(Process victim) throws IOException, InterruptedException {
    victim.destroyForcibly().waitFor();
    running.remove(victim);
    startOne();
  }

  private static void freeze(Process victim) throws IOException, InterruptedException {
    signal("STOP", victim);
    pause(FAULT);
    signal("CONT", victim);
  }

  private static void signal(String name, Process process)
      throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor()
        != 0) {
      throw new IllegalStateException("Cannot send SIG" + name + " to " + process);
    }
  }

  private void deploy() throws IOException, InterruptedException {
    for (Process old : List.copyOf(running)) {
      startOne();
      old.destroy();
      await("the end of " + old, () -> !old.isAlive());
      running.remove(old);
    }
  }

  private void loseDatabase() throws IOException, InterruptedException {
    database.crash();
    pause(FAULT);
    database.start();
  }

  private void loseServers() {
    servers.ids().forEach(servers::kill);
    pause(FAULT);
    servers.ids().forEach(servers::restart);
  }

  /** Replaces the libraries of this build. The application and all other libraries stay. */
  private static String olderClassPath() {
    Path build =
        Path.of(
            Objects.requireNonNull(System.getProperty("quorate.olderBuild"), "quorate.olderBuild"));
    List<String> modules =
        List.of("core-client/client", "recipes/recipes", "recipes/spring-boot-autoconfigure");
    Stream<String> rest =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(
                entry -> modules.stream().noneMatch(it -> entry.endsWith(it + "/target/classes")));
    return Stream.concat(
            modules.stream().map(it -> build.resolve(it + "/target/classes").toString()), rest)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private void startOne() throws IOException {
    startOne(System.getProperty("java.class.path"));
  }

  private void startOne(String classPath) throws IOException {
    Path log = logs.resolve("application-" + ++starts + ".log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx200m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                Schedulers.class.getName(),
                "--quorate.connect=" + servers.connectString(),
                "--spring.autoconfigure.exclude=",
                "--logging.level.root=INFO",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + PostgresServer.USER,
                "--spring.datasource.hikari.connection-timeout=2000")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    running.add(process);
    await(
        "the start; see " + log, () -> !process.isAlive() || read(log).contains(Schedulers.READY));
    if (!process.isAlive()) {
      throw new IllegalStateException("An application has not started. See " + log);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new IllegalStateException("Waited " + PATIENCE.toSeconds() + " s for " + what);
      }
      pause(Duration.ofMillis(500));
    }
  }

  private static void pause(Duration time) {
    for (long end = System.nanoTime() + time.toNanos(); end - System.nanoTime() > 0; ) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
