package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ServerStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/**
 * Restarts three server processes one after the other under load.
 *
 * <p>{@link #main} prints the failed requests and the write gaps. Its first argument is the number
 * of rounds (default 5). If a second one names the distribution of a release, each round begins
 * with an upgrade from that release.
 *
 * <p>A write gap is the longest time that any client waited between two successful writes. In three
 * rounds on two cores, its median at the stop of a leader was 505 ms with SIGTERM, and 720 ms with
 * SIGKILL.
 */
public final class RollingRestart implements AutoCloseable {
  static final String THIS_BUILD = System.getProperty("java.class.path");

  private static final int NATIVE_CLIENTS = 6;
  private static final int ZOOKEEPER_CLIENTS = 3;

  /** The log is so short that an empty server needs a snapshot. */
  private static final String CONFIGURATION =
      "log.segment.bytes = 256KiB\nlog.kept.bytes = 0B\nsnapshots.kept = 1\n"
          + "snapshot.every.commands = 5000\n";

  final ServerProcesses servers;
  private final List<String> classPaths;
  private final List<SteadyClient> natives = new ArrayList<>();
  private final List<SteadyClient> zooKeepers = new ArrayList<>();
  private final List<Phase> phases = new ArrayList<>();

  enum Event {
    LEADER_STOPS,
    FOLLOWER_STOPS,
    SERVER_STARTS
  }

  /**
   * The time from one event to the next.
   *
   * @param gapMillis longest write gap of a native client
   * @param zooKeeperGapMillis the same for a ZooKeeper client
   */
  record Phase(Event event, long gapMillis, long zooKeeperGapMillis) {}

  /** What the clients have seen between {@link #startLoad} and {@link #finishLoad}. */
  record Result(SteadyClient.Tally natives, SteadyClient.Tally zooKeepers, List<Phase> phases) {
    Result plus(Result other) {
      return new Result(
          natives.plus(other.natives),
          zooKeepers.plus(other.zooKeepers),
          Stream.concat(phases.stream(), other.phases.stream()).toList());
    }

    /** Whether no native request failed, no session ended, and no write was lost or repeated. */
    boolean isClean() {
      return natives.failed() == 0
          && natives.unanswered() == 0
          && natives.lostSessions() + zooKeepers.lostSessions() == 0
          && zooKeepers.unanswered() >= 0
          && zooKeepers.unanswered() <= zooKeepers.failed();
    }
  }

  /**
   * Founds an ensemble.
   *
   * @param classPath of the first start
   */
  RollingRestart(Path directory, String classPath) throws IOException {
    classPaths = new ArrayList<>(Collections.nCopies(ServerProcesses.SERVERS, classPath));
    ServerProcesses.Hosts hosts =
        new ServerProcesses.Hosts() {
          @Override
          public String ofPeer(int server) {
            return ServerProcesses.LOOPBACK;
          }

          @Override
          public String classPath(int server) {
            return classPaths.get(server - 1);
          }
        };
    List<String> jvm =
        List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dlogback.configurationFile=../distribution/src/main/conf/logback.xml");
    servers = new ServerProcesses(directory, jvm, CONFIGURATION, hosts);
  }

  void startLoad() throws IOException, InterruptedException, KeeperException {
    servers.awaitAllServing();
    for (int i = 0; i < NATIVE_CLIENTS; i++) {
      natives.add(new SteadyClient.Native(servers.connectString(), "/native-" + i));
    }
    for (int i = 0; i < ZOOKEEPER_CLIENTS; i++) {
      zooKeepers.add(new SteadyClient.OfZooKeeper(servers.connectString(), "/zookeeper-" + i));
    }
    natives.forEach(SteadyClient::start);
    zooKeepers.forEach(SteadyClient::start);
    awaitWrites();
    takeLongestGap(natives);
    takeLongestGap(zooKeepers);
  }

