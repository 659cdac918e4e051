package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.SharedRecipes.Gate;
import io.quorate.samples.benchmark.SharedRecipes.View;
import io.quorate.server.cli.launcher.Directories;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Measures counters, ids, barriers, groups, the near cache and the downgrade beside Curator's on
 * ZooKeeper. The two sides take turns. See {@code docs/figures.md}.
 */
public final class RecipeBenchmark {
  private static final int CLIENTS_MAX = 100;
  private static final List<Integer> CROWDS = List.of(1, CLIENTS_MAX);
  private static final int ROUNDS = 5;
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final int FIRST_WARM_UP_ROUNDS = 30;
  private static final int WARM_UP_ROUNDS = 10;
  private static final int BLOCK_SIZE = 100;
  private static final long POLL_NANOS = 50_000;

  /** One round of a recipe on a new path. */
  private record Trial(SharedRecipes side, int clients, String path, long nanos) {}

  private interface Recipe {
    Measured run(Trial trial) throws Exception;
  }

  private interface PerClient<T> {
    T of(int client) throws Exception;
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger numbers = new AtomicInteger();
  private final Map<String, Recipe> recipes = new LinkedHashMap<>();

  private RecipeBenchmark() {
    recipes.put("atomic-long", it -> each(it, client -> it.side.increment(client, it.path)));
    recipes.put("atomic-value", it -> each(it, client -> it.side.updateValue(client, it.path)));
    recipes.put("ids", it -> each(it, client -> it.side.nextId(client, it.path, BLOCK_SIZE)));
    recipes.put("barrier", this::barrier);
    recipes.put("double-barrier", this::doubleBarrier);
    recipes.put("group", RecipeBenchmark::group);
    recipes.put("near-cache", this::nearCache);
    recipes.put("downgrade", it -> each(it, client -> it.side.downgrade(client, it.path)));
  }

  public static void main(String... args) throws Exception {
    RecipeBenchmark benchmark = new RecipeBenchmark();
    List<String> names = args.length == 0 ? List.copyOf(benchmark.recipes.keySet()) : List.of(args);
    if (!benchmark.recipes.keySet().containsAll(names)) {
      System.err.println(
          "Expected some of " + benchmark.recipes.keySet() + ", but found " + names + ".");
      System.exit(2);
    }
    benchmark.run(Path.of("samples", "benchmark", "target", "recipes"), names, System.out);
    System.exit(0);
  }

  static String successor(String number) {
    return Long.toString(Long.parseLong(number) + 1);
  }

  private void run(Path directory, List<String> names, PrintStream out) throws Exception {
    Directories.delete(directory);
    Setup setup = new Setup(0, Ensemble.FLAGS);
    try (Ensemble quorate = new Ensemble(Side.QUORATE, directory.resolve("quorate"), setup);
        Ensemble zooKeeper = new Ensemble(Side.ZOOKEEPER, directory.resolve("zookeeper"), setup);
        SharedRecipes own =
            new QuorateRecipes(Side.QUORATE.followersFirst(quorate.servers()), CLIENTS_MAX);
        CuratorRecipes rival =
            new CuratorRecipes(Side.ZOOKEEPER.followersFirst(zooKeeper.servers()))) {
      warmUp(
          Objects.requireNonNull(recipes.get(names.get(0))), own, rival, 1, FIRST_WARM_UP_ROUNDS);
      for (String name : names) {
        Recipe recipe = Objects.requireNonNull(recipes.get(name));
        for (int clients : CROWDS) {
          warmUp(recipe, own, rival, clients, WARM_UP_ROUNDS);
          double[] ours = new double[ROUNDS];
          double[] theirs = new double[ROUNDS];
          double[] ratios = new double[ROUNDS];
          for (int round = 0; round < ROUNDS; round++) {
            int timeouts;
            do { // A round in which Curator has hung would flatter Quorate.
              timeouts = rival.timeouts();
              ours[round] = rate(recipe, own, clients);
              theirs[round] = rate(recipe, rival, clients);
            } while (rival.timeouts() != timeouts);
            ratios[round] = ours[round] / theirs[round];
          }
          out.printf(
              Locale.ROOT,
              "%-14s %3d clients: Quorate %9.1f/s, Curator %9.1f/s, ratio %.2f (%.2f to %.2f)%n",
              name,
              clients,
              median(ours),
              median(theirs),
              median(ratios),
              Arrays.stream(ratios).min().orElseThrow(),
              Arrays.stream(ratios).max().orElseThrow());
        }
      }
    }
  }

