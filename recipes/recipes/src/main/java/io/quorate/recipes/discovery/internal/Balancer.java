package io.quorate.recipes.discovery.internal;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The single steps of a call, for the load balancers of Spring and gRPC. They get it from {@code
 * Discovery.unwrap}. No method waits. Thread-safe.
 */
public interface Balancer {
  /** The time that a drain allows for requests that nobody counts. */
  Duration UNCOUNTED_CALLS = Duration.ofSeconds(2);

  /** Picks an instance for a request, or throws {@code NoInstanceException}. */
  Pick pick();

  /** Picks an instance for a retry. Returns empty if only the tried instances take requests. */
  Optional<Pick> pickExcept(Set<String> triedIds);

  /** Chooses like {@link #pickExcept}, but counts no request. */
  Optional<Instance> choose(Set<String> exceptIds);

  /** Counts a request to a chosen instance. Returns empty if it takes no requests any more. */
  Optional<Pick> track(String id);

  /**
   * Returns the instances that {@link #pick} could return now. The list also changes without a call
   * of a listener, when an instance fails or has rested.
   */
  List<Instance> usable();

  /** Returns the instances that can get requests, including those that do only if others fail. */
  List<Instances.Entry> eligible();

  /** Changes the option {@code Discovery.delayDrains} of a running discovery. */
  void delayDrains(Duration delay);

  /** Sets whether this process appears as a caller, for which drains wait. */
  void setReporting(boolean on);
}
