package io.quorate.recipes.discovery;

import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.internal.async.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service with the picks and failures of this process.
 *
 * <p>An instance that has failed rests, for longer after each failure in a row. Then one pick at a
 * time tries it, and a success ends the row. If all instances rest, they take turns, because the
 * failures may be the caller's own.
 *
 * <p>Thread-safe. The lock of this object guards everything, also in {@link OpenPick}.
 */
class Endpoints {
  static final Duration REST_FIRST = Duration.ofSeconds(10);
  static final Duration REST_LONGEST = Duration.ofMinutes(1);

  /** So many refusals in a row count as a failure. */
  static final int REFUSALS_MAX = 3;

  static final class Endpoint implements Candidate {
    Instances.Entry entry;
    int outstanding;

    // ---- in a row
    int failures;
    int refusals;

    /** Open picks that try it after a failure. */
    int tries;

    long restsUntilNanos;

    /** Orders the instances by their last failure. */
    long lastFailure;

    /** Whether it is missing, and could not be reached even after a rest. */
    boolean isDead;

    Endpoint(Instances.Entry entry) {
      this.entry = entry;
    }

    @Override
    public Instance instance() {
      return entry.instance();
    }

    @Override
    public int outstanding() {
      return outstanding;
    }

    boolean rests(long now) {
      return failures > 0 && (restsUntilNanos - now > 0 || tries > 0);
    }
  }

  private final LongSupplier clock;
  private final LongSupplier dice;
  private final Runnable onDrained;
  private final Supplier<List<Instances.Entry>> entries;

  /** By id. An instance enters when a request first considers it. */
  private final Map<String, Endpoint> known = new HashMap<>();

  /** Removed instances with open picks. These count again if the instance returns. */
  private final Map<String, Endpoint> removed = new HashMap<>();

  private Strategy.Chooser chooser;
  private Predicate<Instance> wanted = instance -> true;
  private long failureCount;

  /** The candidates for a first attempt; null after a change. */
  private @Nullable List<Candidate> usable;

  /** When the next rest ends, which changes {@link #usable}. */
  private long usableUntilNanos;

  /**
   * @param entries returns all instances in the order of their ids; runs under the lock
   * @param clock monotonic nanoseconds
   * @param dice random bits
   * @param onDrained runs under the lock when the last pick of a draining instance is closed
   */
  Endpoints(
      Supplier<List<Instances.Entry>> entries,
      LongSupplier clock,
      LongSupplier dice,
      Runnable onDrained) {
    this.chooser = Strategy.weighted().chooser(dice);
    this.entries = entries;
    this.clock = clock;
    this.dice = dice;
    this.onDrained = onDrained;
  }

  synchronized void use(Strategy strategy) {
    chooser = strategy.chooser(dice);
  }

  /** Excludes the instances that do not fulfil a condition. */
  synchronized void only(Predicate<? super Instance> condition) {
    wanted = wanted.and(condition);
    usable = null;
  }

  private Stream<Endpoint> all() {
    return entries.get().stream()
        .map(entry -> known.computeIfAbsent(entry.instance().id(), id -> new Endpoint(entry)));
  }

  /** Follows the change of an instance. The entry is null if it was removed. */
  synchronized void changed(String id, Instances.@Nullable Entry entry) {
    usable = null;
    if (entry == null) {
      Endpoint gone = known.remove(id);
      if (gone != null && gone.outstanding > 0) {
        removed.put(id, gone);
      }
      return;
    }
    Endpoint endpoint = known.computeIfAbsent(id, removed::remove);
    if (endpoint == null) {
      return;
    }
    boolean isBack =
        entry.stat().czxid() != endpoint.entry.stat().czxid() || !endpoint.instance().isAvailable();
    if (isBack && !entry.missing()) {
      recovered(endpoint);
    }
    endpoint.entry = entry;
  }

  synchronized Pick pick(String service) {
    return pickExcept(Set.of()).orElseThrow(() -> none(service));
  }

  private NoInstanceException none(String service) {
    Map<String, Integer> counts = new TreeMap<>(Comparator.reverseOrder());
    for (Endpoint each : all().toList()) {
      String why =
          each.instance().draining()
              ? "draining"
              : !each.instance().isAvailable()
                  ? "DOWN"
                  : each.isDead ? "missing and unreachable" : "excluded by this caller";
      counts.merge(why, 1, Integer::sum);
    }
    List<String> parts = new ArrayList<>();
    counts.forEach((why, count) -> parts.add(count + " " + why));
    return new NoInstanceException(
        service, counts.isEmpty() ? "it has none" : String.join(", ", parts));
  }

  public synchronized Optional<Pick> pickExcept(Set<String> ids) {
    return chooseExcept(ids).map(OpenPick::new);
  }

  public synchronized Optional<Instance> choose(Set<String> except) {
    return chooseExcept(except).map(Endpoint::instance);
  }

  public synchronized List<Instances.Entry> eligible() {
    return all().filter(this::takesRequests).map(each -> each.entry).toList();
  }

  private Optional<Endpoint> chooseExcept(Set<String> ids) {
    List<Candidate> candidates =
        ids.isEmpty() ? candidates() : candidatesExcept(ids, clock.getAsLong());
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    Candidate choice = chooser.choose(candidates);
    if (!(choice instanceof Endpoint endpoint)) {
      throw new IllegalStateException(
          "Expected the strategy to return one of its candidates, found " + choice.instance().id());
    }
    return Optional.of(endpoint);
  }

