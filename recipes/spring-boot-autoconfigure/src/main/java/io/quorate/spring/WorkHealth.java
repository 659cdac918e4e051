package io.quorate.spring;

import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.spring.internal.Actuator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Tells elections, jobs and partitioners whether this process is fit for work. They ask once a
 * second, so it checks only the readiness and the databases, or one health group. Thread-safe.
 *
 * <p>The work of a process can fill its own connection pool, which delays the check of that pool. A
 * connection beside the pool then tells a busy database from a lost one.
 */
final class WorkHealth {
  private static final String READINESS = "readinessState";
  private static final Set<String> DATABASES =
      Set.of("db", "r2dbc", "mongo", "cassandra", "couchbase", "neo4j");

  /** What is known about the JDBC databases, apart from their health indicator. */
  interface Pools {
    /** For an application without them. */
    Pools NONE =
        new Pools() {
          @Override
          public CompletableFuture<Reach> reach() {
            return CompletableFuture.completedFuture(Reach.UNKNOWN);
          }

          @Override
          public boolean isFull() {
            return false;
          }

          @Override
          public void noteHealthy() {}
        };

    /** Connects to each database without its pool. */
    CompletableFuture<Reach> reach();

    /** Returns whether all connections of a pool are in use. */
    boolean isFull();

    /** Notes that the health check has just passed. */
    void noteHealthy();
  }

  enum Reach {
    REACHED,
    UNKNOWN,
    LOST
  }

  /**
   * @param inTime has no result if the answer is late
   */
  private record Call(
      CompletableFuture<Map<String, String>> answer,
      CompletableFuture<Optional<Map<String, String>>> inTime) {}

  private final Supplier<Map<String, String>> check;
  private final Supplier<Map<String, String>> readiness;
  private final Pools pools;
  private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("quorate-health-");

  /** Guarded by this. */
  private @Nullable Call running;

  /** Before that, the readiness says only that the start is still running. */
  private volatile boolean wasReady;

  /**
   * @param group empty for the readiness and the databases
   * @throws IllegalStateException if there is no such group
   */
  WorkHealth(Actuator actuator, String group, Pools pools) {
    this.pools = pools;
    threads.setDaemon(true);
    if (group.isEmpty()) {
      check = () -> failuresOf(actuator, DATABASES);
      readiness = () -> failuresOf(actuator, Set.of(READINESS));
    } else {
      check = actuator.group(group).orElseThrow(() -> missing(group));
      readiness = Map::of;
    }
  }

  static IllegalStateException missing(String group) {
    return new IllegalStateException(
        "quorate.leader.health-group is '%s', but the actuator has no such group."
            .formatted(group));
  }

  private static Map<String, String> failuresOf(Actuator actuator, Set<String> components) {
    return Actuator.failuresIn(
        actuator.components().stream()
            .filter(components::contains)
            .flatMap(it -> actuator.check(it).stream())
            .toList());
  }

  /**
   * Returns a reason for each failing indicator. A late answer without an explanation stays late.
   */
  CompletableFuture<Map<String, String>> failures() {
    Call call = call();
    return call.inTime()
        .thenCompose(answer -> answer.map(this::explain).orElseGet(() -> explainDelay(call)))
        .thenApplyAsync(this::withReadiness, threads);
  }

  private synchronized Call call() {
    if (running == null || running.answer().isDone()) {
      CompletableFuture<Map<String, String>> answer =
          CompletableFuture.supplyAsync(check, threads)
              .exceptionally(
                  e ->
                      Map.of(
                          "health check",
                          Fault.threw(NestedExceptionUtils.getMostSpecificCause(e))));
      running =
          new Call(
              answer,
              answer
                  .thenApply(Optional::of)
                  .completeOnTimeout(
                      Optional.empty(), Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }
    return running;
  }

  /** A pool with a short timeout reports a failure as soon as it is full. */
  private CompletableFuture<Map<String, String>> explain(Map<String, String> failures) {
    Map<String, String> others = new TreeMap<>(failures);
    if (!others.keySet().removeIf(path -> List.of(path.split("/", -1)).contains("db"))) {
      pools.noteHealthy();
    } else if (pools.isFull()) {
      return pools.reach().thenApply(reach -> reach == Reach.REACHED ? others : failures);
    }
    return CompletableFuture.completedFuture(failures);
  }

  private CompletableFuture<Map<String, String>> explainDelay(Call call) {
    return pools
        .reach()
        .thenCompose(
            reach ->
                switch (reach) {
                  case REACHED ->
                      pools.isFull()
                          ? CompletableFuture.completedFuture(Map.of())
                          : call.answer().copy();
                  case LOST -> CompletableFuture.completedFuture(Map.of("db", "no connection"));
                  case UNKNOWN -> call.answer().copy();
                });
  }

  private Map<String, String> withReadiness(Map<String, String> failures) {
    Map<String, String> all = new TreeMap<>(failures);
    all.putAll(readiness.get());
    if (all.keySet().stream().noneMatch(path -> path.endsWith(READINESS))) {
      wasReady = true;
    } else if (!wasReady) {
      all.keySet().removeIf(path -> path.endsWith(READINESS));
    }
    return all;
  }
}
