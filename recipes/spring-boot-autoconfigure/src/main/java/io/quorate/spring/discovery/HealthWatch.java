package io.quorate.spring.discovery;

import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.spring.internal.Actuator;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Checks a health group of the actuator each second. A check that hangs counts as failed. */
final class HealthWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A check that never returns must not keep the instance out for ever. */
  private static final int TIMEOUTS_UNTIL_INTERRUPT = 10;

  private final String name;
  private final Supplier<Map<String, String>> group;
  private final ScheduledExecutorService timer;
  private final ExecutorService checks;

  /** Empty while the group passes. */
  private volatile String reason = "";

  // ---- confined to the timer after the start
  private @Nullable Future<Map<String, String>> running;
  private int timeouts;

  HealthWatch(String name, Supplier<Map<String, String>> group) {
    this.name = name;
    this.group = group;
    CustomizableThreadFactory threads = new CustomizableThreadFactory("quorate-readiness-");
    threads.setDaemon(true);
    this.timer = Executors.newSingleThreadScheduledExecutor(threads);
    this.checks = Executors.newCachedThreadPool(threads);
  }

  /** Waits for the first result, and reports later changes. */
  void start(Runnable onChange) {
    poll(() -> {});
    var unused =
        timer.scheduleWithFixedDelay(
            () -> poll(onChange), INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns why the group began to fail; empty while it passes. */
  String reason() {
    return reason;
  }

  private void poll(Runnable onChange) {
    try {
      String failure = check();
      if (failure.isEmpty() != reason.isEmpty()) {
        reason = failure;
        if (failure.isEmpty()) {
          LOG.info("The health group {} passes again.", name);
        } else {
          LOG.warn(
              "This instance takes no calls, because the health group {} fails: {}", name, failure);
        }
        onChange.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String check() throws InterruptedException {
    if (running == null || running.isDone()) {
      running = checks.submit(group::get);
      timeouts = 0;
    }
    String late = name + ": no answer within " + Actuator.TIMEOUT.toSeconds() + " s";
    try {
      String failures =
          FitnessWatch.describe(running.get(Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
      return failures.isEmpty() && timeouts > 0 ? late : failures;
    } catch (ExecutionException e) {
      // Callers can read the reason, and the message can contain a secret.
      LOG.debug("The health group {} has thrown an exception.", name, e);
      return name + ": " + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    } catch (TimeoutException e) {
      if (++timeouts == TIMEOUTS_UNTIL_INTERRUPT) {
        running.cancel(true);
      }
      return late;
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    checks.shutdown();
  }
}
