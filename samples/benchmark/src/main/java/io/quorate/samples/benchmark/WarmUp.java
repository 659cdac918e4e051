package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** Loads one set of processes before each workload, as {@code docs/figures.md} describes. */
final class WarmUp {
  /** A smaller difference between two rounds is noise. */
  private static final double FASTER = 1.05;

  /** The JVM optimizes a method after at most so many calls ({@code Tier4CompileThreshold}). */
  private static final long WARM_OPERATIONS = 15_000;

  /** A slow workload counts as compiled after this many rounds, even with fewer operations. */
  private static final int WARM_ROUNDS_MAX = 15;

  /** The warm-up of new processes, in rounds. */
  private static final int FIRST_WARM_UP = 30;

  /** The warm-up of their next workloads, which share most of their code with the first one. */
  private static final int NEXT_WARM_UP = 15;

  /** The warm-up for orders, in rounds. Their 192 threads leave the compilers little time. */
  private static final int ORDERS_WARM_UP = 75;

  /** The rounds of a fleet's warm-up. They are few, because real callers are new processes. */
  private static final int FLEET_WARM_UP = 6;

  /** The first warm-up for queues, in rounds. Four JVMs have much code to compile. */
  private static final int QUEUE_WARM_UP = 60;

  /** The warm-up for each further load of a recipe, in rounds. It takes other branches. */
  private static final int RECIPE_WARM_UP = 5;

  private final Processes processes;
  private final long millis;
  private final PrintStream out;
  private boolean hasLatencies;
  private boolean hasBusyLock;

  /**
   * @param millis the length of a round
   */
  WarmUp(Processes processes, long millis, PrintStream out) {
    this.processes = processes;
    this.millis = millis;
    this.out = out;
  }

  void before(Workload workload, List<Side> sides) throws IOException, InterruptedException {
    Group group = workload.group;
    if (group.isDelayed() && (group.unit == Workload.Unit.LATENCY || group == Group.CACHED)) {
      if (group != Group.COLD) {
        processes.warmUp(workload, sides, millis * (hasLatencies ? NEXT_WARM_UP : FIRST_WARM_UP));
        hasLatencies = true;
      }
      return;
    }
    // One side at a time, because a busy side leaves no processor for the compilers of another.
    for (Side side : sides) {
      alone(workload, side, !processes.hasRun(side));
    }
    hasBusyLock |= group.isBusy();
  }

  private void alone(Workload workload, Side side, boolean isNew)
      throws IOException, InterruptedException {
    switch (workload.group) {
      case BUSY, BUSY_WAIT ->
          run(
              Workload.of(BusyWorkloads.WARM_UP),
              side,
              hasBusyLock ? 0 : isNew ? FIRST_WARM_UP : NEXT_WARM_UP);
      case ORDERS -> run(workload, side, ORDERS_WARM_UP);
      case ASK -> run(Workload.of(AskWorkloads.WARM_UP), side, isNew ? FIRST_WARM_UP : 0);
      case SHARED -> run(workload, side, isNew ? FIRST_WARM_UP : RECIPE_WARM_UP);
      case QUEUE, QUEUE_IDLE, BACKLOG -> run(workload, side, isNew ? QUEUE_WARM_UP : NEXT_WARM_UP);
      case FLEET -> {
        for (int done = 0; done < FLEET_WARM_UP; done++) {
          processes.run(FleetWorkloads.warmUp(done), side, -done, millis);
        }
      }
      default -> {
        if (workload.group.unit == Workload.Unit.RATE) {
          untilSteady(workload, side);
        }
      }
    }
  }

  private void run(Workload workload, Side side, int rounds)
      throws IOException, InterruptedException {
    if (rounds > 0) {
      processes.run(workload, side, 0, millis * rounds);
    }
  }

  /** Repeats a workload until the JVM has compiled it and it no longer becomes faster. */
  private void untilSteady(Workload workload, Side side) throws IOException, InterruptedException {
    double best = 0;
    long operations = 0;
    int steadyRounds = 0;
    boolean compiled = false;
    for (int done = 0; !compiled || steadyRounds < 2; done++) {
      Measured measured = processes.run(workload, side, -done, millis);
      operations += measured.count();
      compiled = operations >= WARM_OPERATIONS || done + 1 >= WARM_ROUNDS_MAX;
      double rate = measured.count() == 0 ? 0 : measured.perSecond();
      steadyRounds = rate > best * FASTER ? 0 : steadyRounds + 1;
      best = Math.max(best, rate);
      out.print(".");
      out.flush();
    }
  }
}
