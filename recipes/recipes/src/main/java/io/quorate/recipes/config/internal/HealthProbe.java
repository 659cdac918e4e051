package io.quorate.recipes.config.internal;

import io.quorate.client.Subscription;
import io.quorate.recipes.internal.Futures;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds out whether a process becomes less healthy during a rollout. Confined to its reader. */
final class HealthProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ReaderContext context;

  /** The components that have failed without a break since before the candidate. */
  private @Nullable Set<String> failedBefore;

  private List<CompletableFuture<Map<String, String>>> calls = List.of();
  private @Nullable Subscription pause;
  private int healthyRound;
  private boolean running;
  private boolean ended;

  HealthProbe(ReaderContext context) {
    this.context = context;
  }

  boolean hasBaseline() {
    return failedBefore != null;
  }

  /** Returns whether there is a health check, and all of it passed before the candidate. */
  boolean isConclusive() {
    return failedBefore != null
        && failedBefore.isEmpty()
        && !context.healthChecks().isEmpty()
        && !context.checksOnlyLiveness;
  }

  /** Returns whether a check that began in this round has passed. */
  boolean hasPassed(int round) {
    return healthyRound == round;
  }

  /**
   * Runs the health checks if they are due.
   *
   * @param round 0 unless the new values are in effect
   * @param onWorse gets the text of the new failures, at most once
   */
  void poll(int round, Consumer<String> onWorse) {
    // A component that recovers before its stage must count again.
    boolean isDue =
        failedBefore == null
            || healthyRound < round
            || (pause == null && (round > 0 || !failedBefore.isEmpty()));
    if (running || ended || !isDue) {
      return;
    }
    running = true;
    check(
        failures -> {
          running = false;
          if (!ended) {
            judge(failures, round, onWorse);
          }
        });
  }

  /** Runs all health checks, and passes on a text for each failing component. */
  private void check(Consumer<Map<String, String>> action) {
    calls = context.healthChecks().stream().map(Futures::call).toList();
    context.when(
        // A check that was broken before must not hide the other one.
        Futures.all(calls.stream().map(it -> it.exceptionally(HealthProbe::broken)).toList()),
        failure -> List.of(broken(failure)),
        results -> {
          Map<String, String> failures = new TreeMap<>();
          results.forEach(failures::putAll);
          action.accept(failures);
        });
  }

  /** Reports the components that passed before the candidate and fail now, until they recover. */
  void watchRecovery() {
    Set<String> before = failedBefore;
    if (before != null && !context.healthChecks().isEmpty()) {
      watch(name -> !before.contains(name));
    }
  }

  private void watch(Predicate<String> isSuspect) {
    Consumer<Map<String, String>> report =
        failures -> {
          failures.keySet().removeIf(isSuspect.negate());
          context.unrecovered.removeIf(isSuspect);
          context.unrecovered.addAll(failures.keySet());
          if (!failures.isEmpty()) {
            watch(failures::containsKey);
          }
        };
    var unused =
        context.after(
            INTERVAL,
            () -> {
              if (!context.closed) {
                check(report);
              }
            });
  }

  private static Map<String, String> broken(Throwable failure) {
    return Map.of("health check", RolloutTexts.of(Futures.unwrap(failure)));
  }

  private void judge(Map<String, String> failures, int round, Consumer<String> onWorse) {
    if (failedBefore == null) {
      failedBefore = new HashSet<>(failures.keySet());
    }
    failedBefore.retainAll(failures.keySet());
    failures.keySet().removeAll(failedBefore);
    if (round > 0 && !failures.isEmpty()) {
      end();
      onWorse.accept(RolloutTexts.of(failures));
      return;
    }
    healthyRound = round;
    if (pause == null) {
      pause =
          context.after(
              INTERVAL,
              () -> {
                pause = null;
                context.step();
              });
    }
  }

  void end() {
    ended = true;
    calls.forEach(call -> call.cancel(false));
    Optional.ofNullable(pause).ifPresent(Subscription::close);
  }
}
