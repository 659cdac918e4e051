package io.quorate.server.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs many seeds on several threads. Prints the progress every few seconds, and prints each
 * failure with the command that reproduces it.
 */
final class SeedBatch {
  private static final double PROGRESS_SECONDS = 5;

  /**
   * The seeds to run.
   *
   * @param count the maximum number of seeds
   * @param secondsMax no seed starts after this time
   * @param preset null to use all presets in turn
   * @param keepGoing whether to continue after a failure
   */
  record Plan(
      long from,
      long count,
      double secondsMax,
      @Nullable Preset preset,
      int threads,
      boolean keepGoing) {}

  private final Plan plan;
  private final PrintStream out;
  private final AtomicLong next;
  private final Totals totals = new Totals();
  private final long beganNanos = System.nanoTime();
  private double toldAtSeconds;

  SeedBatch(Plan plan, PrintStream out) {
    this.plan = plan;
    this.out = out;
    next = new AtomicLong(plan.from());
  }

  /** Whether every seed passed. */
  boolean run() throws InterruptedException {
    List<Thread> workers = new ArrayList<>();
    for (int i = 1; i < plan.threads(); i++) {
      Thread worker = new Thread(this::work, "sim-" + i);
      worker.start();
      workers.add(worker);
    }
    work();
    for (Thread worker : workers) {
      worker.join();
    }
    out.println(totals.tables(seconds()));
    boolean stoppedEarly = totals.failed() > 0 || seconds() >= plan.secondsMax();
    if (!stoppedEarly && totals.runs() < plan.count()) {
      out.println("FAIL only " + totals.runs() + " of " + plan.count() + " seeds came to an end");
      return false;
    }
    return totals.failed() == 0;
  }

  private double seconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  private void work() {
    while (seconds() < plan.secondsMax() && (plan.keepGoing() || totals.failed() == 0)) {
      long seed = next.getAndIncrement();
      if (seed - plan.from() >= plan.count()) {
        return;
      }
      Preset preset = plan.preset() == null ? Preset.ofSeed(seed) : plan.preset();
      report(Simulation.run(SimConfig.draw(preset, seed), seed, null));
    }
  }

  private synchronized void report(RunResult result) {
    totals.add(result);
    if (!result.passed()) {
      out.println(result.config());
      out.println(result);
    }
    if (seconds() - toldAtSeconds > PROGRESS_SECONDS) {
      toldAtSeconds = seconds();
      out.println(totals.progress(toldAtSeconds));
    }
  }
}
