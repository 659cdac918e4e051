package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.SharedRecipes.Gate;
import io.quorate.samples.benchmark.SharedRecipes.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Workloads for counters, ids, barriers, groups, the near cache and the downgrade of a lock. */
final class SharedWorkloads {
  private static final int CLIENTS_MAX = 100;
  private static final int BLOCK_SIZE = 100;
  private static final long POLL_NANOS = 50_000;

  /** One round of a recipe on a new path. */
  private record Trial(
      SharedRecipes side,
      int clients,
      String path,
      long nanos,
      ExecutorService threads,
      AtomicInteger numbers) {}

  private interface Recipe {
    Measured run(Trial trial) throws Exception;
  }

  private interface PerClient<T> {
    T of(int client) throws Exception;
  }

  private SharedWorkloads() {}

  static List<Workload> all() {
    return Stream.of(
            sizes(
                "counter",
                "increment a counter",
                it -> each(it, client -> it.side.increment(client, it.path))),
            sizes(
                "value",
                "update a value",
                it -> each(it, client -> it.side.updateValue(client, it.path))),
            sizes(
                "ids",
                "take an id, with blocks of 100",
                it -> each(it, client -> it.side.nextId(client, it.path, BLOCK_SIZE))),
            sizes(
                "barrier", "set a barrier, remove it, and let all pass", SharedWorkloads::barrier),
            sizes(
                "double-barrier",
                "enter and leave a double barrier",
                SharedWorkloads::doubleBarrier),
            sizes("group", "join and leave a group, until all see it", SharedWorkloads::group),
            sizes(
                "near-cache",
                "change a value, until each near cache has it",
                SharedWorkloads::nearCache),
            sizes(
                "downgrade",
                "take a write lock, downgrade and release it",
                it -> each(it, client -> it.side.downgrade(client, it.path))))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Workload> sizes(String id, String title, Recipe recipe) {
    return List.of(
        new Workload(
            Workload.Group.SHARED, id + "-1", title + ", 1 client", round -> run(round, recipe, 1)),
        new Workload(
            Workload.Group.SHARED,
            id + "-100",
            title + ", 100 clients",
            round -> run(round, recipe, CLIENTS_MAX)));
  }

  private static Measured run(Round round, Recipe recipe, int clients) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (int client = 0; client < clients; client++) {
        round.contender().client(client).exists("/"); // connects it
      }
      for (int attempt = 1; ; attempt++) {
        SharedRecipes side = round.coordinator().sharedRecipes();
        String path = "/recipes/" + round.name() + "-" + attempt;
        round.prepared();
        Measured measured =
            recipe.run(new Trial(side, clients, path, round.nanos(), threads, new AtomicInteger()));
        if (!side.hasHung() || round.number() <= 0) { // Such a round would flatter the other side.
          return measured;
        }
      }
    } finally {
      threads.shutdown();
    }
  }

  private static <T> List<T> forEach(Trial trial, PerClient<T> creator) throws Exception {
    List<T> all = new ArrayList<>();
    for (int client = 0; client < trial.clients; client++) {
      all.add(creator.of(client));
    }
    return all;
  }

  /** Each client repeats an operation at its own pace. */
  private static Measured each(Trial trial, PerClient<Crowd.Operation> operation) throws Exception {
    return Crowd.run(trial.nanos, forEach(trial, operation));
  }

  private static Measured repeat(Trial trial, Crowd.Operation cycle) throws Exception {
    return Crowd.run(trial.nanos, List.of(cycle));
  }

  private static Future<?> start(Trial trial, Crowd.Operation operation) {
    Callable<Boolean> task =
        () -> {
          operation.run();
          return true;
        };
    return trial.threads.submit(task);
  }

  private static void awaitAll(List<Future<?>> running) throws Exception {
    for (Future<?> each : running) {
      each.get();
    }
  }

  private static Measured barrier(Trial trial) throws Exception {
    List<Gate> gates = forEach(trial, client -> trial.side.barrier(client, trial.path));
    return repeat(
        trial,
        () -> {
          gates.get(0).close().run();
          List<Future<?>> waiters =
              forEach(trial, client -> start(trial, gates.get(client).pass()));
          gates.get(0).open().run();
          awaitAll(waiters);
        });
  }

  /** Each cycle has a new path, because Curator's barrier cannot be used again at once. */
  private static Measured doubleBarrier(Trial trial) throws Exception {
    return repeat(
        trial,
        () -> {
          String path = trial.path + "-" + trial.numbers.incrementAndGet();
          awaitAll(
              forEach(
                  trial,
                  client ->
                      start(trial, () -> trial.side.enterAndLeave(client, path, trial.clients))));
        });
  }

  /** One more member joins and leaves, and all others see both. */
  private static Measured group(Trial trial) throws Exception {
    List<View<List<String>>> views =
        forEach(trial, client -> trial.side.member(client, trial.path, "member-" + client));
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
  private static Measured nearCache(Trial trial) throws Exception {
    trial.side.write(trial.path + "/key", "first");
    List<View<String>> views =
        forEach(trial, client -> trial.side.cached(client, trial.path, "key"));
    try {
      awaitInAll(views, "first"::equals);
      return repeat(
          trial,
          () -> {
            String text = "value-" + trial.numbers.incrementAndGet();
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
