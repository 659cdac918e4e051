package io.quorate.server.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing scenario for as long as it violates the same rule. It removes random calls,
 * steps, servers and clients, resets limits and rounds times.
 *
 * <p>The seed decides everything that the scenario does not state, and any edit shifts those
 * choices. So the shrinker tries a smaller scenario with several seeds before it rejects it.
 */
final class Shrinker {
  private static final int SEEDS_TRIED = 3;

  /**
   * Used for edits that speed up all later runs, or that depend on which byte of a disk is damaged.
   */
  private static final int MORE_SEEDS_TRIED = 20;

  /** Granularities of times, coarsest first. */
  private static final long[] ROUND_NANOS = {
    100 * SimConfig.MILLI, 10 * SimConfig.MILLI, SimConfig.MILLI
  };

  /** Time between two steps, shortest first. */
  private static final long[] WAITS_NANOS = {
    0, 10 * SimConfig.MILLI, 100 * SimConfig.MILLI, 500 * SimConfig.MILLI, SimConfig.SECOND
  };

  private final int runsMax;
  private final Consumer<String> progress;
  private Scenario best;
  private RunResult broken;
  private int runs;

  /**
   * @param failed a run that violated a rule
   * @param runsMax the maximum number of runs for shrinking
   */
  Shrinker(RunResult failed, int runsMax, Consumer<String> progress) {
    this.runsMax = runsMax;
    this.progress = progress;
    this.best = Scenario.of(failed);
    this.broken = failed;
  }

  /** The smallest scenario found. */
  Scenario shrink() {
    endAtTheFailure();
    accept(best.withEvenDelays(), MORE_SEEDS_TRIED);
    reduce();
    if (!best.evenDelays()) {
      accept(best.withEvenDelays(), MORE_SEEDS_TRIED);
    }
    Scenario withDrawnCalls = best;
    RunResult brokenByThem = broken;
    callByStepsOnly();
    reduce();
    if (size() > withDrawnCalls.lines().size()) {
      best = withDrawnCalls;
      broken = brokenByThem;
    }
    roundTimes();
    plainValues();
    progress.accept("done after " + runs + " runs");
    return best.withNotes(
        broken.violation().rule() + ": " + broken.violation().getMessage(),
        "Run it: samples/bin/dev sim --scenario FILE");
  }

  private void reduce() {
    int before;
    do {
      before = size();
      fewerServers();
      fewerSteps();
      plainLimits();
      fewerCalls();
      shorterWaits();
      endAtTheFailure();
    } while (size() < before && runs < runsMax);
  }

  private int size() {
    return best.lines().size();
  }

  /** Takes {@code smaller} if it breaks the same rule, with its seed or another one. */
  private boolean accept(Scenario smaller) {
    return accept(smaller, smaller.hasDraws() ? MORE_SEEDS_TRIED : SEEDS_TRIED);
  }

  private boolean accept(Scenario smaller, int seeds) {
    for (int i = 0; i < seeds && runs < runsMax; i++) {
      // Try the seed that is known to fail first, then small seeds.
      Scenario candidate = i == 0 ? smaller : smaller.withSeed(i);
      RunResult result = breaks(candidate);
      if (result != null) {
        best = candidate.withSteps(result.done());
        broken = result;
        progress.accept(runs + " runs: " + size() + " lines, " + best.steps().size() + " steps");
        return true;
      }
    }
    return false;
  }

  private @Nullable RunResult breaks(Scenario candidate) {
    runs++;
    RunResult result =
        broken.sinceFoundedNanos() <= best.config().safetyNanos()
            ? Simulation.runFaultsOnly(candidate)
            : Simulation.run(candidate, null);
    boolean same = result.violation() != null && result.violation().rule().equals(best.rule());
    return same ? result : null;
  }

  /** Drops all steps after the failure. */
  private void endAtTheFailure() {
    long end = Math.max(SimConfig.MILLI, broken.sinceFoundedNanos());
    if (end < best.config().safetyNanos()) {
      accept(limit("safety-nanos", roundUp(end)));
    }
  }

  private static long roundUp(long nanos) {
    return (nanos / ROUND_NANOS[0] + 1) * ROUND_NANOS[0];
  }

  private Scenario limit(String name, long number) {
    return best.withConfig(ConfigParameters.with(best.config(), name, number));
  }

