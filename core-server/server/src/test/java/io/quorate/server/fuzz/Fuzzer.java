package io.quorate.server.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cases of one target on a separate thread, and checks the time and the allocations of
 * each case.
 */
public final class Fuzzer {
  private static final int CASE_MILLIS_MAX = 20_000;
  private static final int POLL_MILLIS = 50;
  private static final int WAITING_FACTOR = 20;

  private final FuzzTarget target;
  private final int caseMillisMax;
  private final ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final TreeMap<String, Finding> findings = new TreeMap<>();
  private long taken;
  private long refused;

  /** The seed of the running case. It is volatile for the watchdog. */
  private volatile long caseSeed;

  private volatile long caseBegunNanos;
  private volatile long caseBegunCpuNanos;

  public Fuzzer(FuzzTarget target) {
    this(target, CASE_MILLIS_MAX);
  }

  Fuzzer(FuzzTarget target, int caseMillisMax) {
    this.target = target;
    this.caseMillisMax = caseMillisMax;
  }

  /** The number of cases whose input was accepted. */
  public long taken() {
    return taken;
  }

  /** Cases that were refused as documented. */
  public long refused() {
    return refused;
  }

  /** Returns one finding of each kind. */
  public synchronized List<Finding> findings() {
    return new ArrayList<>(findings.values());
  }

  /** Runs the cases of a seed while {@code more} is true. Stops if a case hangs. */
  public void run(long seed, BooleanSupplier more) throws InterruptedException {
    SplittableRandom seeds = new SplittableRandom(seed);
    watched(
        () -> {
          while (more.getAsBoolean()) {
            runCase(seeds.nextLong());
          }
        });
  }

  /** Runs a single case. */
  public void runOne(long onlyCase) throws InterruptedException {
    watched(() -> runCase(onlyCase));
  }

  private void watched(Runnable cases) throws InterruptedException {
    caseBegunNanos = System.nanoTime();
    caseBegunCpuNanos = 0;
    Thread worker = new Thread(cases, "fuzz-" + target.name());
    worker.setDaemon(true); // a hanging case must not keep the JVM alive
    worker.start();
    while (worker.isAlive()) {
      worker.join(POLL_MILLIS);
      if (worker.isAlive()
          && isTooLong(memory.getThreadCpuTime(worker.getId()) - caseBegunCpuNanos)) {
        AssertionError hang = new AssertionError("no end after " + caseMillisMax + " ms");
        hang.setStackTrace(worker.getStackTrace());
        note(new Finding(target.name(), caseSeed, hang));
        return;
      }
    }
  }

  /**
   * Uses processor time, because the machine may be busy. A blocked case is caught by elapsed time.
   */
  private boolean isTooLong(long cpuNanos) {
    long nanosMax = TimeUnit.MILLISECONDS.toNanos(caseMillisMax);
    return cpuNanos > nanosMax || System.nanoTime() - caseBegunNanos > WAITING_FACTOR * nanosMax;
  }

  private void runCase(long seed) {
    caseSeed = seed;
    caseBegunNanos = System.nanoTime();
    caseBegunCpuNanos = memory.getCurrentThreadCpuTime();
    Throwable problem = attempt(seed, true);
    if (problem instanceof AllocatedTooMuch) {
      problem = attempt(seed, false); // repeat it without the cost of class loading
    }
    if (problem != null) {
      note(new Finding(target.name(), seed, problem));
    }
  }

  private static final class AllocatedTooMuch extends AssertionError {
    private static final long serialVersionUID = 1;

    AllocatedTooMuch(long allowed, long found) {
      super("at most %d bytes allocated expected, found %d".formatted(allowed, found));
    }
  }

  private @Nullable Throwable attempt(long seed, boolean counts) {
    try {
      long before = memory.getCurrentThreadAllocatedBytes();
      boolean took = target.run(new Damage(seed));
      long allocated = memory.getCurrentThreadAllocatedBytes() - before;
      if (counts && took) {
        taken++;
      } else if (counts) {
        refused++;
      }
      return allocated > target.allocatedBytesMax()
          ? new AllocatedTooMuch(target.allocatedBytesMax(), allocated)
          : null;
    } catch (Throwable e) {
      return e;
    }
  }

  private synchronized void note(Finding finding) {
    findings.putIfAbsent(finding.kind(), finding);
  }
}