  public synchronized Optional<Pick> track(String id) {
    return Optional.ofNullable(known.get(id))
        .or(() -> all().filter(each -> each.instance().id().equals(id)).findFirst())
        .filter(this::takesRequests)
        .map(OpenPick::new);
  }

  public synchronized List<Instance> usable() {
    return candidates().stream().map(Candidate::instance).toList();
  }

  private List<Candidate> candidates() {
    long now = clock.getAsLong();
    if (usable == null || usableUntilNanos - now <= 0) {
      usable = candidatesExcept(Set.of(), now);
      usableUntilNanos =
          now
              + known.values().stream()
                  .filter(each -> each.failures > 0)
                  .mapToLong(each -> each.restsUntilNanos - now)
                  .filter(left -> left > 0)
                  .reduce(REST_LONGEST.toNanos(), Math::min);
    }
    return usable;
  }

  private List<Candidate> candidatesExcept(Set<String> ids, long now) {
    List<Endpoint> possible =
        all().filter(each -> takesRequests(each) && !ids.contains(each.instance().id())).toList();
    List<Endpoint> trusted =
        apply(Instances::trusted, possible.stream().filter(each -> !each.isDead));
    if (trusted.isEmpty()) {
      // The fault may have been this caller's, and a rare try costs no request that could succeed.
      return List.copyOf(possible.stream().filter(each -> !each.rests(now)).toList());
    }
    List<Endpoint> best =
        apply(Instances::fittest, trusted.stream().filter(each -> !each.rests(now)));
    return best.isEmpty()
        ? List.of(Collections.min(trusted, Comparator.comparingLong(each -> each.lastFailure)))
        : List.copyOf(best);
  }

  private List<Endpoint> apply(UnaryOperator<List<Instances.Entry>> rule, Stream<Endpoint> to) {
    return rule.apply(to.map(each -> each.entry).toList()).stream()
        .map(entry -> Objects.requireNonNull(known.get(entry.instance().id())))
        .toList();
  }

  private boolean takesRequests(Endpoint endpoint) {
    return endpoint.instance().isAvailable() && wanted.test(endpoint.instance());
  }

  private final class OpenPick implements Pick {
    private final Endpoint endpoint;
    private final Instance instance;

    /** Whether it tries an instance that has failed before. */
    private final boolean isTry;

    private boolean failed;
    private boolean closed;

    OpenPick(Endpoint endpoint) {
      this.endpoint = endpoint;
      this.instance = endpoint.instance();
      this.isTry = endpoint.failures > 0;
      endpoint.outstanding++;
      if (isTry) {
        endpoint.tries++;
        usable = null;
      }
    }

    @Override
    public Instance instance() {
      return instance;
    }

    @Override
    public void answered(int status) {
      if (status >= 502 && status <= 504) {
        fail(true);
      } else {
        succeeded();
      }
    }

    @Override
    public void failed() {
      fail(false);
    }

    /**
     * @param isRefusal whether the instance has answered that it is unavailable
     */
    private void fail(boolean isRefusal) {
      synchronized (Endpoints.this) {
        if (failed || closed) {
          return;
        }
        failed = true;
        if (isRefusal && !isTry && ++endpoint.refusals < REFUSALS_MAX) {
          return;
        }
        usable = null;
        endpoint.lastFailure = ++failureCount;
        long now = clock.getAsLong();
        // A rest that has begun is for the picks before it as well.
        if (endpoint.failures == 0 || endpoint.restsUntilNanos - now <= 0) {
          endpoint.isDead |= isTry && !isRefusal && endpoint.entry.missing();
          Duration rest = Backoff.after(endpoint.failures++, REST_FIRST, REST_LONGEST, dice);
          endpoint.restsUntilNanos = now + rest.toNanos();
        }
      }
    }

    /** The first answer ends a try, because a stream can stay open for hours. */
    @Override
    public void succeeded() {
      synchronized (Endpoints.this) {
        if (!failed && !closed && (isTry || endpoint.failures == 0)) {
          if (isTry) {
            usable = null;
          }
          recovered(endpoint);
        }
      }
    }

    @Override
    public void close() {
      synchronized (Endpoints.this) {
        if (closed) {
          return;
        }
        closed = true;
        endpoint.outstanding--;
        if (isTry) {
          endpoint.tries--;
          usable = null;
        }
        if (endpoint.outstanding == 0) {
          removed.remove(instance.id());
          if (isLeaving(endpoint)) {
            onDrained.run();
          }
        }
      }
    }
  }

  private static void recovered(Endpoint endpoint) {
    endpoint.failures = 0;
    endpoint.refusals = 0;
    endpoint.isDead = false;
  }

  synchronized List<String> resting() {
    long now = clock.getAsLong();
    return ids(each -> each.rests(now));
  }

  /** An instance waits for the open picks if it drains, or no longer leads. */
  private boolean isLeaving(Endpoint endpoint) {
    return endpoint.instance().draining() || !wanted.test(endpoint.instance());
  }

  /** Returns the ids of the leaving instances that have open picks. */
  synchronized List<String> busy() {
    return ids(each -> each.outstanding > 0 && isLeaving(each));
  }

  private List<String> ids(Predicate<Endpoint> condition) {
    return known.values().stream()
        .filter(condition)
        .map(each -> each.instance().id())
        .sorted()
        .toList();
  }

  synchronized int outstanding(String id) {
    Endpoint endpoint = known.get(id);
    return endpoint == null ? 0 : endpoint.outstanding;
  }
}
