package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's command.
 *
 * <pre>
 *   --seed S          one seed, decimal or 0x hexadecimal
 *   --seeds N         N seeds, from --from (0) on
 *   --minutes M       as many seeds as begin in M minutes
 *   --from S          the first of them
 *   --preset P        calm, net, crash, disk, clock, sync-storm, session, slow-disk, sick-disk, rot, divergence,
 *                     low-disk, wire, damage, losses, limits, crowd, swarm; all: in turn (default)
 *   --mutant M        with a deliberate mistake, see ServerMutant
 *   --threads T       seeds at a time; 1 (default) or more
 *   --keep-going      do not stop at the first failure
 *
 *   --shrink          makes a scenario of the seed, as small as it still fails
 *   --runs N          how many runs that may take; 1500 by default
 *   --out FILE        where to write the scenario; it is printed anyway
 *   --scenario FILE   runs a scenario; --mutant none leaves out the mistake that it names
 *   --log full        one line per event, with a legend
 * </pre>
 *
 * Exit status 0 if every run passed, 1 if one failed, 2 for a wrong option.
 */
public final class SimMain {
  private final PrintStream out;
  private long from;
  private long count = 1;
  private double minutes = Double.POSITIVE_INFINITY;
  private @Nullable Preset preset;
  private @Nullable String mutant;
  private int threads = 1;
  private int runs = 1_500;
  private boolean log;
  private boolean keepGoing;
  private boolean shrink;
  private @Nullable Path file;
  private @Nullable Path scenario;

  private SimMain(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] args) throws InterruptedException, IOException {
    SimMain main = new SimMain(System.out);
    int status;
    try {
      main.parse(args);
      String missing = main.missingMutant();
      status =
          missing.isEmpty()
              ? main.run() ? 0 : 1
              : ServerMutant.of(missing).mutant().run(SimMain.class, List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      status = 2;
    }
    System.exit(status);
  }

  private void parse(String[] args) {
    for (int i = 0; i < args.length; i++) {
      switch (args[i]) {
        case "--keep-going" -> keepGoing = true;
        case "--shrink" -> shrink = true;
        default -> {
          if (i + 1 == args.length) {
            throw new IllegalArgumentException(args[i] + " needs a value, or is no option");
          }
          take(args[i], args[++i]);
        }
      }
    }
  }

  private void take(String option, String value) {
    switch (option) {
      case "--seed" -> {
        from = Long.decode(value);
        count = 1;
      }
      case "--seeds" -> count = Long.decode(value);
      case "--minutes" -> {
        minutes = Double.parseDouble(value);
        count = Long.MAX_VALUE;
      }
      case "--from" -> from = Long.decode(value);
      case "--preset" -> preset = value.equals("all") ? null : Preset.ofName(value);
      case "--mutant" -> mutant = value;
      case "--threads" -> threads = Integer.parseInt(value);
      case "--runs" -> runs = Integer.parseInt(value);
      case "--log" -> log = value.equals("full");
      case "--out" -> file = Path.of(value);
      case "--scenario" -> scenario = Path.of(value);
      default -> throw new IllegalArgumentException("unknown option " + option);
    }
  }

  private boolean run() throws InterruptedException, IOException {
    if (log) {
      out.println(Trace.legend());
    }
    if (count == 1 || scenario != null) {
      RunResult result = runOne();
      tell(result);
      if (shrink && !result.passed()) {
        shrink(result);
      }
      return result.passed();
    }
    return new SeedBatch(
            new SeedBatch.Plan(from, count, minutes * 60, preset, threads, keepGoing), out)
        .run();
  }

  /** The requested mutant, unless this JVM already has it. Empty if there is none. */
  private String missingMutant() throws IOException {
    String wanted = mutant;
    if (wanted == null) {
      wanted = scenario == null ? "" : Scenario.parse(Files.readAllLines(scenario)).mutant();
    }
    return wanted.equals("none") || wanted.equals(Mutant.ofThisJvm()) ? "" : wanted;
  }

  /**
   * Runs a scenario. It fails if the run violates another rule than the one that the scenario
   * names.
   */
  private static RunResult runScenario(Scenario told, @Nullable PrintStream trace) {
    RunResult result = Simulation.run(told, trace);
    Violation violation = result.violation();
    if (violation != null && !told.rule().isEmpty() && !violation.rule().equals(told.rule())) {
      throw new IllegalArgumentException("expected to break " + told.rule() + ", found " + result);
    }
    return result;
  }

  private RunResult runOne() throws IOException {
    PrintStream trace = log ? out : null;
    if (scenario != null) {
      return runScenario(Scenario.parse(Files.readAllLines(scenario)), trace);
    }
    Preset own = preset == null ? Preset.ofSeed(from) : preset;
    return Simulation.run(SimConfig.draw(own, from), from, trace);
  }

  private void tell(RunResult result) {
    out.println(result.config());
    out.println("marks: " + result.coverage());
    out.println(result);
    if (result.violation() != null && result.violation().getCause() != null) {
      result.violation().getCause().printStackTrace(out);
    }
  }

  private void shrink(RunResult failed) throws IOException {
    Scenario smallest = new Shrinker(failed, runs, out::println).shrink();
    out.println();
    smallest.lines().forEach(out::println);
    if (file != null) {
      Files.write(file, smallest.lines());
    }
  }
}
