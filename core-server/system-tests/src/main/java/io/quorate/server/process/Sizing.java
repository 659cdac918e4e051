package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.WatchListener;
import io.quorate.data.internal.ZnodePath;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Measures the figures of docs/operations/sizing.md on three server processes. Run it with {@code
 * samples/bin/dev sizing}. It takes about four minutes, and needs Linux and 10,500 open files.
 *
 * <p>The published figures come from one run, with Java 17 on an idle machine with two cores:
 *
 * <ul>
 *   <li>Rates are per second of processor time of the busiest server, so other work on the machine
 *       affects them little. Fifteen clients sent 100 bytes of data without TLS. The page has the
 *       last of three rounds, and the last two differed by up to 48 %.
 *   <li>The default heap of 512 MiB held 1,366,816 znodes or 367,647 watches before the server
 *       refused a request. The page doubles these counts for 1 GiB. With a heap of 64 MiB, a server
 *       once crashed before it refused a write.
 *   <li>To imitate the CPU limit of a container, the servers run for only a part of every 100 ms.
 *       At 3 % and 1,000 writes per second, the median latency was 246 ms, without a failed write
 *       or an election.
 *   <li>The disk space is calculated from the default settings. A server keeps three snapshots, and
 *       the log since the oldest one. Between two snapshots, the log grows by at most 256 MiB or
 *       the size of the state, whichever is larger.
 * </ul>
 *
 * <p>Argument of {@link #main}: heap of each server in MiB (default 512, as in bin/quorate).
 */
public final class Sizing {
  private static final int CLIENTS = 15;
  private static final int ROUNDS = 3;
  private static final int DATA_BYTES = 100;
  private static final int PER_MULTI = 50;
  private static final int CHILDREN = 1000;
  private static final int THROTTLED_WRITES_PER_SECOND = 1000;
  private static final Duration THROTTLED = Duration.ofSeconds(10);
  private static final Duration PERIOD = Duration.ofMillis(100);

  private final ScrapedMeters meters = new ScrapedMeters();
  private final ServerProcesses servers;
  private final int heapMib;

  private Sizing(ServerProcesses servers, int heapMib) {
    this.servers = servers;
    this.heapMib = heapMib;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    int heapMib = args.length > 0 ? Integer.parseInt(args[0]) : 512;
    Path directory = Files.createTempDirectory("quorate-sizing");
    System.out.println("data in " + directory);
    // The heap is resident from the start, to show how much memory the JVM needs in addition.
    List<String> jvm =
        List.of("-Xms" + heapMib + "m", "-Xmx" + heapMib + "m", "-XX:+AlwaysPreTouch");
    try (ServerProcesses servers = new ServerProcesses(directory, jvm, "", new Distribution())) {
      servers.awaitAllServing();
      Sizing sizing = new Sizing(servers, heapMib);
      sizing.printMemory("empty");
      sizing.requests();
      sizing.printMemory("after the requests");
      sizing.sessions();
      sizing.watches();
      sizing.znodes();
    }
    System.out.println("DONE");
  }

  // --- requests ----------------------------------------------------------------------------------

  private void requests() throws IOException, InterruptedException {
    byte[] data = new byte[DATA_BYTES];
    List<QuorateClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(client(1 + i % ServerProcesses.SERVERS));
      }
      clients.get(0).create("/value", data);
      for (QuorateClient client : clients) {
        client.sync();
      }
      // The early rounds include the work of the JIT compiler.
      for (int round = 1; round <= ROUNDS; round++) {
        print("round %d", round);
        load("reads", clients, 32, 400_000, client -> client.getAsync("/value"));
        load("reads", clients, 1, 40_000, client -> client.getAsync("/value"));
        load("writes", clients, 32, 150_000, client -> client.setAsync("/value", data));
        load("writes", clients, 1, 12_000, client -> client.setAsync("/value", data));
      }
      for (int percent : List.of(100, 30, 10, 3)) {
        throttle(clients, percent);
      }
    } finally {
      clients.forEach(QuorateClient::close);
    }
    servers.awaitAllServing();
  }

  private void load(
      String name,
      List<QuorateClient> clients,
      int inFlight,
      int count,
      Function<QuorateClient, CompletableFuture<?>> request)
      throws InterruptedException {
    AtomicInteger left = new AtomicInteger(count);
    long[] before = cpuMillis();
    Pipeline chains = new Pipeline(clients.size() * inFlight);
    for (QuorateClient client : clients) {
      for (int i = 0; i < inFlight; i++) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        chains.enter();
        chains.track(done);
        repeat(() -> request.apply(client), left, done);
      }
    }
    chains.drain();
    LongSummaryStatistics used = cpuMillisSince(before);
    print(
        "  %s, %d in flight per client: %,d per CPU second of all servers, %,d of the busiest",
        name, inFlight, perSecond(count, used.getSum()), perSecond(count, used.getMax()));
  }

  /** Sends the next request after each answer, until none is left. */
  private static void repeat(
      Supplier<CompletableFuture<?>> request, AtomicInteger left, CompletableFuture<Boolean> done) {
    while (left.getAndDecrement() > 0) {
      CompletableFuture<?> answer = request.get();
      if (!answer.isDone() || answer.isCompletedExceptionally()) {
        var unused =
            answer.whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    repeat(request, left, done);
                  } else {
                    done.completeExceptionally(failure);
                  }
                });
        return;
      }
    }
    done.complete(true);
  }

  /**
   * Writes at a fixed rate while the servers run only for a part of each period, as in a cgroup.
   */
  private void throttle(List<QuorateClient> clients, int percent)
      throws IOException, InterruptedException {
    List<Long> latencies = Collections.synchronizedList(new ArrayList<>());
    Map<String, Integer> failures = Collections.synchronizedMap(new TreeMap<>());
    List<CompletableFuture<?>> writes = new ArrayList<>();
    double elections = sum("quorate_server_elections_won_total");
    long[] before = cpuMillis();
    String pids = servers.pid(1) + " " + servers.pid(2) + " " + servers.pid(3);
    long start = System.nanoTime();
    // One shell sends all signals, because a process for each would take too long to start.
    Process shell = new ProcessBuilder("sh").start();
    try (PrintStream signals = new PrintStream(shell.getOutputStream(), true, UTF_8)) {
      boolean running = true;
      for (long now = 0; now < THROTTLED.toNanos(); now = System.nanoTime() - start) {
        if (running != (now % PERIOD.toNanos() < PERIOD.toNanos() * percent / 100)) {
          running = !running;
          signals.println((running ? "kill -CONT " : "kill -STOP ") + pids);
        }
        while (writes.size() < now * THROTTLED_WRITES_PER_SECOND / 1_000_000_000) {
          long sent = System.nanoTime();
          writes.add(
              clients
                  .get(writes.size() % clients.size())
                  .setAsync("/value", new byte[DATA_BYTES])
                  .handle(
                      (stat, failure) ->
                          failure == null
                              ? latencies.add(System.nanoTime() - sent)
                              : failures.merge(
                                  failure.getClass().getSimpleName(), 1, Integer::sum)));
        }
        LockSupport.parkNanos(200_000);
      }
      signals.println("kill -CONT " + pids);
    }
    long busiestMillis = cpuMillisSince(before).getMax();
    int answered = latencies.size();
    shell.waitFor();
    writes.forEach(CompletableFuture::join);
    latencies.sort(null);
    print(
        "servers run %d %% of the time (%.0f %% of a core): %,d of %,d writes answered meanwhile,"
            + " median %s, 99 %% %s, failures %s, elections %.0f",
        percent,
        100.0 * busiestMillis / THROTTLED.toMillis(),
        answered,
        writes.size(),
        percentile(latencies, 50),
        percentile(latencies, 99),
        failures,
        sum("quorate_server_elections_won_total") - elections);
  }

  private static String percentile(List<Long> sorted, int percent) {
    return sorted.isEmpty()
        ? "none"
        : ScrapedMeters.millis(sorted.get(sorted.size() * percent / 100));
  }

  // --- sessions and watches ----------------------------------------------------------------------

  private void sessions() throws IOException, InterruptedException {
    int count = 10_000; // the default of client.connections.max
    int leader = servers.leader();
    int server = leader == 1 ? 2 : 1;
    try (QuorateClient writer = client(leader);
        RawSessions sessions = new RawSessions()) {
      writer.sync();
      long heap = liveHeap(server);
      long leaderHeap = liveHeap(leader);
      long resident = residentBytes(server);
      sessions.open(count, new int[] {servers.clientPort(server)});
      print(
          "%,d sessions: %,d bytes of heap and %,d outside it each, and %,d of heap on the leader",
          count,
          (liveHeap(server) - heap) / count,
          (residentBytes(server) - resident) / count,
          (liveHeap(leader) - leaderHeap) / count);
      try (QuorateClient late = client(server)) {
        late.withRequestTimeout(Duration.ofSeconds(2)).get("/value");
      } catch (QuorateException e) {
        print("  one more client: %s", e);
      }
      for (int round = 1; round <= ROUNDS; round++) {
        long[] before = cpuMillis();
        int pongs = sessions.pongs();
        ServerProcesses.await("a ping of each session", () -> sessions.pongs() >= pongs + count);
        long used = cpuMillisSince(before).getMax();
        print("  %,d pings per CPU second of the busiest server", perSecond(count, used));
      }
      sessions.watchAll("/value");
      int changes = 0;
      for (int round = 1; round <= ROUNDS; round++) {
        long[] before = cpuMillis();
        for (int i = 0; i < 5; i++) {
          writer.set("/value", null);
          sessions.awaitHeard(++changes);
        }
        long used = cpuMillisSince(before).getMax();
        print("  %,d watch events per CPU second of their server", perSecond(5L * count, used));
      }
    }
    ServerProcesses.await(
        "the sessions to expire",
        () -> Optional.ofNullable(servers.statusOrNull(leader)).orElseThrow().sessions() == 0);
  }

  private void watches() throws IOException, InterruptedException {
    try (QuorateClient client = client(1)) {
      WatchListener listener = event -> {};
      long heap = liveHeap(1);
      long count = fill(n -> client.existsAsync(path("/watched", n), listener));
      print(
          "%,d watches on different paths: %,d bytes of heap each",
          count, (liveHeap(1) - heap) / count);
      printMemory("full of watches");
    }
  }

  // --- znodes ------------------------------------------------------------------------------------

  private void znodes() throws IOException, InterruptedException {
    try (QuorateClient client = client(1)) {
      client.create("/znodes", null);
      long[] before = cpuMillis();
      fill(n -> client.multiAsync(creations(n * PER_MULTI)));
      long used = cpuMillisSince(before).getMax();
      long count = client.subtreeCount("/znodes");
      print(
          "%,d znodes of %d bytes: %,d created per CPU second of the" + " busiest",
          count, DATA_BYTES, perSecond(count, used));
      printMemory("full of znodes");
      try (QuorateClient other = client(1)) {
        other.create("/other", other.get(path("/znodes", 0)).data());
        print("  another client still reads and creates");
      }
    }
  }

  private static List<Op> creations(int first) {
    List<Op> ops = new ArrayList<>();
    for (int n = first; n < first + PER_MULTI; n++) {
      if (n % CHILDREN == 0) {
        ops.add(Op.create(ZnodePath.parent(path("/znodes", n)), null));
      }
      ops.add(Op.create(path("/znodes", n), new byte[DATA_BYTES]));
    }
    return ops;
  }

  /** Returns a path of about 30 characters, whose last name has 16. */
  private static String path(String root, int n) {
    return root + "/" + n / CHILDREN + "/item-" + (10_000_000_000L + n);
  }

  /** Sends requests until the servers refuse one. Prints the error, and returns its position. */
  private static long fill(IntFunction<CompletableFuture<?>> request) throws InterruptedException {
    Pipeline pipeline = new Pipeline(200);
    int n = 0;
    try {
      for (; n < Integer.MAX_VALUE; n++) {
        pipeline.enter();
        pipeline.track(request.apply(n));
      }
    } catch (IllegalStateException e) {
      print("first refusal: %s", Objects.requireNonNullElse(e.getCause(), e));
    }
    return n;
  }

  // --- measuring ---------------------------------------------------------------------------------

  private QuorateClient client(int server) {
    return QuorateClient.builder(ServerProcesses.LOOPBACK + ":" + servers.clientPort(server))
        .build()
        .spi()
        .onIoThread();
  }

  private void printMemory(String when) throws IOException, InterruptedException {
    print(
        "server 1, %s: %d MiB of live heap, %d MiB resident outside the heap, state %.0f MiB",
        when,
        liveHeap(1) >> 20,
        (residentBytes(1) >> 20) - heapMib,
        meters.value(servers.adminPort(1), "quorate_server_state_bytes") / (1 << 20));
  }

  private long liveHeap(int server) throws IOException, InterruptedException {
    return meters.liveHeapBytes(servers.pid(server));
  }

  private long residentBytes(int server) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + servers.pid(server) + "/status")).stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  private double sum(String meter) throws IOException, InterruptedException {
    double sum = 0;
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      sum += meters.value(servers.adminPort(id), meter);
    }
    return sum;
  }

  private long[] cpuMillis() {
    return IntStream.rangeClosed(1, ServerProcesses.SERVERS)
        .mapToLong(id -> ScrapedMeters.processorMillis(servers.pid(id)))
        .toArray();
  }

  private LongSummaryStatistics cpuMillisSince(long[] before) {
    long[] now = cpuMillis();
    return IntStream.range(0, now.length).mapToLong(i -> now[i] - before[i]).summaryStatistics();
  }

  private static long perSecond(long count, long millis) {
    return count * 1000 / Math.max(1, millis);
  }

  private static void print(String format, Object... args) {
    System.out.println(String.format(Locale.ROOT, format, args));
  }
}
