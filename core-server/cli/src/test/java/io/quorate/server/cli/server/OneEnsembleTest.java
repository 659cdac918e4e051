package io.quorate.server.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.OtherEnsembleException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.internal.Zxid;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.NodeClock;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.replication.EpochClock;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: lost disks, old configuration files and restores create no second ensemble and no lower
 * token without an error. Method: servers in this JVM with real sockets and files, the commands,
 * and a wall clock that the test sets.
 */
@Tag("slow")
class OneEnsembleTest {
  private static final int MACHINES = 5;
  private static final String STOPPED = "has stopped for good";

  @TempDir private Path directory;
  private final List<Integer> ports = FreePorts.find(2 * MACHINES);
  private final Map<Integer, QuorateServer> servers = new TreeMap<>();
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final AtomicLong clockAheadMillis = new AtomicLong();

  /** For this server, four seconds pass each time that it reads its clock. */
  private volatile int starvedId;

  private final AtomicLong starvedNanos = new AtomicLong();
  private ServerConfig settings =
      ServerConfig.of(
          "admin.port", "off",
          "ensemble.founding.delay", "0s",
          "election.timeout", "300ms",
          "heartbeat.interval", "50ms",
          "log.segment.bytes", "64KiB",
          "peer.secret", "the secret of all servers");

  @AfterEach
  void close() {
    clients.forEach(QuorateClient::close);
    servers.values().forEach(QuorateServer::kill);
    assertThat(faults).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 3", "3, 1, 2"})
  void wipedServerWithItsFirstFile_joinsAgain(int first, int second, int third) {
    grow(List.of(first), second, third);
    write(second, "/kept");
    kill(first);

    listenFor("1m");
    start(first, "empty", List.of(first));
    awaitServing(first);

    assertThat(client(first).getAsync("/kept")).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void wipedServer_foundsNothingWhileItIsStarved() {
    grow(List.of(1), 2, 3);
    long first = clusterId(1);
    killAll();

    listenFor("10s");
    starvedId = 1;
    start(1, "empty", List.of(1));
    Await.until("hours of pauses", () -> starvedNanos.get() > Duration.ofHours(4).toNanos());
    starvedId = 0;
    start(2, "data", List.of(1, 2, 3));
    start(3, "data", List.of(1, 2, 3));

    Await.until("a cluster id", () -> clusterId(1) != 0);
    assertThat(clusterId(1)).isEqualTo(first);
  }

  @Test
  void copyOfTheDiskFromBeforeTheGrowth_stopsItsServerAndNoOther() throws IOException {
    grow(List.of(1));
    kill(1);
    Path data = Path.of(path("data", 1));
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, Path.of(path("copy", 1)).resolve(data.relativize(file)));
      }
    }
    grow(List.of(1), 2, 3);
    kill(1);

    start(1, "copy", List.of(1));

