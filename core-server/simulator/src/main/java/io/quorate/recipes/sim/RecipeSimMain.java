package io.quorate.recipes.sim;

import io.quorate.recipes.history.Kind;
import io.quorate.server.sim.SimEnvironment;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command that runs the recipes in the simulator.
 *
 * <pre>
 *   --seed S          one seed, decimal or 0x hexadecimal
 *   --seeds N         N seeds, from --from (0) on
 *   --from S          the first of them
 *   --preset P        of faults, see samples/bin/dev sim; all: in turn (default)
 *   --job NAME        partition, cached-lock, semaphore, turns, schedule, queue or rollout, instead of the default
 *   --threads T       seeds at a time; 1 (default) or more
 *   --mutant M        a deliberate mistake, see SimMutant
 *   --log full        one line per event
 *   --keep-going      do not stop at the first failure
 *   --minutes M       run seeds for that time, but no more than --seeds
 * </pre>
 *
 * Exit status 0 if every seed passed, 1 if one failed, 2 for a wrong option.
 */
public final class RecipeSimMain {
  private final PrintStream out;
  private long from;
  private long count;
  private @Nullable String preset;
  private @Nullable String job;
  private @Nullable String mutant;
  private int threads = 1;
  private long endNanos = System.nanoTime() + Duration.ofDays(365).toNanos();
  private boolean log;
  private boolean keepGoing;

  private RecipeSimMain(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    RecipeSimMain main = new RecipeSimMain(System.out);
    int status;
    try {
      main.parse(args);
      status = main.mutant == null ? main.run() : runMutant(main.mutant, args);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      status = 2;
    }
    System.exit(status);
  }

  /** Repeats the command without the mutant option, in a JVM that has the mutant. */
  private static int runMutant(String name, String[] args)
      throws IOException, InterruptedException {
    List<String> others = new ArrayList<>(List.of(args));
    int at = others.indexOf("--mutant");
    others.subList(at, at + 2).clear();
    return SimMutant.ofName(name).run(RecipeSimMain.class, others);
  }

  private void parse(String[] args) {
    for (int i = 0; i < args.length; i++) {
      String option = args[i];
      if (option.equals("--keep-going")) {
        keepGoing = true;
        continue;
      }
      if (i + 1 == args.length) {
        throw new IllegalArgumentException(option + " needs a value");
      }
      String value = args[++i];
      switch (option) {
        case "--seed" -> {
          from = Long.decode(value);
          count = 1;
        }
        case "--seeds" -> count = Long.decode(value);
        case "--from" -> from = Long.decode(value);
        case "--preset" -> preset = value.equals("all") ? null : value;
        case "--job" -> job = value;
        case "--threads" -> threads = Integer.parseInt(value);
        case "--minutes" ->
            endNanos = System.nanoTime() + Duration.ofMinutes(Long.parseLong(value)).toNanos();
        case "--mutant" -> mutant = value;
        case "--log" -> log = value.equals("full");
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
    if (count == 0) {
      count = List.of(args).contains("--minutes") ? Integer.MAX_VALUE : 1;
    }
  }

  private int run() throws InterruptedException {
    try (Totals totals = new Totals()) {
      return run(totals);
    }
  }

  private int run(Totals totals) throws InterruptedException {
    long began = System.nanoTime();
    AtomicLong next = new AtomicLong(from);
    List<Thread> workers = new ArrayList<>();
    for (int i = 1; i < threads; i++) {
      Thread worker = new Thread(() -> work(next, totals), "sim-" + i);
      worker.start();
      workers.add(worker);
    }
    work(next, totals);
    for (Thread worker : workers) {
      worker.join();
    }
    out.println(totals.text((System.nanoTime() - began) / 1e9));
    return totals.failed == 0 && totals.runs > 0 ? 0 : 1;
  }

  private void work(AtomicLong next, Totals totals) {
    while (keepGoing || totals.failed() == 0) {
      long seed = next.getAndIncrement();
      if (seed >= from + count || System.nanoTime() - endNanos > 0) {
        return;
      }
      SimEnvironment.Outcome outcome = totals.run(seed, preset, job, log ? out : null);
      synchronized (totals) {
        if (count == 1 || outcome.rule() != null) {
          out.println(outcome.text());
        }
        if (outcome.rule() != null) {
          out.printf(
              "     replay: samples/bin/dev recipe-sim --seed 0x%x --preset %s%s --log full%n",
              seed, outcome.preset(), job == null ? "" : " --job " + job);
        } else if (totals.runs % 100 == 0) {
          out.println(totals.runs + " seeds, " + totals.failed + " failed");
        }
      }
    }
  }

  /** Sums over a batch. */
  static final class Totals implements AutoCloseable {
    private final LoggedErrors errors = new LoggedErrors();
    private final EnumMap<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final EnumMap<Mark, Long> marks = new EnumMap<>(Mark.class);
    private long runs;
    private long failed;
    private long steps;
    private long lostWithSession;

    /** Runs a seed and counts what happened in it. */
    SimEnvironment.Outcome run(
        long seed, @Nullable String preset, @Nullable String job, @Nullable PrintStream log) {
      List<RecipeWorkload> made = new ArrayList<>();
      SimEnvironment.Outcome outcome =
          SimEnvironment.run(
              seed,
              preset,
              environment -> {
                RecipeWorkload workload = RecipeWorkload.of(environment, job);
                made.add(workload);
                errors.listenFor(workload.monitor());
                return workload;
              },
              log);
      made.get(0).close();
      add(outcome, made.get(0).monitor());
      return outcome;
    }

    @Override
    public void close() {
      errors.close();
    }

    private synchronized void add(SimEnvironment.Outcome outcome, RecipeMonitor monitor) {
      runs++;
      failed += outcome.rule() == null ? 0 : 1;
      steps += outcome.steps();
      for (Mark mark : Mark.values()) {
        marks.merge(mark, (long) monitor.reached(mark), Long::sum);
      }
      lostWithSession += monitor.lostWithSession();
      for (Kind kind : Kind.values()) {
        counts.merge(kind, (long) monitor.count(kind), Long::sum);
      }
    }

    synchronized long failed() {
      return failed;
    }

    synchronized long count(Kind kind) {
      return counts.getOrDefault(kind, 0L);
    }

    synchronized long lostWithSession() {
      return lostWithSession;
    }

    /** How often a process joined, left, died or lost its session. */
    synchronized long joinsAndLosses() {
      return Stream.of(Kind.JOINING, Kind.LEAVING, Kind.DIED, Kind.SESSION_LOST)
          .mapToLong(this::count)
          .sum();
    }

    synchronized long reached(Mark mark) {
      return marks.getOrDefault(mark, 0L);
    }

    synchronized String text(double seconds) {
      EnumMap<Kind, Long> happened = new EnumMap<>(counts);
      happened.values().removeIf(count -> count == 0);
      marks.values().removeIf(count -> count == 0);
      return String.format(
          Locale.ROOT,
          "%d seeds, %d failed, %d events in %.1f s%njoins and losses=%d, lost"
              + " with their session=%d, %s%nreached %s",
          runs,
          failed,
          steps,
          seconds,
          joinsAndLosses(),
          lostWithSession,
          happened,
          marks);
    }
  }
}
