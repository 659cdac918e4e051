package io.quorate.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.samples.benchmark.Results.Result;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Goal: the benchmark runs, and reports what it has measured. */
class BenchmarkTest {

  @Test
  void ratio_isTheMedianOfTheRounds(@TempDir Path directory) throws Exception {
    Results results =
        new Results("two processors", 0, List.of())
            .with(
                new Result(
                    "reads-16x32",
                    Map.of(
                        Side.ZOOKEEPER, perSecond(1000, 2000, 4000),
                        Side.QUORATE, perSecond(9000, 6000, 8000))));
    Path file = directory.resolve("results.json");

    results.write(file);

    assertThat(Tables.of(Results.read(file)))
        .contains("| reads, 16 connections x 32 | 8,000/s | 2,000/s, Quorate 3.0x (2.0 to 9.0) |");
  }

  private static Results acrossTheNetwork() {
    return new Results("two processors", 2_030_000, List.of())
        .with(
            new Result(
                "lock-new",
                Map.of(
                    Side.QUORATE, millis(10, 8, 12),
                    Side.CURATOR, millis(28, 28, 28),
                    Side.ETCD, millis(14, 16, 12),
                    Side.LIMIT, millis(5, 5, 5))))
        .with(new Result("leader-freeze", Map.of(Side.QUORATE, millis(1500, 1400, 4000))));
  }

  @Test
  void target_comparesWithTheFastestRival() {
    assertThat(Tables.of(acrossTheNetwork()))
        .contains("round trip of the network is 2.03 ms")
        .doesNotContain("Targets");
    assertThat(Target.table(acrossTheNetwork()))
        .contains("| 10.0 ms | etcd, 14.0 ms | 5.00 ms | 1.40 (1.00 to 2.00) | 1.50 | NO |")
        .contains("| the leader fails: frozen | 1.5 s |  |  |  | at most 2.0 s | yes |");
  }

  @Test
  void cachedLockWithRareStalls_missesItsTarget() {
    Measured stalling = new Measured(5000, 0, 1_000_000_000, 1000, 1000, 50_000_000, 1, 0);
    Result cached =
        new Result(
            "lock-cached", Map.of(Side.QUORATE, List.of(stalling), Side.CURATOR, millis(10)));

    assertThat(Target.table(acrossTheNetwork().with(cached)))
        .contains("| 0.200 ms | Curator, 10.0 ms |  | 50.00 (50.00 to 50.00) | 100.00 | NO |");
  }

  @Test
  void chart_showsTheWaitOfEachSystem() {
    assertThat(Chart.of(acrossTheNetwork()))
        .containsSubsequence(
            "lock with a new name",
            "10.0 ms",
            "Quorate",
            "28.0 ms",
            "ZooKeeper",
            "14.0 ms",
            "etcd");
  }

