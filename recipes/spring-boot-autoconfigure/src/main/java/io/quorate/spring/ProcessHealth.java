package io.quorate.spring;

import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.spring.internal.Actuator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Tells a rollout which components of the actuator fail. Each runs on its own thread, so that one
 * that hangs can be named and hides no other. Thread-safe.
 */
final class ProcessHealth {

  private static final String LATE = "no answer within " + Actuator.TIMEOUT.toSeconds() + " s";

  private static final String READINESS = "readinessState";

  private final Actuator actuator;

  private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("quorate-health-");
  private final Map<String, CompletableFuture<Map<String, String>>> running = new HashMap<>();

  /** Before that, the readiness says only that the start is still running. */
  private volatile boolean wasReady;

  ProcessHealth(Actuator actuator) {
    this.actuator = actuator;

    threads.setDaemon(true);
  }

  /** Returns a reason for each failing indicator. */
  CompletableFuture<Map<String, String>> failures() {
    return Futures.all(actuator.components().stream().map(this::start).toList())
        .thenApply(
            results -> {
              Map<String, String> all = new TreeMap<>();
              results.forEach(all::putAll);
              if (!all.containsKey(READINESS)) {
                wasReady = true;
              } else if (!wasReady) {
                all.remove(READINESS);
              }
              return all;
            });
  }

  private synchronized CompletableFuture<Map<String, String>> start(String component) {
    running.values().removeIf(CompletableFuture::isDone);
    return running
        .computeIfAbsent(
            component,
            it ->
                CompletableFuture.supplyAsync(
                    () -> Actuator.failuresIn(actuator.check(it)), threads))
        .exceptionally(
            e -> Map.of(component, Fault.threw(NestedExceptionUtils.getMostSpecificCause(e))))
        .completeOnTimeout(
            Map.of(component, LATE), Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
