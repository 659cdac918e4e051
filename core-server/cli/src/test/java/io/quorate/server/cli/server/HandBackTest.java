package io.quorate.server.cli.server;

import static io.quorate.server.zookeeper.ApachePeer.sync;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.Environment;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.ApachePeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the steps of docs/operations/return-to-zookeeper.md lose no acknowledged write. Method:
 * starts real ZooKeeper servers with the result, while their clients keep running.
 */
@Tag("slow")
@ExtendWith(RestoredProperties.class)
class HandBackTest {
  private static final String FENCE = "log.7fffffffffffffff";

  @TempDir private Path directory;

  /** For links, elections and clients, three each. */
  private final List<Integer> ports = FreePorts.find(9);

  private final Map<Integer, CommandRun> quorate = new HashMap<>();
  private final Map<Integer, ApachePeer> peers = new HashMap<>();
  private final Deque<ZooKeeper> clients = new ArrayDeque<>();
  private final Deque<AutoCloseable> standalone = new ArrayDeque<>();

  @AfterEach
  void stopAll() throws Exception {
    for (ZooKeeper zk : clients) {
      zk.close();
    }
    for (CommandRun server : quorate.values()) {
      server.stop();
    }
    peers.values().forEach(ApachePeer::close);
    stopStandalone();
  }

  @Test
  void threeServersWithDifferentLogs_continueWithAllAcknowledgedWrites() throws Exception {
    for (int id = 1; id <= 3; id++) {
      configure(id, 3);
      peers.put(id, ApachePeer.start(zooCfg(id)));
    }
    ZooKeeper old = connect(1, 2, 3);
    create(old, "/lock", CreateMode.EPHEMERAL);
    connect(1);
    clients.pop().close();
    peers.values().forEach(ApachePeer::close);
    peers.clear();
    takeOver(3);

    // Server 3 lags, and server 1 ends with a write that no other server has.
    connect(3);
    clients.pop().close();
    stopQuorate(3);
    ZooKeeper atOne = connect(1);
    long token = create(atOne, "/acknowledged", CreateMode.PERSISTENT);
    sync(old);
    copy(data(2).resolve("quorate"), directory.resolve("earlier"));
    create(atOne, "/unacknowledged", CreateMode.PERSISTENT);
    stopQuorate(1);
    stopQuorate(2);
    Files.move(data(2).resolve("quorate"), directory.resolve("later"));
    Files.move(directory.resolve("earlier"), data(2).resolve("quorate"));

    String text = Files.readString(zooCfg(2));
    Files.writeString(zooCfg(2), text.replaceAll("server.1=.*", ""));
    assertThat(handBack(ExitCodes.FAILED, 2).err()).contains("[1, 2, 3]", "the voters [2, 3]");
    Files.writeString(zooCfg(2), text + "group.1=1:2\ngroup.2=3\n");
    assertThat(handBack(ExitCodes.FAILED, 2).err()).contains("group.N");
    Files.writeString(zooCfg(2), text);

    for (int id : List.of(3, 2)) {
      handBack(ExitCodes.OK, id);
      peers.put(id, ApachePeer.start(zooCfg(id)));
    }
    sync(old);
    assertThat(old.setData("/lock", null, 0).getEphemeralOwner()).isEqualTo(old.getSessionId());
    assertThat(create(old, "/next", CreateMode.PERSISTENT)).isGreaterThan(token);

    assertThatIOException().as("the forgotten host").isThrownBy(() -> load(1));
    handBack(ExitCodes.OK, 1);
    peers.put(1, ApachePeer.start(zooCfg(1)));
    Map<String, String> expected = tree(old);
    assertThat(expected).containsOnlyKeys("/lock", "/acknowledged", "/next");
    for (int id = 1; id <= 3; id++) {
      assertThat(tree(connect(id))).isEqualTo(expected);
    }
    while (!clients.isEmpty()) {
      clients.pop().close();
    }
    peers.values().forEach(ApachePeer::close);
    peers.clear();
    for (int id = 1; id <= 3; id++) {
      assertThat(handBack(ExitCodes.OK, id).out()).contains("already handed back");
      assertThat(load(id).getChildren("/", null, null))
          .as("after a restart")
          .containsExactlyInAnyOrder("zookeeper", "acknowledged", "next");
    }

    for (int id = 1; id <= 3; id++) {
      assertThat(CommandRun.of("", "server", "--zoo-cfg", zooCfg(id).toString()).err())
          .contains("To replace ZooKeeper again");
      Files.move(data(id).resolve("quorate"), data(id).resolve("retired"));
    }
    takeOver(3);
    assertThat(tree(connect(3))).as("a second takeover").containsOnlyKeys("/acknowledged", "/next");
  }

