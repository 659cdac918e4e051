package io.quorate.spring.discovery;

import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Pick;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * One service in memory, and what this process reports about its use of it. Thread-safe.
 *
 * <p>From its first call, the process is a caller and confirms drains. If it has only listed the
 * instances, it may call them without our knowledge. It then delays their drains, until none is
 * left.
 */
final class Service implements AutoCloseable {

  /** An instance that has answered within this time gets a request without a probe. */
  private static final Duration FRESH = Duration.ofMillis(100);

  private final String name;
  private final Discovery discovery;
  private final Balancer balancer;
  private final Predicate<Map<String, String>> required;
  private final CompletableFuture<Boolean> tried = new CompletableFuture<>();

  /** The {@link System#nanoTime} of the last answer of each instance, by id. */
  private final Map<String, Long> answers = new ConcurrentHashMap<>();

  private volatile boolean loaded;
  private volatile boolean existed;
  private volatile boolean called;
  private volatile boolean listed;
  private volatile boolean hidesFailed;

  /**
   * @param required the test of the attributes that the discovery applies
   */
  Service(String name, Discovery discovery, Predicate<Map<String, String>> required) {
    this.name = name;
    this.required = required;
    this.discovery = discovery.passive();
    this.balancer = discovery.unwrap(Balancer.class);
  }

  void start(Runnable onChange) {
    discovery.onChange(
        now -> {
          loaded = true;
          answers.clear();
          if (!now.entries().isEmpty()) {
            existed = true;
          }
          report();
          if (existed) {
            onChange.run();
          }
        });
    discovery.onProblem(
        problem -> {
          // The other instances are about to be loaded.
          if (!(problem instanceof InvalidValueException)) {
            tried.complete(true);
          }
        });
    var unused =
        discovery
            .start()
            .awaitAsync()
            .whenComplete(
                (done, failure) -> {
                  loaded = failure == null;
                  tried.complete(true);
                });
  }

  String name() {
    return name;
  }

  /** Completes when calls need not wait for the first load any longer. */
  CompletableFuture<Boolean> tried() {
    return tried;
  }

  boolean matches(Map<String, String> attributes) {
    return required.test(attributes);
  }

  /** Returns whether no instance is known, in any state. */
  boolean isEmpty() {
    return !loaded || discovery.instances().entries().isEmpty();
  }

  boolean hasExisted() {
    return existed || !isEmpty();
  }

  boolean isCalled() {
    return called;
  }

  void setCalled(boolean now) {
    if (called != now) {
      called = now;
      report();
    }
  }

  private synchronized void report() {
    balancer.delayDrains(called ? Duration.ZERO : Balancer.UNCOUNTED_CALLS);
    balancer.setReporting(called || (listed && !isEmpty()));
  }

  /** Notes that another load balancer chooses from the {@link #list}. */
  void hideFailedInstances() {
    hidesFailed = true;
  }

  /** Returns the instances that take calls. */
  List<Instance> list() {
    if (!listed) {
      listed = true;
      report();
    }
    return hidesFailed || !loaded
        ? balancer.usable()
        : discovery.instances().only(instance -> matches(instance.attributes())).preferred();
  }

  /**
   * @throws io.quorate.recipes.discovery.NoInstanceException if no instance takes calls
   */
  ServiceCall call(boolean repeatable) {
    setCalled(true);
    return new ServiceCall(this, repeatable, balancer.pick(), this::pick);
  }

  void answered(Instance instance) {
    answers.put(instance.id(), System.nanoTime());
  }

  boolean hasJustAnswered(Instance instance) {
    Long nanos = answers.get(instance.id());
    return nanos != null && System.nanoTime() - nanos < FRESH.toNanos();
  }

  Optional<Pick> pick(Set<String> triedIds) {
    return balancer.pickExcept(triedIds);
  }

  Pick track(Instance instance) {
    return balancer.track(instance.id()).orElseGet(() -> new UncountedPick(instance));
  }

  @Override
  public void close() {
    discovery.close();
  }
}
