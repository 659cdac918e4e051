package io.quorate.recipes.discovery;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Picks one of several instances. You can use a strategy for several {@link Discovery} objects,
 * because each of them has its own {@link Chooser}.
 *
 * <p>Strategies compose: {@code Strategy.leastOutstanding().preferZone("a")}.
 */
@FunctionalInterface
public interface Strategy {

  /**
   * {@return a new chooser for one discovery object}
   *
   * @param dice returns random bits
   */
  Chooser chooser(LongSupplier dice);

  /**
   * Picks the instances for one discovery object. It is called under a lock, so it must not wait.
   */
  @FunctionalInterface
  interface Chooser {
    /**
     * Picks an instance.
     *
     * @param candidates at least one, in order of the ids
     * @return one of them
     */
    Candidate choose(List<Candidate> candidates);
  }

  /** {@return a strategy that picks each instance with the same probability} */
  static Strategy random() {
    return dice -> candidates -> any(dice, candidates);
  }

  /** {@return a strategy that picks one instance after the other, in order of the ids} */
  static Strategy roundRobin() {
    return dice ->
        remembering(
            (last, all) -> first(all, id -> id.compareTo(last) > 0).orElseGet(() -> all.get(0)));
  }

  /** {@return a strategy that picks at random, in proportion to the weights} */
  static Strategy weighted() {
    return dice -> new WeightedChooser(dice)::choose;
  }

  /** {@return a strategy that picks the instance with the fewest open calls per weight} */
  static Strategy leastOutstanding() {
    // The load with one more request. It is infinite for weight 0, where the requests alone decide.
    Comparator<Candidate> byLoad =
        Comparator.comparingDouble(
                (Candidate each) -> (each.outstanding() + 1.0) / each.instance().effectiveWeight())
            .thenComparingInt(each -> each.instance().weight() == 0 ? each.outstanding() : 0);
    return dice ->
        candidates -> {
          Candidate least = Collections.min(candidates, byLoad);
          return any(
              dice, candidates.stream().filter(each -> byLoad.compare(each, least) == 0).toList());
        };
  }

  /** {@return a strategy that picks a random instance and keeps it while that is possible} */
  static Strategy sticky() {
    return sticky(random());
  }

  /**
   * {@return a strategy that keeps its instance while that is possible}
   *
   * @param first picks the instance to keep
   */
  static Strategy sticky(Strategy first) {
    Objects.requireNonNull(first, "first");
    return dice -> {
      Chooser chooser = first.chooser(dice);
      return remembering(
          (last, all) -> first(all, last::equals).orElseGet(() -> chooser.choose(all)));
    };
  }

  /**
   * {@return this strategy with a preference for a zone}
   *
   * @param zone other instances are picked only if this zone has no candidate
   */
  default Strategy preferZone(String zone) {
    return prefer(instance -> instance.zone().equals(zone));
  }

  /**
   * {@return this strategy with a preference for some instances}
   *
   * @param condition other instances are picked only if no candidate fulfils it
   */
  default Strategy prefer(Predicate<? super Instance> condition) {
    return dice -> {
      Chooser chooser = chooser(dice);
      return candidates -> {
        List<Candidate> preferred =
            candidates.stream().filter(each -> condition.test(each.instance())).toList();
        return chooser.choose(preferred.isEmpty() ? candidates : preferred);
      };
    };
  }

  private static Candidate any(LongSupplier dice, List<Candidate> candidates) {
    return candidates.get((int) Long.remainderUnsigned(dice.getAsLong(), candidates.size()));
  }

  private static Optional<Candidate> first(List<Candidate> candidates, Predicate<String> ofId) {
    return candidates.stream().filter(each -> ofId.test(each.instance().id())).findFirst();
  }

  /** Passes the id of the last choice to each choice. */
  private static Chooser remembering(BiFunction<String, List<Candidate>, Candidate> choice) {
    AtomicReference<String> last = new AtomicReference<>("");
    return candidates -> {
      Candidate chosen = choice.apply(last.get(), candidates);
      last.set(chosen.instance().id());
      return chosen;
    };
  }
}
