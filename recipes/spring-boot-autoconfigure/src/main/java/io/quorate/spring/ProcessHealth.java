package io.quorate.spring;

import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.internal.Futures;
import io.quorate.spring.internal.Actuator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Tells a rollout which components of the actuator fail. Each runs on its own thread, so that one
 * that hangs can be named and hides no other. Thread-safe.
 */
final class ProcessHealth {
  private static final Set<String> PASSING = Set.of("UP", "UNKNOWN");
  private static final String LATE = "no answer within " + Actuator.TIMEOUT.toSeconds() + " s";

  private static final String READINESS = "readinessState";

  /** The actuator begins the detail "error" with the class of the exception. */
  private static final Pattern EXCEPTION = Pattern.compile("(?:[\\w$]++\\.)++([\\w$]++)(?::|$)");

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
        .computeIfAbsent(component, it -> CompletableFuture.supplyAsync(() -> check(it), threads))
        .exceptionally(
            e -> Map.of(component, Fault.threw(NestedExceptionUtils.getMostSpecificCause(e))))
        .completeOnTimeout(
            Map.of(component, LATE), Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Map<String, String> check(String component) {
    Map<String, String> failures = new HashMap<>();
    for (Actuator.Indicator each : actuator.check(component)) {
      if (!PASSING.contains(each.status())) {
        // The details can have addresses and passwords.
        Matcher error = EXCEPTION.matcher(String.valueOf(each.details().get("error")));
        failures.put(each.path(), error.lookingAt() ? error.group(1) : each.status());
      }
    }
    return failures;
  }
}
