package io.quorate.recipes.config.internal.reader;

import io.micrometer.core.instrument.Counter;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.process.ThisProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services that the parts of a {@link ConfigReader} share. Confined to its executor. */
final class ReaderContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderContext.class);

  final QuorateClient client;
  final ThisProcess process;
  final Application application;

  volatile @Nullable Supplier<CompletableFuture<Map<String, String>>> health;
  boolean isRemote;
  boolean checksOnlyLiveness;

  private final Executor executor;
  private final Runnable step;
  private final Map<List<String>, Counter> counters = new HashMap<>();

  /**
   * @param step runs after each event
   */
  ReaderContext(QuorateClient client, Application application, Executor executor, Runnable step) {
    this.client = client;
    this.process = ThisProcess.of(client);
    this.application = application;
    this.executor = executor;
    this.step = step;
  }

  <T> void when(CompletableFuture<T> call, Function<Throwable, T> ifFailed, Consumer<T> action) {
    Consumer<T> andStep = action.andThen(done -> step.run());
    Futures.then(
        call,
        executor,
        andStep,
        failure -> {
          if (!call.isCancelled()) {
            andStep.accept(ifFailed.apply(failure));
          }
        });
  }

  Subscription after(Duration delay, Runnable task) {
    return client
        .spi()
        .schedule(
            delay,
            () ->
                executor.execute(
                    () -> {
                      task.run();
                      step.run();
                    }));
  }

  /** Takes a failure as a rejection, and counts the verdict for this kind of values. */
  void whenJudged(String values, CompletableFuture<Verdict> call, Consumer<Verdict> action) {
    when(
        call,
        failure -> {
          LOG.warn("This process rejects the {} configuration.", values, failure);
          return Verdict.rejected(null, "the application " + Fault.threw(failure));
        },
        action.andThen(verdict -> count(values, verdict)));
  }

  private void count(String values, Verdict verdict) {
    counters
        .computeIfAbsent(
            List.of("values", values, "outcome", verdict.rejects() ? "rejected" : "accepted"),
            tags ->
                Counter.builder("quorate.recipes.config.verdicts")
                    .description("Configuration values that this process has accepted or rejected.")
                    .tags(tags.toArray(String[]::new))
                    .register(client.spi().meters()))
        .increment();
  }

  boolean isMonitored() {
    return !checksOnlyLiveness && (health != null || process.health() != null);
  }

  /**
   * Returns a text for each failing component. Without stages, only a remote process is asked,
   * because its answer shows that it is alive.
   */
  CompletableFuture<Map<String, String>> checkHealth(boolean isStaged) {
    List<CompletableFuture<Map<String, String>>> calls =
        Stream.of(health, process.health())
            .filter(check -> check != null && (isStaged || isRemote))
            .map(Futures::call)
            .toList();
    CompletableFuture<Map<String, String>> all =
        // A check that was broken before must not hide the other one.
        Futures.all(calls.stream().map(it -> it.exceptionally(ReaderContext::broken)).toList())
            .thenApply(
                results -> {
                  Map<String, String> failures = new TreeMap<>();
                  results.forEach(failures::putAll);
                  return failures;
                });
    var unused = all.whenComplete((done, cancelled) -> calls.forEach(it -> it.cancel(false)));
    return all;
  }

  private static Map<String, String> broken(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    if (!(cause instanceof CancellationException)) {
      LOG.warn("The health check has failed.", cause);
    }
    return Map.of("health check", Fault.threw(cause));
  }

  @Nullable RequestCounts requests() {
    try {
      return process.requests();
    } catch (RuntimeException e) {
      LOG.warn("The stages of a rollout cannot see the requests of this process.", e);
      return null;
    }
  }
}
