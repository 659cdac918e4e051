package io.quorate.recipes.transfers;

import io.quorate.Quorate;
import io.quorate.client.Deadline;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.transfers.TransferProcess.Role;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** Runs the processes, injects one fault after each share of the items, and checks the tables. */
public final class Transfers {
  private static final int ACCOUNTS = 200;
  private static final int PRODUCERS = 2;
  private static final int CONSUMERS = 3;

  /** Longer than a session, so that a frozen consumer wakes up after its successor has begun. */
  private static final Duration FREEZE = TransferProcess.SESSION.plusSeconds(2);

  /** Each query counts violations. */
  private static final List<Map.Entry<String, String>> CHECKS =
      List.of(
          Map.entry(
              "lost items",
              "SELECT (SELECT SUM(sent) FROM accounts) - COUNT(DISTINCT (account, number)) FROM"
                  + " received WHERE number > 0"),
          Map.entry(
              "doubled effects",
              "SELECT COUNT(*) - COUNT(DISTINCT (account, number)) FROM received"),
          Map.entry(
              "items of transactions that rolled back",
              "SELECT COUNT(*) FROM received WHERE number < 0"),
          Map.entry(
              "items out of their key's order",
              """
              SELECT COUNT(*) FROM (
                SELECT number, LAG(number) OVER (PARTITION BY account ORDER BY position) AS earlier
                FROM received WHERE account % 2 = 0) pairs
              WHERE number < earlier
              """));

  enum Failure {
    KILL_CONSUMER,
    KILL_PRODUCER,
    KILL_LEADER,
    FREEZE_CONSUMER,
    CRASH_DATABASE,
    FREEZE_PRODUCER,
    KILL_FOLLOWER,
    FREEZE_LEADER
  }

  private final PrintStream out;
  private final Path directory;
  private final Role consumer;
  private final ServerProcesses servers;
  private final PostgresServer postgres;
  private final Random random = new Random(1);
  private final Process[] processes = new Process[PRODUCERS + CONSUMERS];

  private Transfers(
      PrintStream out,
      Path directory,
      Role consumer,
      ServerProcesses servers,
      PostgresServer postgres) {
    this.out = out;
    this.directory = directory;
    this.consumer = consumer;
    this.servers = servers;
    this.postgres = postgres;
  }

  public static void main(String... args) throws Exception {
    ServerProcesses.killAllAtExit();
    List<String> numbers = Stream.of(args).filter(arg -> !arg.equals("--unfenced")).toList();
    int items = numbers.isEmpty() ? 100_000 : Integer.parseInt(numbers.get(0));
    Path directory = Path.of("target", "transfers");
    Directories.delete(directory);
    List<String> violations = run(System.out, directory, items, 3, numbers.size() == args.length);
    System.out.println(violations.isEmpty() ? "PASSED" : "FAILED: " + violations);
    System.exit(violations.isEmpty() ? 0 : 1);
  }

  /**
   * Returns the violations.
   *
   * @param items is rounded down to a multiple of 2,000
   * @param rounds how often each kind of fault happens
   */
  private static List<String> run(
      PrintStream out, Path directory, int items, int rounds, boolean isFenced) throws Exception {
    try (PostgresServer postgres = new PostgresServer();
        ServerProcesses servers =
            new ServerProcesses(
                directory,
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                ServerProcesses.hurried(TransferProcess.SESSION))) {
      Role role = isFenced ? Role.CONSUMER : Role.UNFENCED_CONSUMER;
      Transfers transfers = new Transfers(out, directory, role, servers, postgres);
      try {
        return transfers.run(
            items / ACCOUNTS / TransferProcess.BATCH * TransferProcess.BATCH, rounds);
      } finally {
        Stream.of(transfers.processes).filter(Objects::nonNull).forEach(Process::destroyForcibly);
      }
    }
  }

  private List<String> run(int perAccount, int rounds) throws Exception {
    execute(
        """
        CREATE TABLE accounts AS SELECT generate_series(1, %d) AS name, 0 AS sent, 0 AS wanted;
        CREATE TABLE received (position BIGSERIAL PRIMARY KEY, account INT, number INT)
        """
            .formatted(ACCOUNTS));
    servers.awaitAllServing();
    for (int i = 0; i < processes.length; i++) {
      start(i);
    }
    int faults = rounds * Failure.values().length;
    int batches = perAccount / TransferProcess.BATCH * ACCOUNTS;
    for (int i = 0; i < faults; i++) {
      // Each fault gets new items, and strikes when the consumers have begun with them.
      long before = count("SELECT COUNT(*) FROM received");
      release(batches * i / faults, batches * (i + 1) / faults);
      long target = before + (long) batches * TransferProcess.BATCH / faults / 2;
      ServerProcesses.await(
          target + " rows", () -> count("SELECT COUNT(*) FROM received") >= target);
      Failure failure = Failure.values()[i % Failure.values().length];
      out.printf("%s after %,d rows%n", failure, target);
      inject(failure);
    }
    return check(perAccount * ACCOUNTS);
  }

