package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.statemachine.StateVersions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Runs several servers on one thread. Time advances only in {@link #run}. Between two ticks, the
 * servers do all possible work in the order of their ids. Messages travel as bytes.
 */
final class TestEnsemble {
  private static final long TICK_NANOS = 10_000_000L;
  private static final long WALL_START_MILLIS = 1_700_000_000_000L;
  private static final int ROUNDS_MAX = 100_000;

  /** No limits on memory or disk, small sweep batches, and containers that expire quickly. */
  private static final ServerConfig DEFAULTS =
      ServerConfig.of(
          "limits.memory.budget",
          Long.MAX_VALUE,
          "session.timeout.min",
          "2s",
          "snapshot.every.commands",
          1_000_000,
          "snapshot.every.bytes",
          1L << 40,
          "storage.disk.reserve",
          0,
          "sweep.containers.interval",
          "2s",
          "sweep.containers.unused",
          "6s",
          "sweep.batch.max",
          10,
          "zookeeper.read.only",
          "on");

  private record Mail(int from, byte[] body) {}

  final MemoryStorage.Shelf shelf = new MemoryStorage.Shelf();
  final Membership membership;

  /** The configuration for servers that start from now on. */
  ServerConfig config;

  /** The first bytes of all messages between the servers so far. */
  final Set<Byte> messageTypes = new HashSet<>();

  private final TreeMap<Integer, TestServer> servers = new TreeMap<>();
  private final TreeSet<String> cuts = new TreeSet<>();
  private final TreeSet<String> links = new TreeSet<>();
  private final TreeMap<Integer, ArrayDeque<Mail>> mail = new TreeMap<>();
  private long nanos = 1_000_000_000L;
  private final TreeMap<Integer, Long> wallOffsetsMillis = new TreeMap<>();
  private long lastConnection;
  private int longestMessage;
  private final TreeSet<Integer> frozen = new TreeSet<>();

  /**
   * @param settings as for {@link ServerConfig#with}
   */
  TestEnsemble(int size, Object... settings) {
    this(Collections.nCopies(size, StateVersions.OF_THIS_BUILD), settings);
  }

  /** Starts one server of each build. */
  TestEnsemble(List<StateVersions> builds, Object... settings) {
    int size = builds.size();
    config = DEFAULTS.with(settings);
    List<EnsembleMember> members = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      members.add(new EnsembleMember(id, true, 0, "server" + id, 2888));
    }
    membership = new Membership(0, members);
    for (int id = 1; id <= size; id++) {
      servers.put(id, new TestServer(this, id));
      mail.put(id, new ArrayDeque<>());
    }
    for (TestServer server : servers.values()) {
      server.versions = builds.get(server.id - 1);
      server.start();
    }
    connectAll();
  }

  /** Creates an ensemble and runs it until it has a leader. */
  static TestEnsemble serving(int size) {
    TestEnsemble ensemble = new TestEnsemble(size);
    ensemble.awaitServing();
    return ensemble;
  }

  NodeClock clock(int id) {
    return new NodeClock() {
      @Override
      public long monotonicNanos() {
        return nanos;
      }

      @Override
      public long wallMillis() {
        return WALL_START_MILLIS + wallOffsetsMillis.getOrDefault(id, 0L) + nanos / 1_000_000;
      }
    };
  }

  TestServer server(int id) {
    return servers.get(id);
  }

  /** Runs until every running server serves. */
  void awaitServing() {
    await(
        "every running server serves",
        () -> servers.values().stream().filter(TestServer::isUp).allMatch(TestServer::serves));
  }

  TestServer leader() {
    List<TestServer> leaders =
        servers.values().stream().filter(TestServer::isUp).filter(TestServer::leads).toList();
    assertThat(leaders).as("servers that lead").hasSize(1);
    return leaders.get(0);
  }

  /** Some server that does not lead. */
  TestServer follower() {
    return servers.values().stream()
        .filter(TestServer::isUp)
        .filter(server -> !server.leads())
        .findFirst()
        .orElseThrow();
  }

  long nextConnection() {
    return ++lastConnection;
  }

  // --- time --------------------------------------------------------------------------------------

  /** Runs the ensemble for the given time. */
  void run(long millis) {
    long end = nanos + millis * 1_000_000;
    settle();
    while (nanos < end) {
      nanos += TICK_NANOS;
      for (TestServer server : servers.values()) {
        if (!frozen.contains(server.id)) {
          server.tick();
        }
      }
      settle();
    }
  }

  /** Advances time while all servers are paused, as if the machine were suspended. */
  void pause(long millis) {
    nanos += millis * 1_000_000;
  }

  /** Moves the wall clocks of all servers forward or back. */
  void setWallClocks(long byMillis) {
    servers.keySet().forEach(id -> setWallClock(id, byMillis));
  }

  void setWallClock(int id, long byMillis) {
    wallOffsetsMillis.merge(id, byMillis, Long::sum);
  }

  /** Runs until the condition holds. Fails after one simulated minute. */
  void await(String what, BooleanSupplier condition) {
    for (int tick = 0; tick < 6_000 && !condition.getAsBoolean(); tick++) {
      run(10);
    }
    assertThat(condition.getAsBoolean()).as("%s within a minute; %s", what, this).isTrue();
  }

  /** Does all work that is possible without advancing time. */
  void settle() {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      boolean busy = false;
      for (TestServer server : servers.values()) {
        if (frozen.contains(server.id)) {
          continue;
        }
        ArrayDeque<Mail> box = mail.get(server.id);
        while (server.isUp() && !box.isEmpty()) {
          Mail next = box.remove();
          server.receive(next.from(), next.body());
          busy = true;
        }
        busy |= server.turn();
      }
      boolean delivered =
          servers.values().stream()
              .allMatch(
                  server ->
                      !server.isUp()
                          || frozen.contains(server.id)
                          || mail.get(server.id).isEmpty());
      if (!busy && delivered) {
        return;
      }
    }
    throw new AssertionError("the servers do not come to rest: " + this);
  }

  // --- network -----------------------------------------------------------------------------------

  private static String link(int a, int b) {
    return Math.min(a, b) + "-" + Math.max(a, b);
  }

  void send(int from, int to, byte[] body) {
    if (links.contains(link(from, to))) {
      messageTypes.add(body[0]);
      longestMessage = Math.max(longestMessage, body.length);
      mail.get(to).add(new Mail(from, body));
    }
  }

  void reset(int a, int b) {
    disconnect(a, b);
    connectAll();
  }

  /** Cuts both directions of a link until {@link #heal}. */
  void cut(int a, int b) {
    cuts.add(link(a, b));
    disconnect(a, b);
  }

  /** Pauses the process. Its links stay up. */
  void freeze(int id) {
    frozen.add(id);
  }

  /** Bytes of the longest message between servers. */
  int longestMessage() {
    return longestMessage;
  }

  /** Cuts every link of a server. */
  void isolate(int id) {
    for (int other : servers.keySet()) {
      if (other != id) {
        cut(id, other);
      }
    }
  }

  void heal() {
    cuts.clear();
    connectAll();
  }

  void disconnect(int a, int b) {
    if (links.remove(link(a, b))) {
      mail.get(a).removeIf(next -> next.from() == b);
      mail.get(b).removeIf(next -> next.from() == a);
      server(a).linkDown(b);
      server(b).linkDown(a);
    }
  }

  void disconnectAll(int id) {
    for (int other : servers.keySet()) {
      if (other != id) {
        disconnect(id, other);
      }
    }
    mail.get(id).clear();
  }

  void connectAll() {
    for (int a : servers.keySet()) {
      for (int b : servers.keySet()) {
        String link = link(a, b);
        if (a < b
            && server(a).isUp()
            && server(b).isUp()
            && !cuts.contains(link)
            && links.add(link)) {
          server(a).linkUp(b);
          server(b).linkUp(a);
        }
      }
    }
  }

  @Override
  public String toString() {
    return servers.values().toString();
  }
}
