package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Results.Result;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * {@code samples/bin/dev benchmark}: lets all sides work in turn, and compares them round by round.
 */
final class BenchmarkMain {
  private static final Path DOCS = Path.of("docs");
  private static final String TABLES_BEGIN =
      "<!-- written by samples/bin/dev benchmark --publish -->\n";
  private static final String TABLES_END = "<!-- end of the tables -->\n";

  private static final String SOAK = "writes-16x32";
  private static final long SOAK_INTERVAL_MILLIS = 30_000;

  private static final long MILLIS = 2000;
  private static final long SHORT_MILLIS = 1000;
  private static final Set<String> SWITCHES =
      Set.of("--list", "--publish", "--targets", "--short", "--timeline");

  private int rounds = 5;
  private long millis;
  private int znodes = 1_000_000;
  private Path directory = Path.of("samples", "benchmark", "target", "run");
  private int soakMinutes;
  private int swarmSize;
  private List<Side> swarmSides = List.of();
  private boolean list;
  private boolean publish;
  private boolean timeline;
  private boolean shortForm;
  private final List<Workload> workloads = new ArrayList<>();

  private final PrintStream out;
  private final long start = System.nanoTime();
  private final Set<String> failed = new LinkedHashSet<>();
  private Results results = new Results(conditions(), 0, List.of());

  /** The results of this run, together with those of earlier runs. */
  private Results stored = results;

  private BenchmarkMain(PrintStream out) {
    this.out = out;
  }

  public static void main(String... args) throws IOException, InterruptedException {
    try {
      System.exit(run(System.out, args));
    } catch (IllegalArgumentException e) {
      System.err.println("benchmark: " + e.getMessage());
      System.exit(2);
    }
  }

  /** Returns the exit code: 1 if a workload failed. */
  static int run(PrintStream out, String... args) throws IOException, InterruptedException {
    BenchmarkMain benchmark = new BenchmarkMain(out);
    benchmark.parse(args);
    if (benchmark.list) {
      return benchmark.list();
    }
    if (benchmark.publish) {
      return benchmark.publish();
    }
    if (benchmark.timeline) {
      return benchmark.timeline();
    }
    if (benchmark.swarmSize > 0) {
      return benchmark.swarm();
    }
    return benchmark.soakMinutes > 0 ? benchmark.soak() : benchmark.measure();
  }

  private void parse(String... args) {
    for (int i = 0; i < args.length; i++) {
      boolean needsValue = args[i].startsWith("--") && !SWITCHES.contains(args[i]);
      if (needsValue && i + 1 == args.length) {
        throw new IllegalArgumentException("expected a value after " + args[i]);
      }
      switch (args[i]) {
        case "--rounds" -> rounds = positive(args[i], args[++i]);
        case "--millis" -> millis = positive(args[i], args[++i]);
        case "--znodes" -> znodes = positive(args[i], args[++i]);
        case "--dir" -> directory = Path.of(args[++i]);
        case "--soak" -> soakMinutes = positive(args[i], args[++i]);
        case "--swarm", "--swarm-tls" -> {
          swarmSides = args[i].equals("--swarm") ? Swarm.SIDES : Swarm.SIDES_WITH_TLS;
          swarmSize = positive(args[i], args[++i]);
        }
        case "--list" -> list = true;
        case "--publish" -> publish = true;
        case "--targets" -> workloads.addAll(Target.workloads(false));
        case "--short" -> {
          shortForm = true;
          workloads.addAll(Target.workloads(true));
        }
        case "--timeline" -> timeline = true;
        default -> workloads.add(Workload.of(args[i]));
      }
    }
    if (shortForm && !workloads.equals(Target.workloads(true))) {
      throw new IllegalArgumentException("--short chooses its workloads, and takes no others");
    }
    if (millis == 0) {
      millis = shortForm ? SHORT_MILLIS : MILLIS;
    }
  }

  private static int positive(String option, String value) {
    if (!value.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException(
          "expected a positive number after %s, found %s".formatted(option, value));
    }
    return Integer.parseInt(value);
  }

  /** Prints the name and the title of each workload, below the title of its table. */
  private int list() {
    for (Workload.Group group : Workload.Group.values()) {
      out.println(group.title);
      for (Workload workload : Workload.ALL) {
        if (workload.group == group) {
          out.printf("  %-22s %s%n", workload.id, workload.title);
        }
      }
    }
    return 0;
  }

