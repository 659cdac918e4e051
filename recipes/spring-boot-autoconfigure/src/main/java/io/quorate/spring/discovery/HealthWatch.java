package io.quorate.spring.discovery;

import io.quorate.spring.internal.Actuator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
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
  private final BooleanSupplier group;
  private final ScheduledExecutorService timer;
  private final ExecutorService checks;
  private volatile boolean passes = true;

  // ---- confined to the timer after the start
  private @Nullable Future<Boolean> running;
  private int timeouts;

  HealthWatch(String name, BooleanSupplier group) {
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

  boolean passes() {
    return passes;
  }

  private void poll(Runnable onChange) {
    try {
      Optional<String> failure = check();
      if (failure.isEmpty() != passes) {
        passes = failure.isEmpty();
        failure.ifPresentOrElse(
            reason ->
                LOG.warn(
                    "This instance takes no calls, because the health group {} {}.", name, reason),
            () -> LOG.info("The health group {} passes again.", name));
        onChange.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<String> check() throws InterruptedException {
    if (running == null || running.isDone()) {
      running = checks.submit(group::getAsBoolean);
      timeouts = 0;
    }
    Optional<String> late = Optional.of("needs more than " + Actuator.TIMEOUT.toSeconds() + " s");
    try {
      if (!running.get(Actuator.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        return Optional.of("fails");
      }
      return timeouts == 0 ? Optional.empty() : late;
    } catch (ExecutionException e) {
      return Optional.of("throws " + e.getCause());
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
