package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Counts how many seeds find each deliberate mistake, each in a JVM that has it.
 *
 * <pre>
 *   --seeds N         seeds from 0 on for each, until enough found it, and N at most (40);
 *                     up to ten times as many while none has found it
 *   --findings N      how many are enough (6)
 *   --preset P        for all mutants; all: presets in turn. Default: the one that finds it best
 *   MUTANT...         these only, see ServerMutant
 * </pre>
 *
 * <p>Prints for each: preset, seeds that found it, seeds per finding, first seed that found it, and
 * how often each rule was broken first. Exit status 0 if each was found, 1 if one was not, 2 for a
 * wrong option.
 */
public final class MutantMain {
  /** Some mutants need a rare race, and each change of the core moves it to another seed. */
  private static final int RARE_FACTOR = 10;

  private int seeds = 40;
  private int findings = 6;
  private String preset = "";
  private final List<ServerMutant> mutations = new ArrayList<>();

  private MutantMain() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    MutantMain main = new MutantMain();
    int status;
    try {
      main.parse(args);
      status = main.run(args) ? 0 : 1;
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      status = 2;
    }
    System.exit(status);
  }

  private void parse(String[] args) {
    for (int i = 0; i < args.length; i++) {
      if (!args[i].startsWith("--")) {
        mutations.add(ServerMutant.of(args[i]));
        continue;
      }
      if (i + 1 == args.length) {
        throw new IllegalArgumentException(args[i] + " needs a value");
      }
      switch (args[i++]) {
        case "--seeds" -> seeds = Integer.parseInt(args[i]);
        case "--findings" -> findings = Integer.parseInt(args[i]);
        case "--preset" -> preset = args[i];
        default -> throw new IllegalArgumentException("unknown option " + args[i - 1]);
      }
    }
  }

  private boolean run(String[] args) throws IOException, InterruptedException {
    if (!Mutant.ofThisJvm().isEmpty()) {
      return count(ServerMutant.of(Mutant.ofThisJvm()));
    }
    boolean allFound = true;
    for (ServerMutant mutation : mutations.isEmpty() ? ServerMutant.ALL : mutations) {
      allFound &= mutation.mutant().run(MutantMain.class, List.of(args)) == 0;
    }
    return allFound;
  }

  private boolean count(ServerMutant mutation) {
    int found = 0;
    int tried = 0;
    long first = -1;
    TreeMap<String, Integer> rules = new TreeMap<>();
    long began = System.nanoTime();
    while (tried < (found == 0 ? seeds * RARE_FACTOR : seeds) && found < findings) {
      long seed = tried++;
      Preset drawn =
          preset.isEmpty()
              ? mutation.preset()
              : preset.equals("all") ? Preset.ofSeed(seed) : Preset.ofName(preset);
      RunResult result = Simulation.run(SimConfig.draw(drawn, seed), seed, null);
      Violation violation = result.violation();
      if (violation != null) {
        found++;
        first = first < 0 ? seed : first;
        rules.merge(violation.rule(), 1, Integer::sum);
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%-30s %-10s %d of %d, %s, first %d, %s, %.1f s%n",
        mutation,
        preset.isEmpty() ? mutation.preset().optionName() : preset,
        found,
        tried,
        found == 0 ? "-" : String.format(Locale.ROOT, "%.1f", (double) tried / found),
        first,
        rules,
        (System.nanoTime() - began) / 1e9);
    return found > 0;
  }
}