  /** Lets the producers send some batches, which are dealt to the accounts in turn. */
  private void release(int from, int to) throws SQLException {
    execute(
        """
        UPDATE accounts SET wanted = wanted + %d *
          (SELECT COUNT(*) FROM generate_series(%d, %d) batch WHERE batch %% %d = name - 1)
        """
            .formatted(TransferProcess.BATCH, from, to - 1, ACCOUNTS));
  }

  private void inject(Failure failure) throws IOException, InterruptedException {
    int producer = random.nextInt(PRODUCERS);
    int anyConsumer = PRODUCERS + random.nextInt(CONSUMERS);
    switch (failure) {
      case KILL_CONSUMER -> {
        for (int i = PRODUCERS; i < processes.length; i++) {
          start(i);
        }
      }
      case KILL_PRODUCER -> start(producer);
      case FREEZE_CONSUMER -> Signal.freeze(List.of(processes[anyConsumer].pid()), FREEZE);
      case FREEZE_PRODUCER -> Signal.freeze(List.of(processes[producer].pid()), FREEZE);
      case KILL_LEADER -> restart(servers.leader());
      case KILL_FOLLOWER -> restart(servers.leader() % ServerProcesses.SERVERS + 1);
      case FREEZE_LEADER ->
          Signal.freeze(List.of(servers.pid(servers.leader())), TransferProcess.SESSION);
      case CRASH_DATABASE -> {
        postgres.crash();
        Deadline outage = Deadline.after(TransferProcess.SESSION, System::nanoTime);
        ServerProcesses.await("the end of the outage", outage::hasPassed);
        postgres.start();
      }
    }
    servers.awaitAllServing();
  }

  private void restart(int server) throws IOException, InterruptedException {
    servers.kill(server);
    servers.start(server);
  }

  /** Starts a process, and first kills the one in its place. */
  private void start(int index) throws IOException, InterruptedException {
    if (processes[index] != null) {
      processes[index].destroyForcibly().waitFor();
    }
    processes[index] =
        new ProcessBuilder(
                ServerProcesses.javaTool("java"),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                TransferProcess.class.getName(),
                (index < PRODUCERS ? Role.PRODUCER : consumer).name(),
                servers.connectString(),
                postgres.url())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(index + ".log").toFile()))
            .start();
  }

  private List<String> check(int items) throws InterruptedException {
    List<String> violations = new ArrayList<>();
    try (Quorate quorate = Quorate.connect(servers.connectString())) {
      WorkQueue<String> queue = quorate.queue(TransferProcess.QUEUE, String.class);
      ServerProcesses.await(
          "the last item",
          () -> {
            if (count("SELECT SUM(sent) FROM accounts") < items
                || count("SELECT COUNT(*) FROM quorate_outbox") > 0) {
              return false;
            }
            QueueSizes sizes = queue.sizesAsync().join();
            return sizes.dead() > 0 || sizes.ready() + sizes.inFlight() + sizes.delayed() == 0;
          });
      queue.deadLetters().forEach(dead -> violations.add(dead.toString()));
    }
    for (Map.Entry<String, String> check : CHECKS) {
      long found = count(check.getValue());
      out.printf("%s: %d%n", check.getKey(), found);
      if (found != 0) {
        violations.add(found + " " + check.getKey());
      }
    }
    if (consumer == Role.CONSUMER) {
      ServerProcesses.await(
          "an empty table", () -> count("SELECT COUNT(*) FROM quorate_done") == 0);
    }
    out.printf(
        "%,d rows for %,d items; the library's tables are empty%n",
        count("SELECT COUNT(*) FROM received"), items);
    return violations;
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(postgres.url(), PostgresServer.USER, "");
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private long count(String query) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      return row.next() ? row.getLong(1) : 0;
    } catch (SQLException e) {
      throw new IllegalStateException(query, e);
    }
  }
}
