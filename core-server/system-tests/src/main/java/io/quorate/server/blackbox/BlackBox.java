package io.quorate.server.blackbox;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.process.Breakage;
import io.quorate.server.process.Breakage.Broken;
import io.quorate.server.process.Link;
import io.quorate.server.process.Links;
import io.quorate.server.process.Namespaces;
import io.quorate.server.process.Network;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.replication.LogEntry;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Goal: servers with real sockets, files and threads keep the guarantees that the simulator checks
 * for their core. Method: three server processes serve clients in this process, over links that can
 * be cut. At the end, the reference model replays the servers' logs to compute what each client
 * should have received.
 *
 * <p>The seed decides the faults and the calls. Processes, disks and sockets are real, so a run
 * cannot be repeated exactly.
 */
final class BlackBox {
  /**
   * The size of a run.
   *
   * @param lasts the duration of the fault phase, extended until each fault has occurred once
   * @param faults the names of the faults to inject; empty for all
   * @param namespaces whether to cut links with {@link Namespaces} instead of {@link Network}
   */
  record Size(
      Duration lasts,
      int clients,
      Duration sessionTimeout,
      List<String> faults,
      boolean namespaces) {}

  /** The events that every run must cause, in addition to its faults. */
  private static final List<String> EXPECTED =
      List.of(
          "writes",
          "writes refused",
          "multis done",
          "multis refused",
          "ephemerals",
          "persistent znodes",
          "sequential names",
          "plain names",
          "reads",
          "linearizable reads",
          "events of persistent watches",
          "one-shot watches",
          "sessions moved");

  /** A session must expire after this fault. */
  private static final String END_CLIENT = "end client";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int GROUPS = 2;
  private static final int ANSWERS_BETWEEN_FAULTS = 30;
  private static final int SHOWN_MAX = 20;

  /** A fault that can be injected. It is counted by its name. */
  private interface Fault {
    Broken begin(int leader) throws IOException, InterruptedException;
  }

  private final PrintStream out;
  private final Path directory;
  private final Size size;
  private final Random dice;
  private final Tally tally = new Tally();
  private final AtomicLong knownZxid = new AtomicLong();
  private final long beginNanos = System.nanoTime();

  /** The clients by slot. When a client ends, a new one takes its slot. */
  private final List<RecordingClient> clients = new ArrayList<>();

  private final List<RecordingClient> ended = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();
  private final List<List<String>> addresses = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  BlackBox(PrintStream out, Path directory, Size size, long seed) {
    this.out = out;
    this.directory = directory;
    this.size = size;
    this.dice = new Random(seed);
  }

