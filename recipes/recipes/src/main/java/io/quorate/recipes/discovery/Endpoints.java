package io.quorate.recipes.discovery;

import io.quorate.recipes.internal.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The instances of a service with the picks and failures of this process.
 *
 * <p>An instance that has failed rests, for longer after each failure in a row. Then one pick at a
 * time tries it, and a success ends the row. If all instances rest, the one whose rest ends first
 * is picked, because the failures may be the caller's own.
 *
 * <p>Thread-safe. One lock guards everything, also in {@link Pick}.
 */
final class Endpoints {
  static final Duration REST_FIRST = Duration.ofSeconds(10);
  static final Duration REST_LONGEST = Duration.ofMinutes(1);

  /** An instance, and the zxid at which it was registered. */
  record Known(Instance instance, long czxid) {}

  static final class Endpoint {
    Known known;
    int outstanding;

    /** In a row. */
    int failures;

    /** Open picks that try it after a failure. */
    int tries;

    long restsUntilNanos;

    Endpoint(Known known) {
      this.known = known;
    }

    boolean rests(long now) {
      return failures > 0 && (restsUntilNanos - now > 0 || tries > 0);
    }
  }

  private final Strategy.Chooser chooser;
  private final LongSupplier clock;
  private final LongSupplier dice;
  private TreeMap<String, Endpoint> all = new TreeMap<>();

  /**
   * @param clock monotonic nanoseconds
   * @param dice random bits
   */
  Endpoints(Strategy strategy, LongSupplier clock, LongSupplier dice) {
    this.chooser = strategy.chooser(dice);
    this.clock = clock;
    this.dice = dice;
  }

  synchronized void replace(Collection<Known> instances) {
    TreeMap<String, Endpoint> next = new TreeMap<>();
    for (Known each : instances) {
      Endpoint endpoint = all.getOrDefault(each.instance().id(), new Endpoint(each));
      if (endpoint.known.czxid() != each.czxid()) {
        endpoint.failures = 0;
      }
      endpoint.known = each;
      next.put(each.instance().id(), endpoint);
    }
    all = next;
  }

  synchronized Pick pick(String service) {
    return pickExcept(Set.of()).orElseThrow(() -> none(service));
  }

  private NoInstanceException none(String service) {
    long draining = all.values().stream().filter(it -> it.known.instance().draining()).count();
    return new NoInstanceException(
        service,
        all.isEmpty()
            ? "it has none"
            : "%d draining, %d DOWN".formatted(draining, all.size() - draining));
  }

  synchronized Optional<Pick> pickExcept(Set<String> ids) {
    List<Endpoint> available =
        all.values().stream()
            .filter(each -> each.known.instance().isAvailable())
            .filter(each -> !ids.contains(each.known.instance().id()))
            .toList();
    if (available.isEmpty()) {
      return Optional.empty();
    }
    Endpoint chosen = choose(available);
    chosen.outstanding++;
    boolean isTry = chosen.failures > 0;
    chosen.tries += isTry ? 1 : 0;
    return Optional.of(new Pick(this, chosen, isTry));
  }

  private Endpoint choose(List<Endpoint> available) {
    long now = clock.getAsLong();
    List<Endpoint> best = available.stream().filter(each -> !each.rests(now)).toList();
    if (best.isEmpty()) {
      Endpoint first = available.get(0);
      for (Endpoint each : available) {
        first = each.restsUntilNanos - first.restsUntilNanos < 0 ? each : first;
      }
      return first;
    }
    best = Instances.healthiest(best, each -> each.known.instance());
    List<Candidate> candidates = new ArrayList<>();
    best.forEach(each -> candidates.add(new Candidate(each.known.instance(), each.outstanding)));
    Candidate choice = chooser.choose(candidates);
    int index = candidates.indexOf(choice);
    if (index < 0) {
      throw new IllegalStateException(
          "a strategy chose what was no candidate: " + choice.instance().id());
    }
    return best.get(index);
  }

  synchronized void failed(Pick pick) {
    long now = clock.getAsLong();
    Endpoint endpoint = pick.endpoint;
    boolean counts = !pick.failed && !pick.closed;
    pick.failed = true;
    // A rest that has begun is for the picks before it as well.
    if (counts && (endpoint.failures == 0 || endpoint.restsUntilNanos - now <= 0)) {
      Duration rest = Backoff.after(endpoint.failures++, REST_FIRST, REST_LONGEST, dice);
      endpoint.restsUntilNanos = now + rest.toNanos();
    }
  }

  synchronized void closed(Pick pick) {
    if (pick.closed) {
      return;
    }
    pick.closed = true;
    Endpoint endpoint = pick.endpoint;
    endpoint.outstanding--;
    endpoint.tries -= pick.isTry ? 1 : 0;
    if (pick.isTry && !pick.failed) {
      endpoint.failures = 0;
    }
  }

  synchronized List<String> resting() {
    long now = clock.getAsLong();
    return all.values().stream()
        .filter(each -> each.rests(now))
        .map(each -> each.known.instance().id())
        .toList();
  }

  synchronized int outstanding(String id) {
    Endpoint endpoint = all.get(id);
    return endpoint == null ? 0 : endpoint.outstanding;
  }
}
