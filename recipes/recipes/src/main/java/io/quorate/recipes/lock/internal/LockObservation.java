package io.quorate.recipes.lock.internal;

import static java.util.stream.Collectors.joining;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.quorate.client.GrantLostException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the wait and the hold of one call to Micrometer. See docs/tracing.md.
 *
 * <p>The methods run handlers of the application, so call them only on its threads or on callback
 * threads. They log the failure of a handler and never throw it. Thread-safe.
 */
public final class LockObservation {
  private static final Logger LOG = LoggerFactory.getLogger(LockObservation.class);

  private final ObservationRegistry registry;
  private final @Nullable Observation caller;
  private final Observation wait;
  private final Observation hold;
  private final boolean mayWait;
  private final AtomicBoolean holding = new AtomicBoolean();
  private volatile List<AbstractGrant> grants = List.of();

  /**
   * Starts the wait. Call it on the caller's thread, whose current observation is the parent.
   *
   * @param type one of a few values, such as "semaphore"
   */
  public LockObservation(
      ObservationRegistry registry, String type, List<String> paths, Duration timeout) {
    this.registry = registry;
    this.caller = registry.getCurrentObservation();
    this.mayWait = timeout.compareTo(Duration.ZERO) > 0;
    this.wait = create(registry, "quorate.lock.wait", type, paths);
    this.hold = create(registry, "quorate.lock.hold", type, paths);
    logFailure(wait::start);
  }

  private static Observation create(
      ObservationRegistry registry, String name, String type, List<String> paths) {
    try {
      return Observation.createNotStarted(name, registry)
          .lowCardinalityKeyValue("type", type)
          .highCardinalityKeyValue("path", String.join(",", paths));
    } catch (Throwable e) {
      log(e);
      return Observation.NOOP;
    }
  }

  /** Ends the wait without a grant. */
  public void failed(Throwable failure) {
    if (failure instanceof InterruptedException || failure instanceof CancellationException) {
      stop(wait, "cancelled", null);
    } else {
      // A job that runs on one of many hosts finds its lock taken on all others.
      boolean expected = !mayWait && failure instanceof WaitTimeoutException;
      stop(wait, RecipeMeters.outcome(failure), expected ? null : failure);
    }
  }

  /** Ends the wait and starts the hold, which lasts until one of the grants ends. */
  public void granted(List<AbstractGrant> acquired) {
    stop(wait, "granted", null);
    String tokens =
        acquired.stream().map(grant -> Long.toString(grant.fencingToken())).collect(joining(","));
    logFailure(() -> hold.highCardinalityKeyValue("token", tokens).start());
    holding.set(true);
    follow(acquired);
  }

  /** Sets the grants that end the hold. This runs no handler, so any thread can call it. */
  void follow(List<AbstractGrant> current) {
    grants = current;
    for (AbstractGrant grant : current) {
      grant.observation = this;
      grant.onLost(loss -> end());
    }
  }

  /**
   * As {@link #granted}, but not on the caller's thread. A tracer prefers the span of the current
   * thread as the parent, and a pooled thread can have inherited the span of an earlier call.
   */
  public void grantedInCallback(List<AbstractGrant> acquired) {
    try (Subscription scope = scope(caller)) {
      granted(acquired);
    }
  }

  /** Ends the hold after a loss, or just before a release. Idempotent. */
  void end() {
    if (holding.getAndSet(false)) {
      AbstractGrant lost = grants.stream().filter(it -> !it.isHeld()).findFirst().orElse(null);
      stop(hold, lost == null ? "released" : "lost", lost == null ? null : errorOf(lost));
    }
  }

  private static GrantLostException errorOf(AbstractGrant grant) {
    GrantLoss loss = grant.lost.getNow(null);
    String reason = loss == null ? "its safe time has passed" : loss.reason();
    return new GrantLostException(
        grant.path() + " was lost: " + reason, grant.path(), 0, grant.fencingToken(), 0);
  }

  private static void stop(Observation observation, String outcome, @Nullable Throwable error) {
    if (error != null) {
      logFailure(() -> observation.error(error));
    }
    logFailure(() -> observation.lowCardinalityKeyValue("outcome", outcome).stop());
  }

  private static @Nullable LockObservation of(Grant grant) {
    LockObservation observed = grant instanceof AbstractGrant own ? own.observation : null;
    return observed != null && observed.holding.get() ? observed : null;
  }

  /**
   * Returns the observation that becomes the parent of work under a grant.
   *
   * @param current the present parent
   * @return null if the present parent stays
   */
  public static @Nullable Observation parentOfWork(Grant grant, @Nullable Observation current) {
    LockObservation observed = of(grant);
    if (observed == null || observed.hold.isNoop()) {
      return null;
    }
    // A reentrant call is below the hold already, and must stay below its caller.
    for (ObservationView it = current;
        it != null;
        it = it.getContextView().getParentObservation()) {
      if (it.equals(observed.hold)) {
        return null;
      }
    }
    return observed.hold;
  }

  /** Makes the work of this thread a child of a grant's hold, until it closes the result. */
  public static Subscription scope(Grant grant) {
    LockObservation observed = of(grant);
    return observed == null
        ? () -> {}
        : scope(parentOfWork(grant, observed.registry.getCurrentObservation()));
  }

  /** Makes an observation the current one of this thread, until it closes the result. */
  public static Subscription scope(@Nullable Observation observation) {
    if (observation == null || observation.isNoop()) {
      return () -> {};
    }
    ObservationRegistry registry = observation.getObservationRegistry();
    Observation.Scope outer = registry.getCurrentObservationScope();
    // Micrometer leaves the scope on the thread if a handler fails while it opens or closes.
    logFailure(observation::openScope);
    Observation.Scope inner = registry.getCurrentObservationScope();
    return () -> {
      if (inner != null && !inner.equals(outer)) {
        logFailure(inner::close);
        registry.setCurrentObservationScope(outer);
      }
    };
  }

  private static void logFailure(Runnable handlers) {
    try {
      handlers.run();
    } catch (Throwable e) {
      log(e);
    }
  }

  private static void log(Throwable failure) {
    LOG.warn(
        "An observation handler failed. The lock works, but its trace is incomplete.", failure);
  }
}
