package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.zookeeper.ApachePeer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: Curator's clients keep their sessions, locks and writes when Quorate replaces three
 * ZooKeeper processes. It prints the longest gap between two writes. It needs an idle machine.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TakeoverTest {
  private static final int ZNODES = Integer.getInteger("quorate.znodes", 20_000);
  private static final int SESSION_MILLIS = Integer.getInteger("quorate.sessionMillis", 6_000);
  private static final int BATCH = 1_000;
  private static final String SUPER = "super:c2VjcmV0c2VjcmV0c2VjcmV0c2U=";

  /** Nine processes share the machine, so none of them runs the optimizing compiler. */
  private static final List<String> JVM =
      List.of(
          "-Xmx%dm".formatted(200 + ZNODES / 1_000), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  @TempDir private Path directory;

  private final List<Integer> ports = FreePorts.find(9);
  private final Map<String, Process> processes = new TreeMap<>();
  private final List<CuratorFramework> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> writers = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final List<ConnectionState> states = new CopyOnWriteArrayList<>();
  private final AtomicInteger holders = new AtomicInteger();
  private final AtomicLong lastWriteNanos = new AtomicLong();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private volatile boolean stopped;

  @AfterEach
  void stopAll() {
    threads.shutdownNow();
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    clients.forEach(CuratorFramework::close);
  }

  @Test
  void shortSessions_survive() throws Exception {
    startAll(SESSION_MILLIS, ZNODES);

    stopZooKeeper("123");

    assertComplete();
  }

  @ParameterizedTest
  @CsvSource({
    "123, 1, can no longer start",
    "132, 2, can no longer start",
    "213, 1, has the newest transaction",
    "231, 3, can no longer start",
    "312, 1, newest transaction.*plain text",
    "321, 2, can no longer start"
  })
  void serverThatIsKilledHalfWay_continues(String order, int killed, String after)
      throws Exception {
    startAll(40_000, 2 * BATCH);
    processes.remove("zookeeper" + order.charAt(0)).destroyForcibly().waitFor();
    awaitWrites();

    stopZooKeeper(order.substring(1));
    awaitOutput(killed, after);
    processes.remove("quorate" + killed).destroyForcibly().waitFor();
    startQuorate(killed);

    assertComplete();
  }

  @Test
  void options_comeFromTheRunningZooKeeper_andOutliveIt() throws Exception {
    String digest = "zookeeper.DigestAuthenticationProvider.superDigest";
    Files.writeString(directory.resolve("java.env"), "HEAP=1g # once -Dzookeeper.skipACL=yes\n");
    startZooKeeper(1, "-D" + digest + "=" + SUPER);
    ServerProcesses.await("ZooKeeper to listen", () -> !refusalOf(1).contains("only this script"));
    assertThat(outputOf(1))
        .contains(digest, "ZooKeeper's process")
        .doesNotContain("skipACL", "c2VjcmV0");

    List<String> options = new ArrayList<>(JVM);
    options.add("-D" + digest + "=" + SUPER);
    start("quorate1", ServerProcess.program(options), "server", "--zoo-cfg", zooCfg(1).toString());
    awaitOutput(1, "no link with standby 2");
    processes.remove("quorate1").destroyForcibly().waitFor();
    processes.remove("zookeeper1").destroyForcibly().waitFor();

    assertThat(refusalOf(1)).contains(digest);
  }

  /** Starts a server that must refuse its configuration, and returns its output. */
  private String refusalOf(int id) {
    try {
      startQuorate(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int exitCode =
        processes.get("quorate" + id).onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue();
    assertThat(exitCode).as(outputOf(id)).isEqualTo(78);
    return outputOf(id);
  }

  private void startZooKeeper(int id, String... options) throws IOException {
    List<String> command = new ArrayList<>(ServerProcess.program(JVM));
    command.addAll(1, List.of(options));
    command.set(command.size() - 1, "org.apache.zookeeper.server.quorum.QuorumPeerMain");
    start("zookeeper" + id, command, writeZooCfg(id).toString());
  }

  private void startAll(int sessionMillis, int znodes) throws Exception {
    for (int id = 1; id <= 3; id++) {
      startZooKeeper(id);
    }
    CuratorFramework loader = connect(40_000);
    loader.create().forPath("/writes");
    for (int batch = 0; batch < znodes / BATCH; batch++) {
      List<Op> ops = new ArrayList<>();
      for (int i = 0; i < BATCH; i++) {
        String path = "/data-" + batch + (i == 0 ? "" : "/" + i);
        ops.add(Op.create(path, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
      }
      loader.getZookeeperClient().getZooKeeper().multi(ops);
    }
    for (int id = 1; id <= 3; id++) {
      startQuorate(id);
    }
    for (int id = 1; id <= 3; id++) {
      awaitOutput(id, "is ready to take over");
    }
    for (int i = 0; i < 3; i++) {
      CuratorFramework client = connect(sessionMillis);
      client.getConnectionStateListenable().addListener((any, state) -> states.add(state));
      new InterProcessMutex(client, "/held/" + i).acquire();
      writers.add(threads.submit(() -> write(client)));
    }
    awaitWrites();
    longestGapNanos.set(0);
  }

  private int write(CuratorFramework client) throws Exception {
    InterProcessMutex lock = new InterProcessMutex(client, "/shared");
    int writes = 0;
    for (; !stopped; writes++) {
      lock.acquire();
      assertThat(holders.incrementAndGet()).as("holders").isEqualTo(1);
      acknowledged.add(
          client.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/writes/"));
      long now = System.nanoTime();
      longestGapNanos.accumulateAndGet(now - lastWriteNanos.getAndSet(now), Math::max);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      holders.decrementAndGet();
      lock.release();
    }
    return writes;
  }

  private void awaitWrites() {
    int wanted = acknowledged.size() + 30;
    ServerProcesses.await("further writes", () -> acknowledged.size() >= wanted);
  }

  private void stopZooKeeper(String order) {
    order.chars().forEach(id -> processes.get("zookeeper" + (char) id).destroy());
  }

  private void assertComplete() throws Exception {
    for (int id = 1; id <= 3; id++) {
      awaitOutput(id, "server " + id + " of 3");
    }
    awaitWrites();
    stopped = true;
    System.out.printf(
        "[takeover] longest gap %d ms, %d writes%n",
        TimeUnit.NANOSECONDS.toMillis(longestGapNanos.get()), acknowledged.size());
    assertThat(states).doesNotContain(ConnectionState.LOST);
    for (Future<?> writer : writers) {
      writer.get();
    }
    CuratorFramework reader = connect(40_000);
    assertThat(reader.getChildren().forPath("/writes").stream().map(name -> "/writes/" + name))
        .containsAll(acknowledged);
    for (int i = 0; i < 3; i++) {
      assertThat(new InterProcessMutex(reader, "/held/" + i).acquire(0, TimeUnit.SECONDS))
          .isFalse();
    }
  }

  // --- processes ---------------------------------------------------------------------------------

  private Path zooCfg(int id) {
    return directory.resolve("zoo" + id + ".cfg");
  }

  private Path writeZooCfg(int id) throws IOException {
    // On all addresses, a starting server prints a warning, for which one case waits.
    String more = "clientPortAddress=0.0.0.0\nadmin.enableServer=false\ninitLimit=30\nsyncLimit=15";
    return ApachePeer.writeZooCfg(zooCfg(id), directory.resolve("data" + id), id, 3, ports, more);
  }

  private void startQuorate(int id) throws IOException {
    start("quorate" + id, ServerProcess.program(JVM), "server", "--zoo-cfg", zooCfg(id).toString());
  }

  private void start(String name, List<String> program, String... args) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(program)).redirectErrorStream(true);
    builder.command().addAll(List.of(args));
    processes.put(name, builder.redirectOutput(directory.resolve(name).toFile()).start());
  }

  private void awaitOutput(int id, String regex) {
    ServerProcesses.await(
        "server " + id + " to print " + regex,
        () -> {
          String output = outputOf(id);
          assertThat(processes.get("quorate" + id).isAlive()).as(output).isTrue();
          return output.matches("(?s).*" + regex + ".*");
        });
  }

  private String outputOf(int id) {
    try {
      return Files.readString(directory.resolve("quorate" + id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CuratorFramework connect(int sessionMillis) throws InterruptedException {
    String servers = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d";
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            servers.formatted(ports.get(6), ports.get(7), ports.get(8)),
            sessionMillis,
            sessionMillis,
            new RetryForever(100));
    clients.add(client);
    client.start();
    assertThat(client.blockUntilConnected(30, TimeUnit.SECONDS)).as("connected").isTrue();
    return client;
  }
}
