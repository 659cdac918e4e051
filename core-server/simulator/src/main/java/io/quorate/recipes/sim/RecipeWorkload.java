package io.quorate.recipes.sim;

import io.quorate.recipes.history.Kind;
import io.quorate.server.sim.Application;
import io.quorate.server.sim.SimEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run in which several processes use the recipes together while they are paused, cut off and
 * killed.
 */
final class RecipeWorkload implements Application {
  /** This job runs alone, because its members join and leave all the time. */
  static final String PARTITION = "partition";

  /** This job is one of the default jobs. Alone, it makes many more grants from the cache. */
  static final String CACHED_LOCK = "cached-lock";

  /** This job runs alone, because it makes many calls at once. */
  static final String TURNS = "turns";

  /** This job runs alone, because it needs more processes and kills them. */
  static final String ROLLOUT = "rollout";

  /** This job runs alone, because it kills its processes. */
  static final String SCHEDULE = "schedule";

  /** This job runs alone, because it keeps a queue full while the limit changes. */
  static final String SEMAPHORE = "semaphore";

  /** This job runs alone, because it kills its processes. */
  static final String QUEUE = "queue";

  private static final int PROGRAMS_MIN = 2;
  private static final int PROGRAMS_MAX = 4;

  private final SimEnvironment environment;
  private final RecipeMonitor monitor;
  private final RandomStream random;

  /** The jobs of each process. */
  private final List<Function<ClientContext, Job>> jobs;

  private final List<Program> programs = new ArrayList<>();
  private @Nullable RolloutChecker rollouts;
  private @Nullable PeriodLedger ledger;
  private @Nullable ItemLedger items;
  private boolean settling;

  /** A machine and the process that runs on it. */
  private final class Program {
    private final int number;
    private final SimEnvironment.Clock clock;
    private int incarnations;
    private ClientContext context;

    Program(int number) {
      this.number = number;
      this.clock = environment.clock("p" + number);
      this.context = begin();
    }

    private ClientContext begin() {
      return new ClientContext(
          environment,
          monitor,
          number,
          ++incarnations,
          clock,
          jobs,
          () -> die(random.between(50, 1_000) * RandomStream.MILLI));
    }

    void die(long downNanos) {
      if (!context.process().isDead()) {
        context.note(Kind.DIED, "process", 0, 0, "");
        context.process().die();
        environment.after(
            downNanos,
            () -> {
              context = begin();
              if (settling) {
                context.settle();
              }
            });
      }
    }
  }

  private RecipeWorkload(SimEnvironment environment, List<Function<ClientContext, Job>> jobs) {
    this.environment = environment;
    this.jobs = jobs;
    this.monitor = new RecipeMonitor(environment);
    this.random = new RandomStream(environment.random("company"));
  }

  /**
   * @param job the only job to run; null for locks, a cached lock and leadership together
   */
  static RecipeWorkload of(SimEnvironment environment, @Nullable String job) {
    if (job == null) {
      return new RecipeWorkload(
          environment, List.of(LockJob::new, CachedLockJob::new, LeaderJob::new));
    }
    if (job.equals(PARTITION)) {
      PartitionJob.Table table = new PartitionJob.Table();
      return new RecipeWorkload(environment, List.of(one -> new PartitionJob(one, table)));
    }
    if (job.equals(CACHED_LOCK)) {
      return new RecipeWorkload(environment, List.of(CachedLockJob::new));
    }
    if (job.equals(TURNS)) {
      List<ClientContext> unserved = new ArrayList<>();
      return new RecipeWorkload(
          environment, List.of(one -> new TurnJob(one, unserved), ForeignLockJob::new));
    }
    if (job.equals(SEMAPHORE)) {
      LimitChecker checker = new LimitChecker();
      return new RecipeWorkload(environment, List.of(one -> new SemaphoreJob(one, checker)));
    }
    if (job.equals(ROLLOUT)) {
      RolloutChecker checker = new RolloutChecker(environment);
      RecipeWorkload workload =
          new RecipeWorkload(environment, List.of(one -> new RolloutJob(one, checker)));
      workload.rollouts = checker;
      return workload;
    }
    if (job.equals(SCHEDULE)) {
      PeriodLedger periods = new PeriodLedger(environment);
      RecipeWorkload workload =
          new RecipeWorkload(environment, List.of(one -> new ScheduleJob(one, periods)));
      workload.ledger = periods;
      return workload;
    }
    if (job.equals(QUEUE)) {
      ItemLedger items = new ItemLedger(environment);
      DoneRows database = new DoneRows(environment, items);
      RecipeWorkload workload =
          new RecipeWorkload(environment, List.of(one -> new QueueJob(one, items, database)));
      workload.items = items;
      return workload;
    }
    throw new IllegalArgumentException("unknown job " + job);
  }

