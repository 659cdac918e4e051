package io.quorate.recipes.torture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.history.Checker;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.history.Violation;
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
 * Goal: what the recipes promise holds whatever is killed, stopped or cut off. Method: servers and
 * clients as processes, all seven jobs at once, faults by a seed; everybody notes what happens to
 * it, and afterwards the whole history is judged.
 *
 * <p>The seed gives the faults, their order and how long they last. Processes, disks and sockets
 * are real, so a run is not repeated exactly.
 */
final class Torture {
  /**
   * How large a run is.
   *
   * @param lasts time of the faults at least; they go on while something that has to happen did not
   *     yet, until each kind came three times; beginning and end come on top
   * @param processes of clients
   * @param clients in each of them
   */
  record Size(Duration lasts, int processes, int clients, Duration sessionTimeout) {
    static final Size FULL = new Size(Duration.ofMinutes(10), 5, 4, Duration.ofSeconds(3));
  }

  /** At most so many violations of one checker are shown. */
  private static final int SHOWN_MAX = 10;

  private static final int FAULTS_AT_ONCE_MAX = 3;

  /** Counts faults and not time: on a busy machine everybody needs longer between two of them. */
  private static final int FAULTS_MAX = 3 * FaultKind.values().length;

  private static final Duration PATIENCE = Duration.ofMinutes(3);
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

  /** Returns what is not as promised, and what did not happen though it should have. */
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
      try {
        for (int process = 1; process <= size.processes(); process++) {
          groups.add(start(process, network, store));
        }
        say("3 servers, %d clients each in %d processes", size.clients(), size.processes());
        torture(
            new Faults(servers, network, groups, size.sessionTimeout(), dice),
            servers,
            store,
            history);
        say("nothing fails any more");
        new Settlement(servers, groups, history).await();
        say("settled");
      } finally {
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

  /** Whether everything happened that has to. */
  private boolean isComplete() throws IOException {
    return Counts.of(HistoryFile.readAll(directory)).missing().isEmpty();
  }

  private static void prepare(ServerProcesses servers) throws InterruptedException {
    try (QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
      client.create(Held.GUARDED, null);
      client.create(Held.guarded(LeaderJob.PATH), null);
      client.create(Held.guarded(Held.ITEMS), null);
      client.create(Held.guarded(GroupJob.PATH + "/"), null);
      for (String lock : LockJob.LOCKS) {
        client.create(Held.guarded(lock), null);
      }
    }
  }

  /** Some faults at once, each until its end; returns how many. */
  private int act(Faults faults, int leader, HistoryFile history)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    List<Faults.Begun> begun = new ArrayList<>();
    for (int left = 1 + dice.nextInt(FAULTS_AT_ONCE_MAX); left > 0; left--) {
      Faults.Begun fault = faults.begin(faults.next(), leader);
      String text = fault.broken().text() + " for " + fault.broken().lasts().toMillis() + " ms";
      history.note("run", Kind.FAULT, fault.kind().name(), 0, 0, text);
      say("%s %s", fault.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '), text);
      begun.add(fault);
    }
    begun.sort(Comparator.comparing(fault -> fault.broken().lasts()));
    for (Faults.Begun fault : begun) {
      LockSupport.parkNanos(fault.broken().lasts().toNanos() - (System.nanoTime() - startNanos));
      fault.broken().end().now();
    }
    return begun.size();
  }

  /**
   * Nothing is broken any more: sometimes what begins to recover is hit again soon, mostly
   * everybody has to get to work before. That it comes to that at all is a promise, too; returns
   * whether it was kept.
   */
  private boolean recover(FencedStore store, HistoryFile history) {
    long some = dice.nextInt(3) == 0 ? 0 : 5L * size.processes() * size.clients();
    long enough = store.written() + some;
    long endNanos = System.nanoTime() + PATIENCE.toNanos();
    while (store.written() < enough && System.nanoTime() < endNanos) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    if (store.written() < enough) {
      String text = "nothing is broken, but nobody gets to work for " + PATIENCE.toSeconds() + " s";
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

  /** What is wrong with the histories in {@code directory}; prints what happened how often. */
  static List<String> judge(Path directory, PrintStream out) throws IOException {
    List<Entry> history = HistoryFile.readAll(directory);
    List<String> problems = new ArrayList<>();
    for (Checker checker : Checker.all()) {
      List<Violation> violations = checker.check(history);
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