  /** Returns the violated guarantees and the required events that did not happen. */
  List<String> run() throws IOException, InterruptedException {
    List<Path> data = new ArrayList<>();
    List<ServerStatus> last;
    Namespaces namespaces = size.namespaces() ? new Namespaces() : null;
    try (ServerProcesses servers =
            new ServerProcesses(
                directory,
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                // Keep the whole log, because the checks replay it.
                ServerProcesses.hurried(size.sessionTimeout()) + "log.kept.bytes = 1000GiB\n",
                namespaces == null ? Network::peerHost : namespaces);
        Links network = namespaces == null ? new Network(servers) : namespaces.join(servers)) {
      servers.awaitAllServing();
      prepare(servers);
      for (int group = 1; group <= GROUPS; group++) {
        addresses.add(List.of(network.connectClients(group).split(",")));
      }
      for (int place = 0; place < size.clients(); place++) {
        workloads.add(new Workload(place, new Random(dice.nextLong())));
        clients.add(newClient(place));
      }
      say("3 servers, %d clients", size.clients());
      breakThings(servers, network);
      say("nothing fails any more");
      last = settle(servers);
      for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
        data.add(servers.dataDirectory(id));
      }
    }
    judge(data, last);
    return problems;
  }

  private static void prepare(ServerProcesses servers) throws InterruptedException {
    try (QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
      for (String path : Workload.prepared()) {
        client.create(path, null);
      }
    }
  }

  private RecordingClient newClient(int place) {
    RecordingClient client =
        new RecordingClient(
            "box-" + place + "-" + ended.size(),
            addresses.get(place % GROUPS),
            size.sessionTimeout(),
            workloads.get(place),
            new Random(dice.nextLong()),
            knownZxid);
    client.start();
    return client;
  }

  // --- faults ------------------------------------------------------------------------------------

  private TreeMap<String, Fault> faults(ServerProcesses servers, Links network) {
    Breakage breakage = new Breakage(servers, network, size.sessionTimeout(), dice);
    TreeMap<String, Fault> faults = new TreeMap<>();
    faults.put("kill leader", leader -> breakage.kill(List.of(leader)));
    faults.put("kill follower", leader -> breakage.kill(List.of(breakage.other(leader))));
    faults.put("kill all", leader -> breakage.kill(List.of(1, 2, 3)));
    faults.put(
        "stop leader", leader -> breakage.stop("server " + leader, servers.pid(leader), 0.1, 1));
    faults.put(
        "stop follower",
        leader -> {
          int follower = breakage.other(leader);
          return breakage.stop("server " + follower, servers.pid(follower), 0.1, 1);
        });
    faults.put("isolate leader", breakage::isolate);
    faults.put("isolate follower", leader -> breakage.isolate(breakage.other(leader)));
    faults.put(
        "cut servers one way",
        leader -> {
          int follower = breakage.other(leader);
          List<Link> links = List.of(network.betweenServers(leader, follower));
          return breakage.cut("servers " + leader + ", " + follower, links, false);
        });
    faults.put(
        "cut clients",
        leader -> {
          int group = 1 + dice.nextInt(GROUPS);
          return breakage.cut("clients " + group, breakage.linksOfClients(group), true);
        });
    faults.put(
        "cut clients one way",
        leader -> {
          int group = 1 + dice.nextInt(GROUPS);
          int server = 1 + dice.nextInt(ServerProcesses.SERVERS);
          List<Link> links = List.of(network.betweenClientsAndServer(group, server));
          return breakage.cut("clients " + group + ", server " + server, links, false);
        });
    faults.put(END_CLIENT, leader -> replace(dice.nextInt(size.clients()), false));
    faults.put("close client", leader -> replace(dice.nextInt(size.clients()), true));
    return faults;
  }

  /** Replaces the client in this slot. The old session is closed or left to expire. */
  private Broken replace(int place, boolean closes) throws InterruptedException {
    RecordingClient old = clients.get(place);
    if (closes) {
      old.close(Duration.ofSeconds(2));
    }
    old.end();
    ended.add(old);
    clients.set(place, newClient(place));
    return new Broken("client " + place, Duration.ZERO, () -> {});
  }

  /**
   * Injects all kinds of faults in turn, one or two at a time. The clients make progress in
   * between.
   */
  private void breakThings(ServerProcesses servers, Links network)
      throws IOException, InterruptedException {
    TreeMap<String, Fault> faults = faults(servers, network);
    List<String> names = new ArrayList<>(size.faults().isEmpty() ? faults.keySet() : size.faults());
    tally.expect(EXPECTED);
    if (names.contains(END_CLIENT)) {
      tally.expect(List.of("sessions expired"));
    }
    tally.expect(names.stream().map(name -> "fault: " + name).toList());
    List<String> deck = new ArrayList<>();
    long endNanos = System.nanoTime() + size.lasts().toNanos();
    boolean first = true;
    while (first || System.nanoTime() < endNanos) {
      if (deck.isEmpty()) {
        deck.addAll(names);
        Collections.shuffle(deck, dice);
      }
      awaitWork();
      int leader = servers.leader();
      List<Broken> broken = new ArrayList<>();
      for (int left = 1 + dice.nextInt(2); left > 0 && !deck.isEmpty(); left--) {
        String name = deck.remove(deck.size() - 1);
        Broken begun = faults.get(name).begin(leader);
        tally.add("fault: " + name);
        say("%s, %s for %d ms", name, begun.text(), begun.lasts().toMillis());
        broken.add(begun);
      }
      for (Broken each : broken) {
        LockSupport.parkNanos(each.lasts().toNanos());
        each.end().now();
      }
      first &= !deck.isEmpty();
    }
    moveSessions(network);
  }

  /** Moves every session at least once, even if none of the failed servers had a client. */
  private static void moveSessions(Links network) {
    for (int group = 1; group <= GROUPS && network.canReset(); group++) {
      for (int server = 1; server <= ServerProcesses.SERVERS; server++) {
        network.betweenClientsAndServer(group, server).heal(true);
      }
    }
  }

  private void awaitWork() {
    for (RecordingClient client : clients) {
      long enough = client.answers() + ANSWERS_BETWEEN_FAULTS;
      ServerProcesses.await("answers", () -> client.answers() >= enough);
    }
  }

  // --- the end -----------------------------------------------------------------------------------

  /**
   * Waits until all calls have ended, all sessions are closed or expired, and the servers have the
   * same state.
   */
  private List<ServerStatus> settle(ServerProcesses servers) throws InterruptedException {
    awaitWork();
    for (RecordingClient client : clients) {
      if (!client.close(TIMEOUT)) {
        problems.add("L1 a client does not come to its end within " + TIMEOUT.toSeconds() + " s");
      }
      client.end();
      if (client.outstanding() > 0) {
        problems.add("L1 " + client.outstanding() + " calls have no end");
      }
      ended.add(client);
    }
    List<ServerStatus> last = new ArrayList<>();
    ServerProcesses.await(
        "servers without a session, all at one zxid",
        () -> {
          last.clear();
          for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
            ServerStatus status = servers.statusOrNull(id);
            if (status == null || status.sessions() > 0) {
              return false;
            }
            last.add(status);
          }
          return last.stream().map(ServerStatus::appliedZxid).distinct().count() == 1;
        });
    return last;
  }

  private void judge(List<Path> data, List<ServerStatus> last) {
    List<LogEntry> log = ServerLogs.common(data, problems);
    say("%d entries in the log of each server", log.size());
    List<List<Heard>> histories = ended.stream().map(RecordingClient::history).toList();
    HistoryJudge judge = new HistoryJudge(log, histories, tally);
    problems.addAll(judge.judge());
    for (ServerStatus status : last) {
      if (status.digest() != judge.digest()) {
        problems.add(
            String.format(
                Locale.ROOT,
                "S10 server %d has digest %x, the log means %x",
                status.serverId(),
                status.digest(),
                judge.digest()));
      }
    }
    problems.addAll(tally.missing());
    out.print(tally);
    if (problems.size() > SHOWN_MAX) {
      int more = problems.size() - SHOWN_MAX;
      problems.subList(SHOWN_MAX, problems.size()).clear();
      problems.add("... and " + more + " more");
    }
  }

  private void say(String format, Object... arguments) {
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    out.printf(Locale.ROOT, "%6.1fs  %s%n", seconds, String.format(Locale.ROOT, format, arguments));
  }
}
