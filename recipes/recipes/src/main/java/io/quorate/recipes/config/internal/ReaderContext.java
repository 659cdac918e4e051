package io.quorate.recipes.config.internal;

import io.micrometer.core.instrument.Counter;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.ThisProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services that the parts of a {@link ConfigReader} share. Confined to its executor. */
final class ReaderContext {
  final QuorateClient client;
  final ThisProcess process;

  /** The paths at which the reader reports. */
  Set<String> subjects = Set.of();

  /** The components of the health that a rollout has broken, and that still fail. */
  final Set<String> unrecovered = new TreeSet<>();

  volatile boolean closed;
  volatile @Nullable Supplier<CompletableFuture<Map<String, String>>> health;
  boolean isRemote;

  boolean checksOnlyLiveness;

  private final Executor executor;
  private final Runnable step;
  private final Map<List<String>, Counter> counters = new HashMap<>();

  /**
   * @param step runs after each event
   */
  ReaderContext(QuorateClient client, Executor executor, Runnable step) {
    this.client = client;
    this.process = ThisProcess.of(client);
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

  /** Takes a failure as a rejection, and counts the verdict for this kind of values. */
  void whenJudged(String values, CompletableFuture<Verdict> call, Consumer<Verdict> action) {
    when(
        call,
        failure -> Verdict.rejected(RolloutTexts.of(failure)),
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

  Subscription after(Duration delay, Runnable task) {
    return client.spi().schedule(delay, () -> executor.execute(task));
  }

  void step() {
    step.run();
  }

  CompletableFuture<String> publishable(String reason, ConfigReader.Values values) {
    return Disclosure.of(client, reason, values, subjects, !isRemote);
  }

  List<Supplier<CompletableFuture<Map<String, String>>>> healthChecks() {
    return Stream.of(health, process.health()).filter(Objects::nonNull).toList();
  }
}