  @Test
  void oneServer_keepsItsZnodesAndSessions_andNamesTheRest() throws Exception {
    configure(1, 1);
    startStandalone();
    ZooKeeper old = connect(1);
    create(old, "/old", CreateMode.EPHEMERAL);
    stopStandalone();
    takeOver(1);

    ZooKeeper young = connect(1);
    create(young, "/young", CreateMode.EPHEMERAL);
    create(young, "/größe", CreateMode.CONTAINER);
    create(young, "/größe/a", CreateMode.PERSISTENT_SEQUENTIAL);
    create(young, "/größe/a", CreateMode.PERSISTENT_SEQUENTIAL);
    young.delete("/größe/a0000000000", 0);
    young.setData("/größe", null, 0);
    client("create", "/ttl", "--ttl", "1h");
    client("create", "/expiring", "--expire-after", "1h");
    client("create", "/private", "--acl", "world:anyone:ra,user:ann:w");
    client("create", "/service/.quorate-missing/a", "--parents");
    client("create", "-p", "/zookeeper/quota/private/zookeeper_stats", "count=0,bytes=0");
    client("create", "/zookeeper/quota/private/zookeeper_limits", "count=5,bytes=-1");
    client("config", "set", "/config/limit", "1");
    client("config", "policy", "/config", "--stages", "1");
    Map<String, String> before = tree(young);
    long token = create(young, "/last", CreateMode.PERSISTENT);

    assertThat(handBack(ExitCodes.FAILED, 1, "--dry-run").err()).contains("extendedTypesEnabled");
    Files.writeString(zooCfg(1), "extendedTypesEnabled=true\n", StandardOpenOption.APPEND);
    assertThat(handBack(ExitCodes.OK, 1, "--dry-run").out())
        .contains("1 sessions were opened at Quorate", "history of releases")
        .containsPattern("1 znodes with a time to live .*: /ttl\n")
        .containsPattern("1 znodes lose their expiry.*: /expiring\n")
        .containsPattern("1 znodes have ACL entries .*: /private\n")
        .containsPattern("1 hidden folders .*: /service/.quorate-missing\n")
        .containsPattern("1 quotas .*: /private\n")
        .containsPattern("1 protections.*: /config\n");
    assertThat(handBack(ExitCodes.UNAVAILABLE, 1).err()).contains("in use");
    stopQuorate(1);
    handBack(ExitCodes.OK, 1);
    startStandalone();

    sync(old);
    Await.until("the young session expires", () -> !young.getState().isAlive());
    Map<String, String> after = tree(old);
    assertThat(after).containsKey("/last").doesNotContainKey("/service/.quorate-missing");
    Stream.of(before, after).forEach(it -> it.keySet().removeAll(List.of("/last", "/service")));
    assertThat(after).containsKeys("/old", "/young").isEqualTo(before);
    assertThat(old.getChildren("/zookeeper", false)).containsOnly("quota", "config");
    Stat next = new Stat();
    assertThat(old.create("/größe/a", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL, next))
        .isEqualTo("/größe/a0000000002");
    assertThat(next.getCzxid()).isGreaterThan(token);
    DataTree loaded = load(1);
    assertThat(loaded.getTtls()).containsExactly("/ttl");
    assertThat(loaded.getContainers()).contains("/größe");
  }