  /**
   * Replaces the random calls with write steps at the same times, which can then be removed one by
   * one.
   */
  private void callByStepsOnly() {
    List<Step> steps = new ArrayList<>(best.steps());
    for (Step write : broken.called()) {
      if (write.atNanos() > 0 && write.atNanos() <= broken.sinceFoundedNanos()) {
        steps.add(write);
      }
    }
    steps.sort(Comparator.comparingLong(Step::atNanos));
    accept(limit("calls", 0).withSteps(steps));
  }

  /** Leaves out ever smaller parts of the steps (delta debugging). */
  private void fewerSteps() {
    int parts = 2;
    while (!best.steps().isEmpty() && runs < runsMax) {
      int length = Math.max(1, (best.steps().size() + parts - 1) / parts);
      boolean smaller = false;
      for (int from = 0; from < best.steps().size(); ) {
        List<Step> rest = new ArrayList<>(best.steps());
        rest.subList(from, Math.min(rest.size(), from + length)).clear();
        if (accept(best.withSteps(rest))) {
          smaller = true;
        } else {
          from += length;
        }
      }
      if (length == 1 && !smaller) {
        return;
      }
      parts = smaller ? Math.max(2, parts - 1) : parts * 2;
    }
  }

  private void plainLimits() {
    SimConfig plain = SimConfig.plain();
    for (String name : ConfigParameters.names()) {
      boolean counted = name.equals("servers") || name.equals("observer-ids");
      boolean differs =
          ConfigParameters.get(best.config(), name) != ConfigParameters.get(plain, name);
      if (differs && !counted && !name.equals("safety-nanos") && !name.equals("clients")) {
        accept(limit(name, ConfigParameters.get(plain, name)));
      }
    }
  }

  /**
   * Removes the observers and as many voters as possible, together with the steps that target them.
   */
  private void fewerServers() {
    for (int servers = 1; servers < best.config().servers(); servers++) {
      Scenario fewer = limit("observer-ids", 0);
      fewer =
          fewer.withConfig(
              ConfigParameters.with(
                  ConfigParameters.with(fewer.config(), "spares", 0), "servers", servers));
      List<Step> steps = new ArrayList<>(best.steps());
      int last = servers;
      steps.removeIf(step -> !step.isPossibleWith(last));
      if (accept(fewer.withSteps(steps))) {
        return;
      }
    }
  }

  private void fewerCalls() {
    for (int clients = 1; clients < best.config().clients(); clients++) {
      List<Step> steps = new ArrayList<>();
      for (Step step : best.steps()) {
        steps.add(step.withClientsUpTo(clients));
      }
      if (accept(limit("clients", clients).withSteps(steps))) {
        break;
      }
    }
    while (best.config().calls() > 1 && accept(limit("calls", best.config().calls() / 2))) {
      // Keep halving.
    }
  }

  /** Shortens the wait before each step, which also moves all later steps forward. */
  private void shorterWaits() {
    for (int i = 0; i < best.steps().size(); i++) {
      long before = i == 0 ? 0 : best.steps().get(i - 1).atNanos();
      long wait = best.steps().get(i).atNanos() - before;
      for (long shorter : WAITS_NANOS) {
        int seeds = i == 0 ? MORE_SEEDS_TRIED : SEEDS_TRIED;
        if (shorter >= wait || accept(best.withSteps(earlier(i, wait - shorter)), seeds)) {
          break;
        }
      }
    }
  }

  private List<Step> earlier(int from, long nanos) {
    List<Step> steps = new ArrayList<>(best.steps());
    for (int i = from; i < steps.size(); i++) {
      steps.set(i, steps.get(i).at(steps.get(i).atNanos() - nanos));
    }
    return steps;
  }

  private void roundTimes() {
    for (int i = 0; i < best.steps().size(); i++) {
      for (long grain : ROUND_NANOS) {
        Step step = best.steps().get(i);
        long rounded = (step.atNanos() + grain / 2) / grain * grain;
        if (rounded == step.atNanos() || accept(replaced(i, step.at(rounded)))) {
          break;
        }
      }
    }
  }

  private void plainValues() {
    for (int i = 0; i < best.steps().size(); i++) {
      for (int value = 0; value < best.steps().get(i).values().size(); value++) {
        Step step = best.steps().get(i);
        for (String plain : step.kind().plainValues(value)) {
          if (plain.equals(step.values().get(value))
              || accept(replaced(i, step.with(value, plain)))) {
            break;
          }
        }
      }
    }
  }

  private Scenario replaced(int index, Step step) {
    List<Step> steps = new ArrayList<>(best.steps());
    steps.set(index, step);
    steps.sort(Comparator.comparingLong(Step::atNanos));
    return best.withSteps(steps);
  }
}