    Await.until("the stop of server 1", () -> !faults.isEmpty());
    assertThat(faults.remove(0)).contains("written when server 1 ran as a single server");
    write(2, "/still-served");
  }

  /** With the same cluster id, the empty ensemble later replaced the data of the first one. */
  @Test
  void wipedServerThatHasJoined_foundsOnlyWithANewId() {
    grow(List.of(1, 2, 3));
    long first = clusterId(2);
    killAll();
    start(2, "data", List.of(1, 2, 3));
    start(1, "empty", List.of(1, 2, 3));
    Await.until("server 1 to join", () -> clusterId(1) == first);
    killAll();

    start(1, "empty", List.of(1));
    awaitServing(1);

    assertThat(clusterId(1)).isNotEqualTo(first);
    start(2, "data", List.of(1, 2, 3));
    start(3, "data", List.of(1, 2, 3));
    awaitWarning(STOPPED);
    assertThat(client(2).getAsync("/grown-to-3")).succeedsWithin(Duration.ofSeconds(30));
  }

  private long clusterId(int id) {
    return server(id).status().toServerStatus(server(id).options().clock()).clusterId();
  }

  @Test
  void removedServerThatIsWiped_foundsNothing() {
    grow(List.of(1), 2, 3);
    kill(1);
    succeed("member", "remove", "1");

    listenFor("1m");
    start(1, "empty", List.of(1));

    awaitWarning("is not a member of the ensemble");
    assertThat(server(1).serves()).isFalse();
  }

  @Test
  void secondEnsemble_stopsForGoodAndTheFirstContinuesAboveIt() {
    passMinutes(-20);
    grow(List.of(1), 2, 3);
    write(2, "/kept");
    killAll();
    passMinutes(10);
    start(1, "empty", List.of(1));
    QuorateClient client = client(1, 2, 3);
    long strayToken = write(client, "/stray");

    start(2, "data", List.of(1, 2, 3));
    start(3, "data", List.of(1, 2, 3));

    awaitWarning(STOPPED);
    Await.until("the end of the second ensemble", () -> !server(1).serves());
    Await.until("higher zxids", () -> server(2).status().appliedZxid() > strayToken);
    Await.until(
        "the client to move", () -> client.getAsync("/kept").handle((z, e) -> e == null).join());
    assertThat(write(client, "/later")).isGreaterThan(strayToken);

    killAll();
    warnings.clear();
    start(1, "empty", List.of(1));
    awaitWarning(STOPPED);
    assertThat(server(1).serves()).isFalse();

    // The documented way to keep the data of the stopped ensemble.
    kill(1);
    succeed("recover", path("empty", 1), "--data-dir", path("new", 1), "--accept-data-loss");
    passMinutes(20);
    start(1, "new", List.of(1));
    assertThat(client(1).getAsync("/stray")).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void wipedMajority_stopsWhenASurvivorReturns() {
    List<Integer> first = List.of(1, 2, 3);
    grow(first, 4, 5);
    killAll();
    first.forEach(id -> start(id, "empty", first));
    first.forEach(this::awaitServing);

    start(5, "data", List.of(1, 2, 3, 4, 5));

    Await.until(
        "three stops", () -> warnings.stream().filter(w -> w.contains(STOPPED)).count() >= 3);
    Await.until("no service", () -> servers.values().stream().noneMatch(QuorateServer::serves));
  }

  @Test
  void restoredEnsemble_ignoresAnOldServerButNotAnOldQuorum() {
    List<Integer> all = List.of(1, 2, 3);
    grow(all);
    killAll();
    succeed("recover", path("data", 1), "--data-dir", path("new", 1), "--accept-data-loss");
    passMinutes(10);
    start(1, "new", List.of(1));
    awaitServing(1);

    start(2, "data", all);
    awaitWarning("server 2 belongs to another ensemble");
    write(1, "/still-served");

    start(3, "data", all);
    awaitWarning(STOPPED);
    Await.until("only the old ensemble", () -> !server(1).serves() && server(2).serves());
  }

  @Test
  void recoveredEnsemble_waitsUntilTheOldLocksHaveEnded() {
    grow(List.of(1));
    killAll();
    succeed("recover", path("data", 1), "--data-dir", path("new", 1), "--accept-data-loss");

    listenFor("10ms");
    settings = settings.with("session.timeout.max", "1h");
    start(1, "new", List.of(1));
    Await.until(
        "the reason for the wait",
        () -> server(1).status().more().reason().contains("given up their locks"));
    passMinutes(61);

    awaitServing(1);
  }

  @Test
  void twoDirectoriesFromOneState_continueInTheOrderOfTheirStarts() {
    grow(List.of(1));
    killAll();
    String above = Zxid.format(Zxid.of(EpochClock.epochAt(System.currentTimeMillis()) + 30, 0));
    succeed("recover", path("data", 1), "--data-dir", path("early", 1), "--accept-data-loss");
    succeed(
        "recover",
        path("data", 1),
        "--data-dir",
        path("late", 1),
        "--accept-data-loss",
        "--above",
        above);

    passMinutes(1);
    start(1, "late", List.of(1));
    long token = write(1, "/a");
    killAll();
    passMinutes(1);
    start(1, "early", List.of(1));

    assertThat(write(1, "/a")).isGreaterThan(token);
  }

  @Test
  void ensembleOnEmptyDisks_continuesAboveTheOldOne() {
    List<Integer> all = List.of(1, 2, 3);
    grow(all);
    write(1, "/a");
    long token = write(1, "/b");
    killAll();

    passMinutes(1);
    all.forEach(id -> start(id, "empty", all));

    assertThat(write(1, "/a")).isGreaterThan(token);
  }

  @Test
  void clockOf1970_foundsNothingUntilItIsSet() {
    clockAheadMillis.set(-System.currentTimeMillis());
    start(1, "data", List.of(1));
    awaitWarning("clock");
    assertThat(server(1).serves()).isFalse();

    clockAheadMillis.set(0);
    awaitServing(1);
  }

  @Test
  void client_refusesLowerZxidsUntilTheOperatorRaisesThem() {
    passMinutes(10);
    grow(List.of(1));
    QuorateClient client = client(builder(1).requestTimeout(Duration.ofSeconds(1)));
    Await.until("a session", () -> client.sessionId() != 0);
    long seen = client.sessionId();
    killAll();
    passMinutes(-10);
    start(1, "empty", List.of(1));
    write(1, "/a");
    write(1, "/b");

    Await.until(
        "the refusal",
        () ->
            client
                .getAsync("/")
                .handle((znode, failure) -> failure instanceof OtherEnsembleException)
                .join());

    killAll();
    succeed(
        "recover",
        path("empty", 1),
        "--data-dir",
        path("new", 1),
        "--accept-data-loss",
        "--above",
        Zxid.format(seen));
    start(1, "new", List.of(1));
    awaitWarning("ahead of the clock");
    Await.until("a new session", () -> client.sessionId() > seen);
  }

  // ---- servers

  /** Founds an ensemble on the directories named "data", and adds voters. */
  private void grow(List<Integer> founders, int... added) {
    founders.forEach(id -> start(id, "data", founders));
    founders.forEach(this::awaitServing);
    List<Integer> members = new ArrayList<>(founders);
    for (int id : added) {
      members.add(id);
      succeed("member", "add", peer(id));
      start(id, "data", members);
      succeed("member", "promote", String.valueOf(id));
    }
    // A commit after the last change tells all servers that the change is committed.
    long zxid = write(founders.get(0), "/grown-to-" + members.size());
    Await.until(
        "equal states",
        () -> servers.values().stream().allMatch(s -> s.status().appliedZxid() >= zxid));
  }

  private void listenFor(String delay) {
    settings = settings.with("ensemble.founding.delay", delay);
  }

  private void start(int id, String name, List<Integer> listed) {
    ServerConfig config =
        settings.with(
            "server.id", id,
            "data.dir", path(name, id),
            "peer.port", ports.get(id - 1),
            "client.port", ports.get(MACHINES + id - 1),
            "ensemble.servers", listed.stream().map(this::peer).collect(Collectors.joining(",")));
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void notice(String text, boolean urgent) {
            if (urgent) {
              warnings.add(text);
            }
          }
        };
    boolean starves = id == starvedId;
    NodeClock clock =
        new NodeClock() {
          @Override
          public long monotonicNanos() {
            long pauseNanos = id == starvedId ? Duration.ofSeconds(4).toNanos() : 0;
            return System.nanoTime() + (starves ? starvedNanos.addAndGet(pauseNanos) : 0);
          }

          @Override
          public long wallMillis() {
            return System.currentTimeMillis() + clockAheadMillis.get();
          }
        };
    ServerOptions options =
        new ServerOptions(
            (where, cause) -> faults.add(where + ": " + cause),
            new SimpleMeterRegistry(),
            observer,
            UnaryOperator.identity(),
            clock,
            false);
    servers.put(id, QuorateServer.start(config, options));
  }

  private String path(String name, int id) {
    return directory.resolve(name + "-" + id).toString();
  }

  private String peer(int id) {
    return id + "@127.0.0.1:" + ports.get(id - 1);
  }

  private QuorateServer server(int id) {
    return Objects.requireNonNull(servers.get(id));
  }

  private void kill(int id) {
    server(id).kill();
    servers.remove(id);
  }

  private void killAll() {
    List.copyOf(servers.keySet()).forEach(this::kill);
  }

  private void passMinutes(int minutes) {
    clockAheadMillis.addAndGet(Duration.ofMinutes(minutes).toMillis());
  }

  private void awaitServing(int id) {
    Await.until("server " + id + " to serve", server(id)::serves);
  }

  private void awaitWarning(String text) {
    Await.until("a warning with: " + text, () -> warnings.stream().anyMatch(w -> w.contains(text)));
  }

  // ---- clients

  private String addresses(int... ids) {
    return IntStream.of(ids)
        .mapToObj(id -> "127.0.0.1:" + ports.get(MACHINES + id - 1))
        .collect(Collectors.joining(","));
  }

  private void succeed(String... args) {
    CommandRun run = CommandRun.of(args[0].equals("member") ? addresses(1, 2, 3) : "", args);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
  }

  private QuorateClientBuilder builder(int... ids) {
    return QuorateClient.builder(addresses(ids))
        .sessionTimeout(Duration.ofSeconds(4))
        .requestTimeout(Duration.ofSeconds(30));
  }

  private QuorateClient client(int... ids) {
    return client(builder(ids));
  }

  private QuorateClient client(QuorateClientBuilder builder) {
    QuorateClient client = builder.build();
    clients.add(client);
    return client;
  }

  /** Creates a znode with a new client, and returns its zxid. */
  private long write(int server, String path) {
    try (QuorateClient client = builder(server).build()) {
      return write(client, path);
    }
  }

  private static long write(QuorateClient client, String path) {
    return client.createAsync(path, null).join().stat().czxid();
  }
}