  @Test
  @DisabledOnOs(value = OS.MAC, disabledReason = "macOS has no address 127.0.0.2")
  void relay_passesAllBytesInOrderAndThenTheEnd() throws Exception {
    byte[] sent = new byte[300_000];
    new SplittableRandom(1).nextBytes(sent);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(Network.NEAR));
        Closeable relay = new Network(1000).relay(server.getLocalPort())) {
      try (Socket client = new Socket(Network.FAR, server.getLocalPort())) {
        client.getOutputStream().write(sent);
      }
      try (Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().readAllBytes()).isEqualTo(sent);
      }
    }
  }

  @Test
  void probes_nameMethodsThatExist(@TempDir Path directory) {
    assertThatNoException().isThrownBy(() -> MethodProbes.write(Side.QUORATE, directory, 1));
    assertThatNoException().isThrownBy(() -> MethodProbes.write(Side.ZOOKEEPER, directory, 1));
    assertThatNoException().isThrownBy(() -> MethodProbes.writeSyncs(directory));
  }

  @Test
  void timeline_showsTheMedianOfEachStepOfMostWrites() {
    List<Timeline.Event> events = new ArrayList<>();
    for (long syncMicros : List.of(100, 300, 900)) {
      long begin = syncMicros * 1_000_000;
      events.add(new Timeline.Event(begin, "client", "main", MethodProbes.BEGIN));
      events.add(new Timeline.Event(begin + 2_000_000, "client", "main", MethodProbes.END));
      events.add(new Timeline.Event(begin + 50_000, "leader", "log", "syncs"));
      events.add(
          new Timeline.Event(begin + 50_000 + syncMicros * 1000, "leader", "log", "has synced"));
    }
    events.add(new Timeline.Event(100_001_000, "leader", "node", "sends Heartbeat"));

    assertThat(Timeline.table("title", List.of(), events))
        .containsSubsequence(
            MethodProbes.BEGIN,
            " 50 (   +50)",
            "syncs",
            " 350 (  +300)",
            "has synced",
            MethodProbes.END)
        .doesNotContain("Heartbeat");
  }

  @Test
  void servers_haveTheJvmOptionsOfTheStartScript() throws Exception {
    String script =
        Files.readString(Path.of("../../core-server/distribution/src/main/bin/quorate"));
    String forServers =
        script.substring(script.indexOf("server | ensemble | demo)")).split(";;", 2)[0];

    assertThat(Ensemble.FLAGS)
        .filteredOn(flag -> flag.startsWith("-XX:"))
        .isEqualTo(
            Pattern.compile("-XX:[\\w+=-]+")
                .matcher(forServers)
                .results()
                .map(MatchResult::group)
                .toList());
  }

  @Test
  void list_namesEachWorkload() throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    assertThat(BenchmarkMain.run(out, "--list")).isZero();

    for (Workload workload : Workload.ALL) {
      assertThat(printed.toString(StandardCharsets.UTF_8)).contains("  " + workload.id + " ");
    }
  }

  @Test
  void soakOfZeroMinutes_isRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> BenchmarkMain.run(System.out, "--soak", "0"))
        .withMessage("expected a positive number after --soak, found 0");
  }

  private static List<Measured> perSecond(long... rates) {
    return LongStream.of(rates)
        .mapToObj(rate -> new Measured(rate, 0, 1_000_000_000, 1, 1, 1, 1, 0))
        .toList();
  }

  private static List<Measured> millis(long... latencies) {
    return LongStream.of(latencies)
        .map(TimeUnit.MILLISECONDS::toNanos)
        .mapToObj(nanos -> new Measured(1, 0, nanos, nanos, nanos, nanos, 1, 0))
        .toList();
  }

  /** Runs the benchmark with rounds that are too short for meaningful results. */
  private static String run(Path directory, String arguments) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String options = "--rounds 1 --millis 1 --znodes 2000 --dir " + directory;

    int exit =
        BenchmarkMain.run(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            (options + " " + arguments).split(" ", -1));

    String printed = out.toString(StandardCharsets.UTF_8);
    assertThat(exit).as(printed).isZero();
    return printed;
  }

  @Test
  @Tag("long")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void workloadsWithANetwork_runOnAllSides(@TempDir Path directory) throws Exception {
    String workloads =
        "lock-cold lock-follower lock-leader lock-new hand-over notify lock-cached lock-192"
            + " lock-wait";

    assertThat(run(directory, workloads))
        .contains("|  | Quorate | Curator | etcd | limit |")
        .containsSubsequence(
            "**Targets**",
            "at a follower",
            "without warm-up",
            "at the leader",
            "new name",
            "holder",
            "listener",
            "cached",
            "192 threads",
            "Redisson",
            "one thread");
  }

  @Test
  @Tag("long")
  void longWorkloadsWithANetwork_runOnAllSides(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "lock-paced hand-over-cold lock-960 lock-work lock-orders permits"))
        .containsSubsequence(
            "A lock for each order",
            "**Targets**",
            "ten locks per second",
            "free locks only",
            "960 threads",
            "1 ms of work");
  }

  @Test
  @Tag("long")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void workloadsWithALargeTree_runOnAllSides(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "writes-million heap"))
        .containsSubsequence(
            "**Targets**", "ZooKeeper, ", "Quorate with an empty tree, ", " bytes");
  }

  @Test
  @Tag("slow")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void timeline_followsAWriteThroughAllProcesses(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "--timeline write-follower"))
        .containsSubsequence(
            "**Quorate",
            "| follower 1 | node | encodes Forward",
            "| leader | node | has read Forward",
            MethodProbes.END,
            "**ZooKeeper",
            "forwards",
            "proposes",
            MethodProbes.END);
  }

  @Test
  @Tag("long")
  void workloadsOnLoopback_runOnAllSides(@TempDir Path directory) throws Exception {
    run(
        directory,
        "leader-kill writes-16x32 creates-16x1 insert ycsb-d get delete lock-ten lock-shared"
            + " config register tls-16x32 kill-all");
  }

  @Test
  @Tag("long")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void queuesAndSharedRecipes_runOnAllSides(@TempDir Path directory) throws Exception {
    String workloads =
        "counter-1 value-1 ids-1 barrier-100 double-barrier-1 group-100 near-cache-1 downgrade-1"
            + " queue-batches queue-singles queue-idle queue-backlog";
    assertThat(run(directory, workloads))
        .containsSubsequence(
            "downgrade",
            "|  | Quorate | Curator | RabbitMQ | db-scheduler |",
            "idle handler",
            "bytes per item");
  }

  @Test
  void allSidesOfAFleet_storeTheJsonOfQuorate() {
    Instance instance = Instance.at("10.0.0.1", FleetWorkloads.PORT);
    assertThat(FleetWorkloads.json("pay", instance.host()))
        .isEqualTo(ServiceZnodes.data("pay", instance, FleetWorkloads.REGISTRATION));
  }

  @Test
  @Tag("long")
  void fleet_runsOnAllSides(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "fleet-register-500 fleet-load-500"))
        .contains("|  | Quorate | Curator | etcd | lock: median ms |");
  }

  @Test
  @Tag("long")
  void smallSwarm_losesNoSessionOnAnySide(@TempDir Path directory) throws Exception {
    for (String option : List.of("--swarm", "--swarm-tls")) {
      assertThat(run(directory, option + " 30").lines())
          .filteredOn(line -> line.endsWith(" s | 0 |"))
          .hasSize(3);
    }
  }

  @Test
  @Tag("long")
  void ask_getsTheAnswersOfAllReaders(@TempDir Path directory) throws Exception {
    assertThat(run(directory, "ask-250 release-1000"))
        .containsSubsequence(
            "CPU ms per reader", "**Targets**", "ask 250 readers", "at most 2.00 s");
  }
}
