package io.quorate.server.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.node.RealClock;
import io.quorate.server.replication.EpochClock;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.security.Users;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Servers in this JVM with admin ports, an operator, and the commands for backups. */
public abstract class BackupFixture {
  private static final int SERVERS_MAX = 3;

  @TempDir public Path directory;

  /** The digest and the time after each entry that a server has applied, by zxid. */
  final ConcurrentSkipListMap<Long, Applied> applied = new ConcurrentSkipListMap<>();

  /** Called on the thread of a server with its id, when it has applied an entry. */
  volatile IntConsumer afterEntry = id -> {};

  volatile @Nullable LogEntry lastApplied;

  record Applied(long timeMillis, long digest) {}

  private final List<Integer> ports = FreePorts.find(3 * SERVERS_MAX);
  private final Map<Integer, QuorateServer> servers = new TreeMap<>();
  private final List<QuorateClient> clients = new ArrayList<>();
  public final List<String> faults = new CopyOnWriteArrayList<>();

  /** The settings of the servers that start next. */
  public ServerConfig settings =
      ServerConfig.of(
          "election.timeout", "500ms",
          "ensemble.founding.delay", "0s",
          "heartbeat.interval", "50ms",
          "log.segment.bytes", "64KiB",
          "auth.operators", "user:ops");

  /** The build of the servers that start next. */
  public StateVersions versions = StateVersions.OF_THIS_BUILD;

  @BeforeEach
  final void createUsers() throws IOException {
    Files.writeString(directory.resolve("token"), "secret-of-ops\n");
    List<String> users =
        List.of(Users.tokenLine("ops", "secret-of-ops"), Users.passwordLine("ann", "secret", 10));
    settings = settings.with("auth.users.file", Files.write(directory.resolve("users"), users));
  }

  @AfterEach
  final void closeAll() {
    clients.forEach(QuorateClient::close);
    stopAll();
    assertThat(faults).isEmpty();
  }

  // ---- servers

  /** Starts servers 1 to {@code count} on the directories NAME-1, NAME-2 and so on. */
  public final void startEnsemble(String name, int count) {
    // These young ensembles can have more elections than seconds, which ADR 0028 does not cover.
    long usedEpoch = applied.isEmpty() ? 0 : Zxid.epoch(applied.lastKey());
    Await.until(
        "a clock beyond the earlier ensemble",
        () -> EpochClock.epochAt(System.currentTimeMillis()) > usedEpoch);
    List<String> peers =
        IntStream.rangeClosed(1, count).mapToObj(id -> id + "@127.0.0.1:" + port(id, 0)).toList();
    settings = settings.with("ensemble.servers", String.join(",", peers));
    IntStream.rangeClosed(1, count).forEach(id -> start(name, id));
    awaitEqualStates();
  }

  public final void start(String name, int id) {
    ServerConfig config =
        settings.with(
            "server.id", id,
            "data.dir", directory.resolve(name + "-" + id),
            "peer.port", port(id, 0),
            "client.port", port(id, 1),
            "admin.port", port(id, 2));
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void applied(LogEntry entry, long digest) {
            applied.put(entry.zxid(), new Applied(entry.timeMillis(), digest));
            lastApplied = entry;
            afterEntry.accept(id);
          }
        };
    FaultHandler handler = (where, cause) -> faults.add(where + ": " + cause);
    servers.put(
        id,
        QuorateServer.start(
            config,
            new ServerOptions(
                handler,
                new SimpleMeterRegistry(),
                observer,
                UnaryOperator.identity(),
                new RealClock(),
                true,
                versions)));
  }

  private int port(int id, int kind) {
    return ports.get(3 * (id - 1) + kind);
  }

  public final QuorateServer server(int id) {
    return Objects.requireNonNull(servers.get(id));
  }

  public final void stop(int id) {
    server(id).kill();
    servers.remove(id);
  }

  public final void stopAll() {
    List.copyOf(servers.keySet()).forEach(this::stop);
  }

  /** Waits until all running servers serve the same state, and returns the status of the leader. */
  public final NodeStatus awaitEqualStates() {
    List<NodeStatus> all = new ArrayList<>();
    Await.until(
        "one leader and equal states",
        () -> {
          all.clear();
          servers.values().forEach(server -> all.add(server.status()));
          return all.stream().allMatch(NodeStatus::serving)
              && all.stream().filter(NodeStatus::leads).count() == 1
              && all.stream()
                      .map(each -> each.appliedZxid() + "/" + each.digest())
                      .distinct()
                      .count()
                  == 1;
        });
    return all.stream().filter(NodeStatus::leads).findFirst().orElseThrow();
  }

  // ---- clients

  final QuorateClient client(int id) {
    QuorateClient client =
        QuorateClient.builder("127.0.0.1:" + port(id, 1))
            .sessionTimeout(Duration.ofSeconds(40))
            .requestTimeout(Duration.ofSeconds(30))
            .build();
    clients.add(client);
    return client;
  }

  /** Returns when the sessions have ended. On a busy machine, {@code close} returns before that. */
  final void closeClients() {
    clients.forEach(QuorateClient::close);
    clients.clear();
    Await.until(
        "the end of all sessions",
        () ->
            servers.values().stream()
                .noneMatch(server -> server.serves() && server.status().sessions() > 0));
  }

  /** Creates children of a new znode, many in each entry, and returns their zxids. */
  public static List<Long> createMany(QuorateClient client, String parent, int count)
      throws InterruptedException {
    client.create(parent, null);
    List<CompletableFuture<Created>> pending =
        IntStream.range(0, count)
            .mapToObj(i -> client.createAsync(parent + "/" + i, new byte[1_000]))
            .toList();
    List<Long> zxids = new ArrayList<>();
    for (CompletableFuture<Created> created : pending) {
      zxids.add(client.join(created).stat().czxid());
    }
    return zxids;
  }

  // ---- commands

  final String path(String name) {
    return directory.resolve(name).toString();
  }

  final String url(int id) {
    return "http://127.0.0.1:" + port(id, 2);
  }

  public static CommandRun run(int exitCode, String... args) {
    CommandRun run = CommandRun.of("", args);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run;
  }

  final CommandRun asOperator(int exitCode, String... args) {
    return run(
        exitCode,
        Stream.concat(Stream.of(args), Stream.of("--token-file", path("token")))
            .toArray(String[]::new));
  }

  /** Takes a backup from a server, and returns its file. */
  final String backup(int id) {
    asOperator(ExitCodes.OK, "backup", url(id), path("backup"));
    return path("backup");
  }

  static String digestText(long digest) {
    return "digest %016x".formatted(digest);
  }

  // ---- files

  /** Returns the log segments below a directory, in the order of their paths. */
  public final List<Path> segments(String name) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(name))) {
      return files.filter(file -> file.toString().endsWith(".seg")).sorted().toList();
    }
  }

  final void delete(String name) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Changes the first byte of a text in a file, if the file contains it. */
  static boolean damage(Path file, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, ISO_8859_1).indexOf(text);
    if (at >= 0) {
      bytes[at] ^= 1;
      Files.write(file, bytes);
    }
    return at >= 0;
  }
}