  RecipeMonitor monitor() {
    return monitor;
  }

  @Override
  public void begin() {
    int count = (int) random.between(PROGRAMS_MIN, PROGRAMS_MAX) + (rollouts == null ? 0 : 2);
    for (int i = 0; i < count; i++) {
      programs.add(new Program(i));
    }
    again("CLIENT_CUT", one -> one.context.process().cut());
    again("CLIENT_PAUSE", one -> one.context.process().pause(shortOrTooLong()));
    again("CLIENT_ISOLATION", this::isolate);
    again("CLIENT_DEATH", one -> one.die(random.between(50, 3_000) * RandomStream.MILLI));
    again("CLOCK_LEAP", one -> one.clock.leap(random.between(100, 10_000) * RandomStream.MILLI));
  }

  private interface Strike {
    void hit(Program program);
  }

  private void again(String fault, Strike strike) {
    long mean = environment.faultEveryNanos(fault);
    if (mean > 0) {
      again(fault, new RandomStream(environment.random("faults/" + fault)), mean, strike);
    }
  }

  private void again(String fault, RandomStream own, long mean, Strike strike) {
    environment.after(
        own.between(mean / 4, mean + mean / 2),
        () -> {
          if (!settling) {
            Program hit = programs.get(own.below(programs.size()));
            environment.trace(hit.number, 0, fault);
            strike.hit(hit);
            again(fault, own, mean, strike);
          }
        });
  }

  private long shortOrTooLong() {
    return random.oneIn(2)
        ? (environment.sessionTimeoutMillis() + random.between(100, 4_000)) * RandomStream.MILLI
        : random.between(10, 1_500) * RandomStream.MILLI;
  }

  private void isolate(Program program) {
    long nanos = shortOrTooLong();
    int only = random.oneIn(3) ? random.below(environment.servers()) + 1 : 0;
    boolean out = !random.oneIn(3);
    boolean in = !out || !random.oneIn(3);
    for (int server = 1; server <= environment.servers(); server++) {
      if (only == 0 || only == server) {
        environment.block(program.number, server, out, in, nanos);
      }
    }
  }

  @Override
  public void settle() {
    settling = true;
    for (Program program : programs) {
      program.context.process().wake();
      program.context.settle();
    }
  }

  @Override
  public boolean isSettled() {
    monitor.throwIfViolated();
    return programs.stream()
        .allMatch(
            program -> !program.context.process().isDead() && program.context.process().isOver());
  }

  @Override
  public String describe() {
    return programs.stream().map(program -> program.context.describe()).toList() + " " + monitor;
  }

  @Override
  public void expires(long session) {
    for (Program program : programs) {
      if (program.context.reliesOn(session)) {
        throw environment.violation(
            "D11 SafeUntilEnds",
            program.number,
            "session 0x%x expires while its client counts on it".formatted(session));
      }
    }
  }

  @Override
  public void committed() {
    if (rollouts != null) {
      rollouts.committed();
    }
    if (ledger != null) {
      ledger.committed();
    }
  }

  /** Deletes the files of the run. */
  void close() {
    if (rollouts != null) {
      rollouts.close();
    }
  }

  @Override
  public void ended() {
    monitor.throwIfViolated();
    if (ledger != null) {
      ledger.ended();
    } else if (items != null) {
      items.ended();
    } else if (rollouts == null && monitor.count(Kind.GRANTED) == 0) {
      throw environment.violation("L1 SomethingIsGranted", 0, "nothing was: " + monitor);
    }
    monitor.monitor();
  }
}