  // ---- measuring

  private int measure() throws IOException, InterruptedException {
    boolean all = workloads.isEmpty();
    if (!all && Files.exists(file())) {
      Results earlier = Results.read(file());
      // Results under other conditions can't be compared with the new ones.
      stored = earlier.conditions().equals(results.conditions()) ? earlier : stored;
    }
    // The workloads with TLS need longer rounds, so they run only on request.
    List<Workload> chosen =
        all
            ? Workload.ALL.stream().filter(each -> each.group != Workload.Group.TLS).toList()
            : workloads;
    Map<String, List<Workload>> byProcesses = new LinkedHashMap<>();
    for (Workload each : chosen) {
      // Each workload of a fleet gets new processes, because another one would add to its warm-up.
      String name = each.group == Workload.Group.FLEET ? each.id : each.group.processes();
      byProcesses.computeIfAbsent(name, any -> new ArrayList<>()).add(each);
    }
    for (Map.Entry<String, List<Workload>> each : byProcesses.entrySet()) {
      measure(each.getKey(), setupOf(each.getValue().get(0).group), each.getValue());
    }
    out.printf(
        "%n%n%s%nAll figures are in %s.%n", Tables.of(results) + Target.table(results), file());
    if (failed.isEmpty()) {
      return 0;
    }
    out.println("These workloads failed: " + String.join(" ", failed));
    return 1;
  }

  private Setup setupOf(Workload.Group group) throws IOException, InterruptedException {
    Setup loopback = new Setup(znodes, Ensemble.FLAGS);
    if (group.hasSickDisks()) {
      Path classes = directory.resolve("disk-classes");
      MethodProbes.writeSyncs(classes);
      return loopback.withProbes(classes);
    }
    if (!group.isDelayed()) {
      return loopback;
    }
    Network network = Network.calibrated();
    long nanos = network.roundTripNanos();
    progress("the round trip between the servers takes %.2f ms", nanos / 1e6);
    results = results.withRoundTrip(nanos);
    stored = stored.withRoundTrip(nanos);
    return loopback.with(network);
  }

  private void measure(String name, Setup setup, List<Workload> chosen)
      throws IOException, InterruptedException {
    try (Processes processes = processes(name, setup)) {
      WarmUp warmUp = new WarmUp(processes, millis, out);
      for (Workload workload : chosen) {
        progress(
            "%s, %d of %d: %s ", name, chosen.indexOf(workload) + 1, chosen.size(), workload.id);
        try {
          Result result = measure(processes, setup, warmUp, workload);
          results = results.with(result);
          stored = stored.with(result);
          stored.write(file());
        } catch (IOException e) {
          fail(workload, e);
        }
      }
    }
  }

  private Path file() {
    return directory.resolve("results.json");
  }

  /** Loads Quorate alone, and prints its latency and its memory for each interval. */
  private int soak() throws IOException, InterruptedException {
    if (!workloads.isEmpty()) {
      throw new IllegalArgumentException("--soak always runs " + SOAK + " and takes no workload");
    }
    List<String> flags = new ArrayList<>(Ensemble.FLAGS);
    flags.add("-Xmx512m"); // the default of the start script
    try (Processes processes = processes("soak", new Setup(znodes, flags))) {
      out.print("warming up ");
      new WarmUp(processes, millis, out).before(Workload.of(SOAK), List.of(Side.QUORATE));
      int intervals = (int) (TimeUnit.MINUTES.toMillis(soakMinutes) / SOAK_INTERVAL_MILLIS);
      for (int interval = 1; interval <= intervals; interval++) {
        Measured measured =
            processes.run(Workload.of(SOAK), Side.QUORATE, interval, SOAK_INTERVAL_MILLIS);
        progress(
            "%,.0f writes/s, median %.1f ms, 99%% %.1f ms, longest %.0f ms, resident MiB %s",
            measured.perSecond(),
            measured.medianNanos() / 1e6,
            measured.slowNanos() / 1e6,
            measured.longestNanos() / 1e6,
            processes.ensemble(Side.QUORATE).residentMebibytes());
      }
    }
    out.println();
    return 0;
  }

