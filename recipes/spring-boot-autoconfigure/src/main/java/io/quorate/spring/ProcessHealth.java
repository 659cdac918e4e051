package io.quorate.spring;

import io.quorate.recipes.internal.Futures;
import io.quorate.spring.internal.Actuator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Tells a rollout which components of the actuator fail. Each runs on its own thread, so that one
 * that hangs can be named and hides no other. Thread-safe.
 */
final class ProcessHealth {
  private static final Set<String> PASSING = Set.of("UP", "UNKNOWN");
  private static final String LATE = "no answer within " + Actuator.TIMEOUT.toSeconds() + " s";

  private final Actuator actuator;
  private final UnaryOperator<String> mask;
  private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("quorate-health-");
  private final Map<String, CompletableFuture<Map<String, String>>> running = new HashMap<>();

  ProcessHealth(Actuator actuator, UnaryOperator<String> mask) {
    this.actuator = actuator;
    this.mask = mask;
    threads.setDaemon(true);
  }

  /** Returns a reason for each failing indicator. */
  CompletableFuture<Map<String, String>> failures() {
    return Futures.all(actuator.components().stream().map(this::start).toList())
        .thenApply(
            results -> {
              Map<String, String> all = new TreeMap<>();
              results.forEach(all::putAll);
              return all;
            });
  }

  private synchronized CompletableFuture<Map<String, String>> start(String component) {
    running.values().removeIf(CompletableFuture::isDone);
    return running
        .computeIfAbsent(component, it -> CompletableFuture.supplyAsync(() -> check(it), threads))
        .exceptionally(e -> Map.of(component, reason(NestedExceptionUtils.getMostSpecificCause(e))))
        .completeOnTimeout(
            Map.of(component, LATE), Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Map<String, String> check(String component) {
    Map<String, String> failures = new HashMap<>();
    for (Actuator.Indicator each : actuator.check(component)) {
      if (!PASSING.contains(each.status())) {
        // The other details often have addresses and user names.
        Object detail =
            Stream.of("error", "reason", "message")
                .map(each.details()::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(each.status());
        failures.put(each.path(), reason(detail));
      }
    }
    return failures;
  }

  private String reason(Object detail) {
    return mask.apply(detail.toString().replaceFirst("^[\\w.$]+(Exception|Error): ", ""));
  }
}
