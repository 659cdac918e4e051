package io.quorate.server.process;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures how much open consoles slow the writes. Three servers have a million znodes and 10,000
 * sessions. Each pair of runs writes once with a browser at each server, and once without. Needs
 * Linux and Chromium.
 *
 * <p>Argument of {@link #main}: the number of pairs.
 */
public final class ConsoleCost {
  private static final int DIRECTORIES = 1_000;
  private static final int CHILDREN = 1_000;
  private static final int PER_MULTI = 50;
  private static final int SESSIONS = 10_000;
  private static final int IN_FLIGHT = 200;
  private static final byte[] DATA = new byte[100];

  /** The sessions ping every 10 s, and their list is loaded as often. */
  private static final Duration RUN = Duration.ofSeconds(10);

  /** The address of each view, and a text that it shows when it is complete. */
  private static final List<List<String>> VIEWS =
      List.of(
          List.of("", "servers"),
          List.of("clients", "most requests"),
          List.of("locks", "Held now"),
          List.of("tree?path=/tree", "Children\\s+1,000"),
          List.of("changes", "Older changes"));

  private final ServerProcesses servers;
  private final QuorateClient client;

  /**
   * @param perSecond writes per second
   * @param perCpuSecond writes per second of the three servers' processor time
   * @param consoleShare of that time, used by the threads of the console and the admin port
   */
  private record Rate(double perSecond, double perCpuSecond, double consoleShare) {}

  private ConsoleCost(ServerProcesses servers, QuorateClient client) {
    this.servers = servers;
    this.client = client;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    int pairs = args.length > 0 ? Integer.parseInt(args[0]) : 15;
    Path directory = Files.createTempDirectory("quorate-console-cost");
    System.out.println("data in " + directory);
    try (ServerProcesses servers =
            new ServerProcesses(directory, List.of("-Xms1g", "-Xmx1g"), "", new Distribution());
        RawSessions sessions = new RawSessions();
        Browser first = new Browser();
        Browser second = new Browser();
        Browser third = new Browser()) {
      servers.awaitAllServing();
      try (QuorateClient client =
          QuorateClient.connect(
              ServerProcesses.LOOPBACK + ":" + servers.clientPort(servers.leader()))) {
        ConsoleCost cost = new ConsoleCost(servers, client);
        cost.fill();
        sessions.open(SESSIONS, IntStream.of(1, 2, 3).map(servers::clientPort).toArray());
        cost.compare(pairs, List.of(first, second, third));
      }
    }
  }

  private void fill() throws InterruptedException {
    Pipeline pipeline = new Pipeline(20);
    client.create("/tree", DATA);
    for (int directory = 0; directory < DIRECTORIES; directory++) {
      String parent = "/tree/" + directory;
      client.create(parent, DATA);
      for (int from = 0; from < CHILDREN; from += PER_MULTI) {
        pipeline.enter();
        pipeline.track(
            client.multiAsync(
                IntStream.range(from, from + PER_MULTI)
                    .mapToObj(child -> Op.create(parent + "/" + child, DATA))
                    .toList()));
      }
    }
    pipeline.drain();
  }

  private void compare(int pairs, List<Browser> browsers) throws IOException, InterruptedException {
    // The JVMs compile the code of the writes and of all views.
    for (int round = 0; round < VIEWS.size(); round++) {
      var unused = runWith(browsers, round);
    }
    List<Double> rates = new ArrayList<>();
    List<Double> cpuRates = new ArrayList<>();
    List<Double> shares = new ArrayList<>();
    for (int pair = 0; pair < pairs; pair++) {
      Rate before = pair % 2 == 0 ? runWithout(browsers) : null;
      Rate open = runWith(browsers, pair);
      Rate closed = before != null ? before : runWithout(browsers);
      rates.add(open.perSecond() / closed.perSecond());
      shares.add(open.consoleShare());
      cpuRates.add(open.perCpuSecond() / closed.perCpuSecond());
      System.out.printf(
          Locale.ROOT,
          "pair %2d: %,7.0f writes/s without browsers, %,7.0f with them%n",
          pair + 1,
          closed.perSecond(),
          open.perSecond());
    }
    print("writes per second, with / without", rates);
    print("writes per second of the servers' CPU, with / without", cpuRates);
    print("share of the console in the servers' CPU", shares);
  }

  private static void print(String name, List<Double> ratios) {
    List<Double> sorted = ratios.stream().sorted().toList();
    int count = sorted.size();
    System.out.printf(
        Locale.ROOT,
        "%s: median %.3f, quartiles %.3f and %.3f%n",
        name,
        sorted.get(count / 2),
        sorted.get(count / 4),
        sorted.get(3 * count / 4));
  }

  private Rate runWith(List<Browser> browsers, int round) throws IOException, InterruptedException {
    for (int i = 0; i < browsers.size(); i++) {
      List<String> view = VIEWS.get((round + i) % VIEWS.size());
      browsers
          .get(i)
          .open(
              "http://%s:%d/#/%s"
                  .formatted(ServerProcesses.LOOPBACK, servers.adminPort(i + 1), view.get(0)));
      browsers.get(i).awaitText(view.get(1));
    }
    return run();
  }

  private Rate runWithout(List<Browser> browsers) throws IOException, InterruptedException {
    browsers.forEach(browser -> browser.open("about:blank"));
    return run();
  }

  private Rate run() throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(1);
    Pipeline pipeline = new Pipeline(IN_FLIGHT);
    long cpuMillis = cpuMillis();
    long consoleNanos = consoleNanos();
    long startNanos = System.nanoTime();
    long writes = 0;
    for (; System.nanoTime() - startNanos < RUN.toNanos(); writes++) {
      pipeline.enter();
      pipeline.track(
          client.setAsync(
              "/tree/" + random.nextInt(DIRECTORIES) + "/" + random.nextInt(CHILDREN), DATA));
    }
    pipeline.drain();
    long usedMillis = cpuMillis() - cpuMillis;
    return new Rate(
        writes * 1e9 / (System.nanoTime() - startNanos),
        writes * 1e3 / usedMillis,
        (consoleNanos() - consoleNanos) / 1e6 / usedMillis);
  }

  private long consoleNanos() throws IOException {
    long nanos = 0;
    for (int id : servers.members()) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + servers.pid(id) + "/task"))) {
        for (Path thread : threads.toList()) {
          try {
            // Linux shortens the names of threads to 15 characters.
            if (Files.readString(thread.resolve("comm"))
                .strip()
                .matches("quorate-.-(conso|admin)")) {
              nanos +=
                  Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
            }
          } catch (NoSuchFileException e) {
            // The JVM has ended a thread of its compiler.
          }
        }
      }
    }
    return nanos;
  }

  private long cpuMillis() {
    return IntStream.of(1, 2, 3)
        .mapToLong(id -> ScrapedMeters.processorMillis(servers.pid(id)))
        .sum();
  }
}
