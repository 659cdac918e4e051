package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A run as text: what happens to the ensemble and when, and the limits that matter. The seed
 * determines the rest, for example delays and election timeouts.
 *
 * <pre>
 *   # comment
 *   seed 7                      for everything that no line says
 *   even-delays                 each message and each disk operation takes the same time
 *   mutant ack-before-fsync     the deliberate mistake that it shows
 *   breaks Z10 CommittedNeverLost
 *   limit clients 2             a number of SimConfig that differs from SimConfig.plain()
 *   upgrade                     servers may become newer programs as they restart
 *   near-limits                 epochs and counters of zxids begin near their ends
 *   over-budget                 more than a minority may lose their disks
 *   at 0.25 write client=100    seconds since the ensemble was founded; StepKind lists the steps
 * </pre>
 */
record Scenario(
    long seed,
    boolean evenDelays,
    String mutant,
    String rule,
    SimConfig config,
    List<Step> steps,
    List<String> notes) {

  /** Returns a scenario that replays the given run exactly. */
  static Scenario of(RunResult result) {
    String rule = result.violation() == null ? "" : result.violation().rule();
    return new Scenario(
        result.seed(), false, Mutant.ofThisJvm(), rule, result.config(), result.done(), List.of());
  }

  /** Returns a copy with another seed, which also changes the random choices of single steps. */
  Scenario withSeed(long other) {
    List<Step> drawnAnew = steps.stream().map(step -> step.withDraw(other)).toList();
    return new Scenario(other, evenDelays, mutant, rule, config, drawnAnew, notes);
  }

  Scenario withEvenDelays() {
    return new Scenario(seed, true, mutant, rule, config, steps, notes);
  }

  boolean hasDraws() {
    return steps.stream().anyMatch(Step::hasDraw);
  }

  Scenario withConfig(SimConfig other) {
    return new Scenario(seed, evenDelays, mutant, rule, other, steps, notes);
  }

  Scenario withSteps(List<Step> others) {
    return new Scenario(seed, evenDelays, mutant, rule, config, List.copyOf(others), notes);
  }

  Scenario withNotes(String... others) {
    return new Scenario(seed, evenDelays, mutant, rule, config, steps, List.of(others));
  }

  /** Schedules all steps relative to now. Call it when the ensemble has been founded. */
  void begin(Simulation run) {
    for (Step step : steps) {
      run.scheduler().after(step.atNanos(), () -> run.act(step.kind(), step.values().toArray()));
    }
  }

  static Scenario parse(List<String> lines) {
    long seed = 0;
    boolean evenDelays = false;
    String mutant = "";
    String rule = "";
    boolean upgrade = false;
    boolean nearLimits = false;
    boolean overBudget = false;
    TreeMap<String, Long> limits = new TreeMap<>();
    List<Step> steps = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.trim().split("\\s+", 2);
      String rest = words.length > 1 ? words[1] : "";
      switch (words[0]) {
        case "" -> {}
        case "#" -> notes.add(rest);
        case "seed" -> seed = Long.decode(rest);
        case "even-delays" -> evenDelays = true;
        case "mutant" -> mutant = rest;
        case "breaks" -> rule = rest;
        case "upgrade" -> upgrade = true;
        case "near-limits" -> nearLimits = true;
        case "over-budget" -> overBudget = true;
        case "limit" -> limit(rest, limits);
        case "at" -> steps.add(Step.parse(line));
        default -> throw new IllegalArgumentException("no such line in a scenario: " + line);
      }
    }
    SimConfig config =
        ConfigParameters.with(SimConfig.plain(upgrade, nearLimits, overBudget), limits);
    return new Scenario(seed, evenDelays, mutant, rule, config, steps, notes);
  }

  private static void limit(String text, TreeMap<String, Long> limits) {
    String[] words = text.split("\\s+");
    if (words.length != 2) {
      throw new IllegalArgumentException("a limit is: limit NAME NUMBER, found limit " + text);
    }
    ConfigParameters.get(SimConfig.plain(), words[0]);
    limits.put(words[0], Long.decode(words[1]));
  }

  /** The lines of the scenario file. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    notes.forEach(note -> lines.add("# " + note));
    lines.add("seed " + seed);
    if (evenDelays) {
      lines.add("even-delays");
    }
    if (!mutant.isEmpty()) {
      lines.add("mutant " + mutant);
    }
    if (!rule.isEmpty()) {
      lines.add("breaks " + rule);
    }
    for (String name : ConfigParameters.names()) {
      if (ConfigParameters.get(config, name) != ConfigParameters.get(SimConfig.plain(), name)) {
        lines.add("limit " + name + " " + ConfigParameters.get(config, name));
      }
    }
    if (config.faults().upgrade()) {
      lines.add("upgrade");
    }
    if (config.faults().nearLimits()) {
      lines.add("near-limits");
    }
    if (config.faults().overBudget()) {
      lines.add("over-budget");
    }
    steps.forEach(step -> lines.add(step.toString()));
    return lines;
  }
}