  /** Returns 1 if a client of Quorate's servers has lost its session. */
  private int swarm() throws IOException, InterruptedException {
    if (!workloads.isEmpty()) {
      throw new IllegalArgumentException("a swarm takes no workload");
    }
    Map<Side, List<Swarm.Run>> runs = new EnumMap<>(Side.class);
    boolean hasLost = false;
    for (int round = 1; round <= rounds; round++) {
      for (Side side : swarmSides) {
        Path own = directory.resolve("swarm").resolve(side.name());
        Swarm.Run run = Swarm.run(side, swarmSize, own, new Setup(znodes, Ensemble.FLAGS));
        progress("%s: %s", side.title, run);
        runs.computeIfAbsent(side, any -> new ArrayList<>()).add(run);
        hasLost |= run.lost() > 0 && side != Side.ZOOKEEPER && side != Side.ZOOKEEPER_TLS;
      }
    }
    out.printf("%n%n%s%n%s", conditions(), Swarm.table(swarmSize, runs));
    return hasLost ? 1 : 0;
  }

  private int timeline() throws IOException, InterruptedException {
    Network network = Network.calibrated();
    out.print(Tables.of(results.withRoundTrip(network.roundTripNanos())));
    Setup setup = new Setup(znodes, Ensemble.FLAGS).with(network);
    for (Workload workload : workloads.isEmpty() ? Timeline.WORKLOADS : workloads) {
      for (Side side : List.of(Side.QUORATE, Side.ZOOKEEPER)) {
        out.print(Timeline.of(workload, side, directory.resolve("timeline"), setup, millis));
        out.flush();
      }
    }
    return 0;
  }

  private Processes processes(String name, Setup setup) throws IOException {
    return new Processes(directory.resolve(name), setup);
  }

  private static String conditions() {
    String commit = System.getenv().getOrDefault("QUORATE_COMMIT", "");
    return "Measured on %s with commit %s: %d processors, Java %s, servers with %s"
        .formatted(
            LocalDate.now(ZoneOffset.UTC),
            commit.isEmpty() ? "unknown" : commit,
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("java.version"),
            String.join(" ", Ensemble.FLAGS));
  }

  private Result measure(Processes processes, Setup setup, WarmUp warmUp, Workload workload)
      throws IOException, InterruptedException {
    List<Side> sides =
        shortForm && !Target.needsRivals(workload) ? List.of(Side.QUORATE) : workload.sides();
    Map<Side, List<Measured>> measured = new EnumMap<>(Side.class);
    sides.forEach(side -> measured.put(side, new ArrayList<>()));
    Result result = new Result(workload.id, measured);
    boolean cold = workload.group == Workload.Group.COLD;
    warmUp.before(workload, sides);
    for (int round = 1; round <= rounds; round++) {
      for (Side side : sides) {
        measured
            .get(side)
            .add(
                cold
                    ? runCold(setup, workload, side)
                    : processes.run(workload, side, round, millis));
      }
      out.printf(Locale.ROOT, " %.1f", result.ratios(sides.get(0)).get(round - 1));
      out.flush();
    }
    return result;
  }

  private Measured runCold(Setup setup, Workload workload, Side side)
      throws IOException, InterruptedException {
    try (Processes fresh = processes("cold", setup)) {
      return fresh.run(workload, side, 1, millis);
    }
  }

  private void progress(String format, Object... values) {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    out.printf("%n%2d:%02d  ", elapsed.toMinutes(), elapsed.toSecondsPart());
    out.printf(Locale.ROOT, format, values);
    out.flush();
  }

  private void fail(Workload workload, IOException e) {
    out.print(" " + workload.id + " FAILED: " + e.getMessage());
    failed.add(workload.id);
  }

  // ---- documentation

  /** Writes the last results to the documentation. */
  private int publish() throws IOException {
    Results last = Results.read(file());
    Files.writeString(DOCS.resolve("benchmark.svg"), Chart.of(last));
    Path page = DOCS.resolve("figures.md");
    String text = Files.readString(page);
    int begin = text.indexOf(TABLES_BEGIN) + TABLES_BEGIN.length();
    int end = text.indexOf(TABLES_END);
    String tables = Tables.of(last) + Target.table(last);
    Files.writeString(page, text.substring(0, begin) + "\n" + tables + "\n" + text.substring(end));
    return 0;
  }
}
