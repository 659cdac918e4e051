package io.quorate.recipes.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.WaitTimeoutException;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The meters of a recipe: {@code quorate.recipes.waiting} and {@code .held} (how many now, and for
 * how long), {@code .lost} (grants that were lost) and {@code .attempts} (the time to each
 * outcome). Their tag is the recipe, never a path. Thread-safe.
 *
 * <p>The first two are long task timers, because any number of objects can add to the same one.
 */
public final class RecipeMeters {
  private final MeterRegistry registry;
  private final String recipe;
  private final LongTaskTimer waiting;
  private final LongTaskTimer held;
  private final Counter lost;
  private final Map<String, Timer> attempts = new ConcurrentHashMap<>();

  /**
   * @param recipe the value of the tag, such as "lock" or "persistent-node"
   */
  public RecipeMeters(MeterRegistry registry, String recipe) {
    this.registry = registry;
    this.recipe = recipe;
    this.waiting = timer("waiting", "How many wait to be granted something, and for how long.");
    this.held = timer("held", "How many grants are held, and for how long.");
    this.lost =
        Counter.builder("quorate.recipes.lost")
            .description("Grants that ended by a loss and not by a release.")
            .tag("recipe", recipe)
            .register(registry);
  }

  private LongTaskTimer timer(String name, String description) {
    return LongTaskTimer.builder("quorate.recipes." + name)
        .description(description)
        .tag("recipe", recipe)
        .register(registry);
  }

  /** Counts a request that waits, until the result is closed. */
  public Subscription waiting() {
    return waiting.start()::stop;
  }

  /** Counts a grant that is held, until the result is closed. */
  public Subscription held() {
    return held.start()::stop;
  }

  /** A grant was lost. */
  public void lost() {
    lost.increment();
  }

  /**
   * An attempt ended after so many nanoseconds.
   *
   * @param failure null if it succeeded
   */
  public void attempted(@Nullable Throwable failure, long nanos) {
    attempts
        .computeIfAbsent(outcome(failure), this::attemptTimer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns the name for the end of an attempt. */
  public static String outcome(@Nullable Throwable failure) {
    return failure == null
        ? "granted"
        : failure instanceof WaitTimeoutException || failure instanceof UnavailableException
            ? "timed_out"
            : failure instanceof CancellationException ? "cancelled" : "failed";
  }

  private Timer attemptTimer(String outcome) {
    return Timer.builder("quorate.recipes.attempts")
        .description("Time from the call to its end, by outcome.")
        .tags("recipe", recipe, "outcome", outcome)
        .register(registry);
  }
}