  /** Each new load takes other branches, so the JVMs compile much of their code again. */
  private void warmUp(
      Recipe recipe, SharedRecipes own, SharedRecipes rival, int clients, int rounds)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      var unused = rate(recipe, own, clients) + rate(recipe, rival, clients);
    }
  }

  private double rate(Recipe recipe, SharedRecipes side, int clients) throws Exception {
    return recipe.run(new Trial(side, clients, newPath(), ROUND.toNanos())).perSecond();
  }

  private String newPath() {
    return "/recipes/" + numbers.incrementAndGet();
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static <T> List<T> all(Trial trial, PerClient<T> creator) throws Exception {
    List<T> all = new ArrayList<>();
    for (int client = 0; client < trial.clients; client++) {
      all.add(creator.of(client));
    }
    return all;
  }

  /** Each client repeats an operation at its own pace. */
  private static Measured each(Trial trial, PerClient<Crowd.Operation> operation) throws Exception {
    return Crowd.run(trial.nanos, all(trial, operation));
  }

  private static Measured repeat(Trial trial, Crowd.Operation cycle) throws Exception {
    return Crowd.run(trial.nanos, List.of(cycle));
  }

  private Future<?> start(Crowd.Operation operation) {
    Callable<Boolean> task =
        () -> {
          operation.run();
          return true;
        };
    return threads.submit(task);
  }

  private static void awaitAll(List<Future<?>> running) throws Exception {
    for (Future<?> each : running) {
      each.get();
    }
  }

  private Measured barrier(Trial trial) throws Exception {
    List<Gate> gates = all(trial, client -> trial.side.barrier(client, trial.path));
    return repeat(
        trial,
        () -> {
          gates.get(0).close().run();
          List<Future<?>> waiters = all(trial, client -> start(gates.get(client).pass()));
          gates.get(0).open().run();
          awaitAll(waiters);
        });
  }

  /** Each cycle has a new path, because Curator's barrier cannot be used again at once. */
  private Measured doubleBarrier(Trial trial) throws Exception {
    return repeat(
        trial,
        () -> {
          String path = newPath();
          awaitAll(
              all(
                  trial,
                  client -> start(() -> trial.side.enterAndLeave(client, path, trial.clients))));
        });
  }

  /** One more member joins and leaves, and all others see both. */
  private static Measured group(Trial trial) throws Exception {
    List<View<List<String>>> views =
        all(trial, client -> trial.side.member(client, trial.path, "member-" + client));
    try {
      awaitInAll(views, ids -> ids.size() == trial.clients);
      return repeat(
          trial,
          () -> {
            try (View<List<String>> guest = trial.side.member(0, trial.path, "guest")) {
              awaitInAll(List.of(guest), ids -> ids.size() > trial.clients);
              awaitInAll(views, ids -> ids.contains("guest"));
            }
            awaitInAll(views, ids -> !ids.contains("guest"));
          });
    } finally {
      closeAll(views);
    }
  }

  /** A value changes, and all clients read it from their caches. */
  private Measured nearCache(Trial trial) throws Exception {
    trial.side.write(trial.path + "/key", "first");
    List<View<String>> views = all(trial, client -> trial.side.cached(client, trial.path, "key"));
    try {
      awaitInAll(views, "first"::equals);
      return repeat(
          trial,
          () -> {
            String text = "value-" + numbers.incrementAndGet();
            trial.side.write(trial.path + "/key", text);
            awaitInAll(views, text::equals);
          });
    } finally {
      closeAll(views);
    }
  }

  private static <T> void awaitInAll(List<View<T>> views, Predicate<T> condition) throws Exception {
    for (View<T> view : views) {
      while (!condition.test(view.get())) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private static void closeAll(List<? extends View<?>> views) {
    views.forEach(View::close);
  }
}
