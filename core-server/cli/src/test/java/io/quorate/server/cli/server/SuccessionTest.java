package io.quorate.server.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.ApachePeer;
import io.quorate.server.zookeeper.migration.SourceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the commands in docs/operations/migrate-from-zookeeper.md take over ZooKeeper servers.
 * Method: runs them on the {@code dataDir} of a real ZooKeeper, and checks the result with
 * ZooKeeper's client. All servers share one machine and the default admin port, which only one of
 * them can open.
 */
@Tag("slow")
@ExtendWith(RestoredProperties.class)
class SuccessionTest {
  /** {@code /a} with "kept", and {@code /e}, which is ephemeral; written by ZooKeeper 3.9.4. */
  private static final Path WRITTEN = Path.of("../zookeeper/src/test/resources/zookeeper");

  @TempDir private Path directory;

  private static CommandRun run(Object... args) {
    return CommandRun.of("", Stream.of(args).map(String::valueOf).toArray(String[]::new));
  }

  /** Returns the contents of ZooKeeper's files. */
  private static TreeMap<String, String> files(Path dataDir) throws IOException {
    TreeMap<String, String> found = new TreeMap<>();
    try (Stream<Path> files = Files.list(dataDir.resolve("version-2"))) {
      for (Path file : files.toList()) {
        found.put(file.toString(), Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return found;
  }

  @Test
  void threeServers_takeThePlaceOfZooKeepers() throws Exception {
    List<Integer> ports = FreePorts.find(6);
    List<Path> configurations = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      Path dataDir = directory.resolve("zk" + id);
      SourceServer.copy(WRITTEN, dataDir);
      Files.writeString(dataDir.resolve("myid"), List.of("001", "2", "1000").get(id - 1));
      String[] hosts = {"127.0.0.1", "localhost", "127.0.0.1"};
      hosts[id - 1] = "0.0.0.0"; // as in files for containers
      configurations.add(
          Files.writeString(
              directory.resolve("zoo" + id + ".cfg"),
              """
              tickTime=2000
              initLimit=10
              dataDir=%s
              clientPort=%d
              clientPortAddress=127.0.0.1
              admin.serverAddress=127.0.0.1
              server.1=%s:%d:3888
              server.2=%s:%d:3888
              server.1000=%s:%d:3888
              """
                  .formatted(
                      dataDir,
                      ports.get(id + 2),
                      hosts[0],
                      ports.get(0),
                      hosts[1],
                      ports.get(1),
                      hosts[2],
                      ports.get(2))));
    }
    Path dataDir = directory.resolve("zk1");
    TreeMap<String, String> before = files(dataDir);

    CommandRun refused = run("server", "--zoo-cfg", configurations.get(0));
    assertThat(refused.exitCode()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(refused.err())
        .contains("initLimit is not used")
        .contains(
            "\n  quorate import --zookeeper-data %s --data-dir %s/quorate\nTo begin"
                .formatted(dataDir, dataDir));
    CommandRun imported =
        run("import", "--zookeeper-data", dataDir, "--data-dir", dataDir.resolve("quorate"));
    assertThat(imported.messages()).isEmpty();
    assertThat(imported.err())
        .containsSubsequence("Reading ", "snapshot.", "Reading ", "log.", "Writing ");
    assertThat(imported.out()).contains("kept 1 sessions with 1 ephemeral znodes");
    assertThat(run("check", dataDir.resolve("quorate")).exitCode()).isZero();

    List<CommandRun> servers = new ArrayList<>();
    for (Path configuration : configurations) {
      servers.add(CommandRun.begin("", "server", "--zoo-cfg", configuration.toString()));
    }
    try (ZooKeeper zk = new ZooKeeper("127.0.0.1:" + ports.get(5), 30_000, event -> {})) {
      Await.until("server 3 serves", () -> zk.getState().isConnected());
      assertThat(zk.getData("/a", false, null)).isEqualTo("kept".getBytes(UTF_8));
      assertThat(zk.exists("/e", false).getEphemeralOwner()).isNotZero();
    } finally {
      for (CommandRun server : servers) {
        server.stop();
      }
    }
    assertThat(servers).filteredOn(run -> run.out().contains("admin off")).hasSizeBetween(2, 3);
    assertThat(files(dataDir)).isEqualTo(before);
  }

  @Test
  void clientsOfThreeZooKeeperServers_continueTheirSessions() throws Exception {
    List<Integer> ports = FreePorts.find(9);
    List<Path> configurations = new ArrayList<>();
    List<ApachePeer> old = new ArrayList<>();
    List<ZooKeeper> clients = new ArrayList<>();
    List<CommandRun> servers = new ArrayList<>();
    try {
      for (int id = 1; id <= 3; id++) {
        configurations.add(zooCfg(id, ports));
        old.add(ApachePeer.start(configurations.get(id - 1)));
      }
      // Each server numbers its own sessions, so each gets a client.
      for (int port : ports.subList(6, 9)) {
        ZooKeeper zk = connect(port, 120_000);
        clients.add(zk);
        zk.create(ephemeralOf(zk), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      }
      ZooKeeper first = clients.get(0);
      ZooKeeper last = clients.get(2);
      BlockingQueue<String> events = new LinkedBlockingQueue<>();
      sync(first);
      first.getData(ephemeralOf(last), event -> record(event, events), null);
      // The leader stops last, so this short session cannot expire in ZooKeeper.
      ApachePeer leader = old.stream().filter(ApachePeer::isLeader).findFirst().orElseThrow();
      ZooKeeper crashing = connect(ports.get(6 + old.indexOf(leader)), 4_000);
      crashing.create("/crashed", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      sync(first);

      old.stream().filter(peer -> peer != leader).forEach(ApachePeer::close);
      leader.close();
      old.clear();
      crashing.close(); // no server notices
      Path dataDir = directory.resolve("zk1");
      CommandRun imported =
          run("import", "--zookeeper-data", dataDir, "--data-dir", dataDir.resolve("quorate"));
      assertThat(imported.out())
          .contains("verified the znodes with ZooKeeper's digest")
          .contains("kept 4 sessions with 4 ephemeral znodes");
      for (Path configuration : configurations) {
        servers.add(CommandRun.begin("", "server", "--zoo-cfg", configuration.toString()));
      }

      for (ZooKeeper zk : clients) {
        sync(zk);
        assertThat(zk.setData(ephemeralOf(zk), null, 0).getEphemeralOwner())
            .isEqualTo(zk.getSessionId());
      }
      assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("NodeDataChanged");

      if (first.exists("/crashed", event -> record(event, events)) != null) {
        assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("NodeDeleted");
      }
      last.close();
      sync(first);
      assertThat(first.getChildren("/", false))
          .containsExactlyInAnyOrder(
              "zookeeper", "" + first.getSessionId(), "" + clients.get(1).getSessionId());
    } finally {
      for (ZooKeeper zk : clients) {
        zk.close();
      }
      for (CommandRun server : servers) {
        server.stop();
      }
      old.forEach(ApachePeer::close);
    }
  }

  /** Writes the files of a server. The ports are for links, elections and clients, three each. */
  private Path zooCfg(int id, List<Integer> ports) throws IOException {
    Path dataDir = Files.createDirectories(directory.resolve("zk" + id));
    Files.writeString(dataDir.resolve("myid"), Integer.toString(id));
    StringBuilder text =
        new StringBuilder(
            """
            tickTime=2000
            initLimit=10
            syncLimit=5
            maxSessionTimeout=120000
            dataDir=%s
            clientPort=%d
            clientPortAddress=127.0.0.1
            admin.serverAddress=127.0.0.1
            """
                .formatted(dataDir, ports.get(id + 5)));
    for (int i = 0; i < 3; i++) {
      text.append("server.%d=127.0.0.1:%d:%d%n".formatted(i + 1, ports.get(i), ports.get(i + 3)));
    }
    return Files.writeString(directory.resolve("zoo" + id + ".cfg"), text);
  }

  private static ZooKeeper connect(int port, int timeoutMillis) throws IOException {
    ZooKeeper zk = new ZooKeeper("127.0.0.1:" + port, timeoutMillis, event -> {});
    sync(zk);
    return zk;
  }

  /** Waits until the client is connected, and its server has all earlier writes. */
  private static void sync(ZooKeeper zk) {
    Await.until(
        "a sync",
        () -> {
          CompletableFuture<Integer> result = new CompletableFuture<>();
          zk.sync("/", (code, path, context) -> result.complete(code), null);
          assertThat(result.join()).isNotEqualTo(KeeperException.Code.SESSIONEXPIRED.intValue());
          return result.join() == KeeperException.Code.OK.intValue();
        });
  }

  private static String ephemeralOf(ZooKeeper zk) {
    return "/" + zk.getSessionId();
  }

  private static void record(WatchedEvent event, BlockingQueue<String> events) {
    if (event.getType() != Watcher.Event.EventType.None) {
      events.add(event.getType().name());
    }
  }

  @Test
  void importThatIsRefused_leavesNothing() throws IOException {
    Path source = directory.resolve("source");
    SourceServer.copy(WRITTEN, source);
    Path to = directory.resolve("new");
    CommandRun looked = run("import", "--zookeeper-data", source, "--dry-run");
    assertThat(looked.exitCode()).isZero();
    assertThat(looked.out()).containsPattern("newest transaction 0x[0-9a-f]+\\n$");

    Path occupied = Files.createDirectories(directory.resolve("occupied"));
    Files.writeString(occupied.resolve("superblock"), "mine");
    CommandRun refused = run("import", "--zookeeper-data", source, "--data-dir", occupied);
    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("contains the data of a server: [superblock]");

    try (Stream<Path> files = Files.list(source.resolve("version-2"))) {
      Path log = files.filter(file -> file.toString().contains("log.")).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(log);
      bytes[40] ^= 1;
      Files.write(log, bytes);
      CommandRun damaged = run("import", "--zookeeper-data", source, "--data-dir", to);
      assertThat(damaged.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(damaged.err()).contains(log + " at offset 16: expected a record with checksum");
    }
    assertThat(to).doesNotExist();

    Path noDirectory = Files.writeString(directory.resolve("file"), "");
    assertThat(run("import", "--zookeeper-data", WRITTEN, "--data-dir", noDirectory.resolve("x")))
        .extracting(CommandRun::exitCode)
        .isEqualTo(ExitCodes.UNAVAILABLE);

    assertThat(run("import", "--zookeeper-data", source).exitCode()).isEqualTo(ExitCodes.USAGE);
    assertThat(run("import", "--zookeeper-data", to, "--dry-run").exitCode())
        .isEqualTo(ExitCodes.UNAVAILABLE);
  }
}