  @Test
  void interruptedRun_letsNoServerStart_andCanBeRepeated() throws Exception {
    configure(1, 1);
    Path logs = directory.resolve("log/version-2");
    Files.writeString(
        zooCfg(1), "dataLogDir=" + directory.resolve("log") + "\n", StandardOpenOption.APPEND);
    assertThat(handBack(ExitCodes.FAILED, 1).err()).contains("found none");
    startQuorate(1);
    client("create", "/created");
    stopQuorate(1);
    Path snapshots = data(1).resolve("version-2");

    // A directory in the place of a file interrupts the command when it writes that file.
    for (Path step :
        List.of(snapshots.resolve("currentEpoch"), snapshots.resolve("acceptedEpoch"))) {
      Files.createDirectories(step);
      handBack(ExitCodes.UNAVAILABLE, 1);
      Files.delete(step);
      assertThatIOException().isThrownBy(() -> load(data(1), directory.resolve("log")));
      assertRetired();
    }
    Map<String, String> image =
        Map.of(
            "ZOO_CONF_DIR",
            directory.toString(),
            "ZOO_DATA_DIR",
            data(1).toString(),
            "ZOO_DATA_LOG_DIR",
            directory.resolve("log").toString());
    assertThat(CommandRun.in(new Environment(image, ""), "hand-back", "--container").out())
        .contains("ZooKeeper can now start");
    assertRetired();
    DataTree loaded = load(data(1), directory.resolve("log"));
    assertThat(loaded.getNode("/created")).isNotNull();
    assertThatIOException()
        .as("a ZooKeeper that has loaded an older snapshot meanwhile")
        .isThrownBy(() -> new FileTxnLog(logs.toFile()).read(loaded.lastProcessedZxid).close());

    Path retired = data(1).resolve("quorate/retired");
    Path lowered = logs.resolve("log." + Long.toHexString(loaded.lastProcessedZxid - 1));
    assertThat(retired).content(UTF_8).contains("Rename " + lowered + " to " + FENCE);
    Files.delete(retired);
    assertThat(handBack(ExitCodes.FAILED, 1).err()).contains("may be newer");
    Files.move(lowered, logs.resolve(FENCE));
    startQuorate(1);
    client("get", "/created");
    stopQuorate(1);

    try (Stream<Path> files = Files.walk(data(1).resolve("quorate"))) {
      Path segment =
          files.filter(it -> it.toString().endsWith(".seg")).sorted().findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(segment);
      bytes[new String(bytes, ISO_8859_1).indexOf("/created")] ^= 1;
      Files.write(segment, bytes);
    }
    assertThat(handBack(ExitCodes.FAILED, 1).err()).contains("is damaged");
    assertThat(retired).doesNotExist();
  }

  private void assertRetired() {
    Map<String, String> settings =
        Map.of(
            "QUORATE_DATA_DIR",
            data(1).resolve("quorate").toString(),
            "QUORATE_SERVER_ID",
            "1",
            "QUORATE_ENSEMBLE_SERVERS",
            "1@127.0.0.1:" + ports.get(0),
            "QUORATE_PEER_PORT",
            "" + ports.get(0),
            "QUORATE_CLIENT_PORT",
            "" + clientPort(1));
    assertThat(CommandRun.in(new Environment(settings, ""), "server").err())
        .contains("was handed back to ZooKeeper");
    assertThat(CommandRun.of("", "server", "--zoo-cfg", zooCfg(1).toString()).exitCode())
        .isEqualTo(ExitCodes.UNAVAILABLE);
  }

  private Path data(int id) {
    return directory.resolve("zk" + id);
  }

  private Path zooCfg(int id) {
    return directory.resolve("zoo" + id + ".cfg");
  }