  /** Stops the clients, and checks that the servers have the same state. */
  Result finishLoad() throws InterruptedException, KeeperException {
    Result result = new Result(finish(natives), finish(zooKeepers), List.copyOf(phases));
    phases.clear();
    assertThat(Set.copyOf(servers.equalDigests())).as("different digests").hasSize(1);
    return result;
  }

  private static SteadyClient.Tally finish(List<SteadyClient> clients)
      throws InterruptedException, KeeperException {
    SteadyClient.Tally sum = new SteadyClient.Tally(0, 0, 0, 0);
    while (!clients.isEmpty()) {
      sum = sum.plus(clients.remove(0).finish());
    }
    return sum;
  }

  /** Restarts the followers and then the leader, with this build. */
  void roll(Signal signal) throws IOException, InterruptedException {
    int leader = servers.leader();
    for (int id : List.of(after(leader), after(after(leader)), leader)) {
      stop(id, signal);
      start(id, THIS_BUILD);
    }
  }

  /**
   * Restarts both followers with a build, and returns the leader. The first one loses its data, so
   * it gets a snapshot from the build that it replaces. The second one opens that build's files.
   */
  int changeFollowers(String classPath) throws IOException, InterruptedException {
    int leader = servers.leader();
    int first = after(leader);
    Path firstSegment = servers.dataDirectory(leader).resolve("history-1/log-0000000000000000.seg");
    ServerProcesses.await("a log that begins after a snapshot", () -> !Files.exists(firstSegment));
    stop(first, Signal.TERM);
    Path data = servers.dataDirectory(first);
    Files.move(data, data.resolveSibling("lost-" + phases.size()));
    int logged = log(leader).length();
    start(first, classPath);
    assertThat(log(leader).substring(logged))
        .contains("Synchronizing server " + first + " by SNAP");
    change(after(first), classPath);
    return leader;
  }

  /** Restarts one server with a build. */
  void change(int id, String classPath) throws IOException, InterruptedException {
    stop(id, Signal.TERM);
    start(id, classPath);
  }

  static int after(int id) {
    return id % ServerProcesses.SERVERS + 1;
  }

  /** Stops a server, and waits until all clients write without it. */
  void stop(int id, Signal signal) throws IOException, InterruptedException {
    Event event = servers.leader() == id ? Event.LEADER_STOPS : Event.FOLLOWER_STOPS;
    signal.send(servers.pid(id));
    ServerProcesses.await("the end of server " + id, () -> !servers.isAlive(id));
    endPhase(event);
  }

  /** Starts a server, and waits until it has caught up and votes. */
  void start(int id, String classPath) throws IOException, InterruptedException {
    classPaths.set(id - 1, classPath);
    // The full load returns as soon as the process answers.
    setSlow(true);
    servers.start(id);
    awaitStatus(id, "answer", status -> true);
    setSlow(false);
    awaitStatus(id, "serve", ServerStatus::serving);
    int leader = servers.leader();
    long zxid =
        awaitStatus(leader, "count all votes", s -> s.peers().stream().allMatch(p -> p.counts()))
            .appliedZxid();
    awaitStatus(id, "catch up", status -> status.appliedZxid() >= zxid);
    endPhase(Event.SERVER_STARTS);
  }

  private void setSlow(boolean slow) {
    Stream.concat(natives.stream(), zooKeepers.stream()).forEach(client -> client.setSlow(slow));
  }

  /** Fails with the log of the server if its process ends. */
  private ServerStatus awaitStatus(int id, String what, Predicate<ServerStatus> condition) {
    AtomicReference<@Nullable ServerStatus> last = new AtomicReference<>();
    ServerProcesses.await(
        "server " + id + " to " + what,
        () -> {
          if (!servers.isAlive(id)) {
            throw new AssertionError("server " + id + " has ended; its log:\n" + log(id));
          }
          ServerStatus status = servers.statusOrNull(id);
          last.set(status);
          return status != null && condition.test(status);
        });
    return Objects.requireNonNull(last.get());
  }

