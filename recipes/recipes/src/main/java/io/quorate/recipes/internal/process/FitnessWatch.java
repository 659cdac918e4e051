package io.quorate.recipes.internal.process;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the health check of this process once a second, while an election, a job or a partitioner
 * follows it. Thread-safe.
 */
public final class FitnessWatch {
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(FitnessWatch.class);

  /** A state ends with the third check after the one that has begun it. */
  private static final Duration DWELL = Duration.ofMillis(2_500);

  /** Limits the first check, and those after a failure. */
  private static final Duration UNFIT_TIMEOUT = Duration.ofSeconds(4);

  /** The work of a process can delay its own check, so a late answer changes nothing for long. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ClientSpi spi;
  private final ThisProcess process;
  private final Executor executor;
  private volatile String reason = "";

  // ---- confined to the executor
  private final Set<Consumer<Fitness>> listeners = new LinkedHashSet<>();
  private @Nullable Fitness state;
  private long sinceNanos;
  private @Nullable Subscription timer;
  private @Nullable CompletableFuture<Map<String, String>> running;

  private FitnessWatch(QuorateClient client, ThisProcess process) {
    this.spi = client.spi().forRecipes().spi();
    this.process = process;
    this.executor = spi.newSerialExecutor("the health check");
  }

  public static FitnessWatch of(QuorateClient client) {
    ThisProcess process = ThisProcess.of(client);
    return client.spi().shared(FitnessWatch.class, () -> new FitnessWatch(client, process));
  }

  /** Reports the first result and each change. There is none before the process is ready. */
  public Subscription follow(Executor on, Consumer<Fitness> listener) {
    Consumer<Fitness> added = now -> on.execute(() -> listener.accept(now));
    executor.execute(
        () -> {
          listeners.add(added);
          Optional.ofNullable(state).ifPresent(added);
          if (timer == null) {
            tick();
          }
        });
    return () -> executor.execute(() -> listeners.remove(added));
  }

  /** Returns why the last check has failed. */
  public String reason() {
    return reason.isEmpty() ? "It is not ready." : reason;
  }

  /** Returns the failing components of a health check as one line. */
  public static String describe(Map<String, String> failures) {
    return new TreeMap<>(failures)
        .entrySet().stream()
            .map(it -> it.getKey() + ": " + it.getValue())
            .collect(Collectors.joining(", "));
  }

  private void tick() {
    if (listeners.isEmpty()) {
      timer = null;
      state = null;
      return;
    }
    timer = spi.schedule(INTERVAL, () -> executor.execute(this::tick));
    Supplier<CompletableFuture<Map<String, String>>> check = process.workHealth();
    if (running != null || (state == null && !process.isReady())) {
      return;
    }
    if (check == null) {
      show(process.isReady() ? Fitness.FIT : Fitness.SICK);
      return;
    }
    CompletableFuture<Map<String, String>> call = Futures.call(check);
    running = call;
    Duration limit = state != null && state.passes() ? TIMEOUT : UNFIT_TIMEOUT;
    Subscription timeout = spi.schedule(limit, () -> call.cancel(false));
    Futures.then(
        call.whenComplete((done, failure) -> timeout.close()).thenApply(Map::copyOf),
        executor,
        this::checked,
        failure -> checked(Map.of("health check", failure.getClass().getSimpleName())));
  }

  private void checked(Map<String, String> failures) {
    running = null;
    boolean passed = failures.isEmpty() && process.isReady();
    reason = describe(failures);
    Fitness was = state;
    if (!passed && (was == null || was.passes())) {
      LOG.warn("This process is unhealthy, and lets healthy ones lead and run jobs: {}", failures);
    }
    if (was == null) {
      show(passed ? Fitness.NEW : Fitness.SICK);
    } else {
      show(was.after(passed, spi.nanoTime() - sinceNanos >= DWELL.toNanos()));
    }
  }

  private void show(Fitness now) {
    if (!now.equals(state) && timer != null) {
      state = now;
      sinceNanos = spi.nanoTime();
      listeners.forEach(listener -> listener.accept(now));
    }
  }
}
