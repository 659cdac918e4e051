package io.quorate.recipes.torture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.HistoryChecker;
import io.quorate.recipes.history.HistoryViolation;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.torture.ClientProcess.Orders;
import io.quorate.server.process.Network;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Goal: the recipes keep their guarantees when processes are killed, paused or cut off. Method:
 * servers and clients run as processes, with all jobs at once and with faults from a seed. Programs
 * in other languages, the {@link Rival}s, compete for the same locks and the same election. Each
 * process records its events, and checkers examine the merged history afterwards.
 *
 * <p>The seed decides the faults, their order and their duration. Processes, disks and sockets are
 * real, so a run cannot be repeated exactly.
 */
final class Torture {
  /**
   * The size of a run.
   *
   * @param lasts the minimum duration of the fault phase. It is extended while a required event is
   *     missing, until each kind of fault has occurred three times.
   * @param processes the number of client processes
   * @param clients the number of clients in each process
   */
  record Size(Duration lasts, int processes, int clients, Duration sessionTimeout) {
    static final Size FULL = new Size(Duration.ofMinutes(10), 5, 4, Duration.ofSeconds(3));
  }

  /** The maximum number of violations that are shown for one checker. */
  private static final int SHOWN_MAX = 10;

  private static final int FAULTS_AT_ONCE_MAX = 3;

  /** This limits faults rather than time, because recovery takes longer on a busy machine. */
  private static final int FAULTS_MAX = 3 * FaultKind.values().length;

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(20);

  private final PrintStream out;
  private final Path directory;
  private final Size size;
  private final Random dice;
  private final long beginNanos = System.nanoTime();

  Torture(PrintStream out, Path directory, Size size, long seed) {
    this.out = out;
    this.directory = directory;
    this.size = size;
    this.dice = new Random(seed);
  }

  /** Returns the violated guarantees and the required events that did not happen. */
  List<String> run() throws IOException, InterruptedException {
    try (ServerProcesses servers =
            new ServerProcesses(
                directory,
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                ServerProcesses.hurried(size.sessionTimeout()),
                Network::peerHost);
        Network network = new Network(servers);
        FencedStore store = new FencedStore();
        HistoryFile history = new HistoryFile(directory, "run")) {
      servers.awaitAllServing();
      prepare(servers);
      List<ClientGroup> groups = new ArrayList<>();
      List<Rival> rivals = new ArrayList<>();
      try {
        for (int process = 1; process <= size.processes(); process++) {
          groups.add(start(process, network, store));
        }
        for (RivalKind kind : RivalKind.values()) {
          Orders machine = groups.get(kind.ordinal() % groups.size()).orders();
          rivals.add(new Rival(kind, machine, store.portOfRivals(), history));
        }
        say(
            "3 servers, %d clients each in %d processes, and %s",
            size.clients(), size.processes(), List.of(RivalKind.values()));
        torture(
            new Faults(servers, network, groups, rivals, size.sessionTimeout(), dice),
            servers,
            store,
            history);
        say("nothing fails any more");
        for (Rival rival : rivals) {
          rival.kill(); // the settlement checks that their locks become free
        }
        new Settlement(servers, groups, history).await();
        say("settled");
      } finally {
        for (Rival rival : rivals) {
          rival.close();
        }
        for (ClientGroup group : groups) {
          group.close();
        }
      }
    }
    return judge(directory, out);
  }

  private ClientGroup start(int process, Network network, FencedStore store) throws IOException {
    return new ClientGroup(
        new Orders(
            process,
            1,
            size.clients(),
            network.connectClients(process),
            store.port(),
            size.sessionTimeout(),
            directory));
  }

  private void torture(
      Faults faults, ServerProcesses servers, FencedStore store, HistoryFile history)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + size.lasts().toNanos();
    int count = 0;
    while (System.nanoTime() - endNanos < 0 || (count < FAULTS_MAX && !isComplete())) {
      if (!recover(store, history)) {
        return;
      }
      count += act(faults, servers.leader(), history);
    }
  }

  /** Whether all required events have happened. */
  private boolean isComplete() throws IOException {
    return Counts.of(HistoryFile.readAll(directory)).missing().isEmpty();
  }

  private static void prepare(ServerProcesses servers) throws InterruptedException {
    try (QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
      client.create(Held.GUARDED, null);
      client.create(Held.guarded(LeaderJob.PATH), null);
      client.create(Held.guarded(PartitionJob.PATH + "/"), null);
      for (String lock : LockJob.LOCKS) {
        client.create(Held.guarded(lock), null);
      }
    }
  }

  /** Injects several faults at once and waits until they end. Returns their number. */
  private int act(Faults faults, int leader, HistoryFile history)
      throws IOException, InterruptedException {
    List<Faults.Begun> begun = new ArrayList<>();
    for (FaultKind kind : faults.next(1 + dice.nextInt(FAULTS_AT_ONCE_MAX))) {
      Faults.Begun fault = faults.begin(kind, leader);
      String text = fault.broken().text() + " for " + fault.broken().lasts().toMillis() + " ms";
      history.note("run", Kind.FAULT, fault.kind().name(), 0, 0, text);
      say("%s %s", fault.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '), text);
      begun.add(fault);
    }
    begun.sort(Comparator.comparingLong(Faults.Begun::endNanos));
    for (Faults.Begun fault : begun) {
      LockSupport.parkNanos(fault.endNanos() - System.nanoTime());
      fault.broken().end().now();
    }
    return begun.size();
  }

  /**
   * Waits for the recovery after the faults have ended. Usually all jobs must make progress first,
   * but sometimes the next fault hits during the recovery. Returns false if the jobs did not
   * recover.
   */
  private boolean recover(FencedStore store, HistoryFile history) {
    long some = dice.nextInt(3) == 0 ? 0 : 5L * size.processes() * size.clients();
    long enough = store.written() + some;
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (store.written() < enough && System.nanoTime() < endNanos) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    if (store.written() < enough) {
      String text = "nothing is broken, but nobody gets to work for " + TIMEOUT.toSeconds() + " s";
      history.note("run", Kind.UNEXPECTED, "recovery", 0, 0, text);
      return false;
    }
    long breathMillis = dice.nextLong(size.sessionTimeout().toMillis());
    LockSupport.parkNanos(Duration.ofMillis(breathMillis).toNanos());
    return true;
  }

  private void say(String format, Object... arguments) {
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    out.printf(Locale.ROOT, "%6.1fs  %s%n", seconds, String.format(Locale.ROOT, format, arguments));
  }

  /** Returns the violations in the histories in {@code directory}, and prints the event counts. */
  static List<String> judge(Path directory, PrintStream out) throws IOException {
    List<Entry> history = HistoryFile.readAll(directory);
    List<String> problems = new ArrayList<>();
    for (HistoryChecker checker : HistoryChecker.all()) {
      List<HistoryViolation> violations = checker.check(history);
      violations.stream().limit(SHOWN_MAX).forEach(each -> problems.add(each.toString()));
      if (violations.size() > SHOWN_MAX) {
        problems.add("... and " + (violations.size() - SHOWN_MAX) + " more like the last");
      }
    }
    Counts counts = Counts.of(history);
    out.print(counts);
    for (String missing : counts.missing()) {
      problems.add("never happened, so nothing was shown about it: " + missing);
    }
    return problems;
  }
}