  String log(int id) {
    try {
      return servers.log(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void endPhase(Event event) {
    awaitWrites();
    phases.add(new Phase(event, takeLongestGap(natives), takeLongestGap(zooKeepers)));
  }

  /** Waits twice, because the first answer may have been on its way already. */
  private void awaitWrites() {
    for (int i = 0; i < 2; i++) {
      long now = System.nanoTime();
      ServerProcesses.await(
          "a write of each client",
          () ->
              Stream.concat(natives.stream(), zooKeepers.stream())
                  .allMatch(client -> client.hasWrittenSince(now)));
    }
  }

  private static long takeLongestGap(List<SteadyClient> clients) {
    return clients.stream().mapToLong(SteadyClient::takeLongestGapMillis).max().orElseThrow();
  }

  @Override
  public void close() throws InterruptedException {
    servers.close();
  }

  // --- figures -----------------------------------------------------------------------------------

  /** A rolling restart with a signal. */
  private record Step(String name, Signal signal) {}

  public static void main(String[] args) throws Exception {
    int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
    String first = args.length > 1 ? Path.of(args[1], "lib") + "/*" : THIS_BUILD;
    List<Step> steps = new ArrayList<>();
    if (args.length > 1) {
      steps.add(new Step("upgrade", Signal.TERM));
    }
    steps.add(new Step("SIGTERM", Signal.TERM));
    steps.add(new Step("kill -9", Signal.KILL));
    Path directory = Files.createTempDirectory("quorate-rolling-restart");
    System.out.println("logs and data in " + directory);
    Map<String, Result> results = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      System.out.println("round " + round + " of " + rounds);
      // Each round begins with the first build, so it has a new ensemble.
      Path own = Files.createDirectory(directory.resolve("round-" + round));
      try (RollingRestart ensemble = new RollingRestart(own, first)) {
        for (Step step : steps) {
          ensemble.startLoad();
          ensemble.roll(step.signal());
          results.merge(step.name(), ensemble.finishLoad(), Result::plus);
        }
      }
    }
    print(results);
    boolean clean = results.values().stream().allMatch(Result::isClean);
    System.out.println(clean ? "PASS" : "FAIL");
    System.exit(clean ? 0 : 1);
  }

  private static void print(Map<String, Result> results) {
    Map<String, Function<Result, Object>> rows = new LinkedHashMap<>();
    rows.put("native requests", result -> result.natives().answered() + result.natives().failed());
    rows.put("of these, failed", result -> result.natives().failed());
    rows.put(
        "lost sessions",
        result -> result.natives().lostSessions() + result.zooKeepers().lostSessions());
    for (Event event : Event.values()) {
      rows.put(
          "write gap: " + event.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          result -> spread(result, phase -> phase.event() == event, Phase::gapMillis));
    }
    rows.put("ZooKeeper: connection losses", result -> result.zooKeepers().failed());
    rows.put("of these, writes that took effect", result -> result.zooKeepers().unanswered());
    rows.put(
        "ZooKeeper: write gap at a stop",
        result ->
            spread(
                result, phase -> phase.event() != Event.SERVER_STARTS, Phase::zooKeeperGapMillis));
    System.out.println("Write gaps are in milliseconds: median / longest.\n");
    System.out.println("| | " + String.join(" | ", results.keySet()) + " |");
    System.out.println("| --- ".repeat(results.size() + 1) + "|");
    rows.forEach(
        (name, cell) ->
            System.out.println(
                results.values().stream()
                    .map(cell.andThen(String::valueOf))
                    .collect(Collectors.joining(" | ", "| " + name + " | ", " |"))));
  }

  private static String spread(
      Result result, Predicate<Phase> which, ToLongFunction<Phase> millis) {
    long[] sorted = result.phases().stream().filter(which).mapToLong(millis).sorted().toArray();
    return sorted.length == 0 ? "-" : sorted[sorted.length / 2] + " / " + sorted[sorted.length - 1];
  }
}