  private int clientPort(int id) {
    return ports.get(id + 5);
  }

  private void configure(int id, int servers) throws IOException {
    ApachePeer.writeZooCfg(zooCfg(id), data(id), id, servers, ports, "admin.enableServer=false");
  }

  private void takeOver(int servers) {
    IntStream.rangeClosed(1, servers).forEach(this::startQuorate);
  }

  private void startQuorate(int id) {
    quorate.put(id, CommandRun.begin("", "server", "--zoo-cfg", zooCfg(id).toString()));
  }

  private void stopQuorate(int id) throws InterruptedException {
    assertThat(Objects.requireNonNull(quorate.remove(id)).stop().exitCode()).isZero();
  }

  private void startStandalone() throws IOException, InterruptedException {
    System.setProperty("zookeeper.enforceQuota", "true"); // read once in a JVM, for all tests
    ZooKeeperServer server = new ZooKeeperServer(data(1).toFile(), data(1).toFile(), 6_000);
    NIOServerCnxnFactory port = new NIOServerCnxnFactory();
    port.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort(1)), 100);
    // ZooKeeper's main class makes this property from the line in zoo.cfg.
    System.setProperty(
        "zookeeper.extendedTypesEnabled",
        String.valueOf(Files.readString(zooCfg(1)).contains("extendedTypesEnabled=true")));
    port.startup(server);
    standalone.add(port::shutdown);
    standalone.add(server.getTxnLogFactory()::close);
  }

  private void stopStandalone() throws Exception {
    while (!standalone.isEmpty()) {
      standalone.pop().close();
    }
  }

  private CommandRun handBack(int exitCode, int id, String... options) {
    Stream<String> command = Stream.of("hand-back", "--zoo-cfg", zooCfg(id).toString());
    CommandRun run =
        CommandRun.of("", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run;
  }

  private void client(String... args) {
    CommandRun run = CommandRun.of("127.0.0.1:" + clientPort(1), args);
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private DataTree load(int id) throws IOException {
    return load(data(id), data(id));
  }

  /** Reads the files as ZooKeeper does when it starts. */
  private static DataTree load(Path data, Path log) throws IOException {
    DataTree tree = new DataTree();
    FileTxnSnapLog files = new FileTxnSnapLog(log.toFile(), data.toFile());
    try {
      files.restore(tree, new ConcurrentHashMap<>(), (header, record, digest) -> {});
    } finally {
      files.close();
    }
    return tree;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(it -> !it.endsWith("lock")).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private ZooKeeper connect(Integer... ids) throws IOException {
    String servers =
        Stream.of(ids).map(id -> "127.0.0.1:" + clientPort(id)).collect(Collectors.joining(","));
    ZooKeeper zk = new ZooKeeper(servers, 120_000, event -> {});
    clients.push(zk);
    sync(zk);
    return zk;
  }

  /** Returns the zxid of the creation, which is a fencing token. */
  private static long create(ZooKeeper zk, String path, CreateMode mode) throws Exception {
    Stat stat = new Stat();
    zk.create(path, path.getBytes(UTF_8), OPEN_ACL_UNSAFE, mode, stat);
    return stat.getCzxid();
  }

  /** Returns the data, stat and ACL of each znode of the applications. */
  private static Map<String, String> tree(ZooKeeper zk) throws Exception {
    Map<String, String> found = new TreeMap<>();
    Deque<String> open = new ArrayDeque<>();
    zk.getChildren("/", false).forEach(name -> open.add("/" + name));
    open.remove("/zookeeper");
    while (!open.isEmpty()) {
      String path = open.pop();
      Stat stat = new Stat();
      byte[] data = zk.getData(path, false, stat);
      found.put(path, Arrays.toString(data) + stat + zk.getACL(path, null));
      zk.getChildren(path, false).forEach(name -> open.add(path + "/" + name));
    }
    return found;
  }
}
