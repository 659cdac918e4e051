package io.quorate.recipes.sim;

import io.quorate.recipes.history.Kind;
import io.quorate.server.sim.Application;
import io.quorate.server.sim.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run in which several processes use the recipes together while they are paused, cut off and
 * killed.
 */
final class Company implements Application {
  /** This job runs alone, because its members join and leave all the time. */
  static final String PARTITION = "partition";

  /** This job is one of the default jobs. Alone, it makes many more grants from the cache. */
  static final String CACHED_LOCK = "cached-lock";

  private static final int PROGRAMS_MIN = 2;
  private static final int PROGRAMS_MAX = 4;

  private final Stage stage;
  private final Judge judge;
  private final Dice dice;

  /** The jobs of each process. */
  private final List<Function<ClientContext, Job>> jobs;

  private final List<Program> programs = new ArrayList<>();
  private boolean settling;

  /** A machine and the process that runs on it. */
  private final class Program {
    private final int number;
    private final Stage.Clock clock;
    private int incarnations;
    private ClientContext context;

    Program(int number) {
      this.number = number;
      this.clock = stage.clock("p" + number);
      this.context = begin();
    }

    private ClientContext begin() {
      return new ClientContext(stage, judge, number, ++incarnations, clock, jobs);
    }

    void die(long downNanos) {
      if (!context.process().isDead()) {
        context.note(Kind.DIED, "process", 0, 0, "");
        context.process().die();
        stage.after(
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

  private Company(Stage stage, List<Function<ClientContext, Job>> jobs) {
    this.stage = stage;
    this.jobs = jobs;
    this.judge = new Judge(stage);
    this.dice = new Dice(stage.random("company"));
  }

  /**
   * @param job the only job to run; null for locks, a cached lock, leadership and queues together
   */
  static Company of(Stage stage, @Nullable String job) {
    if (job == null) {
      QueueJob.Crew crew = new QueueJob.Crew();
      return new Company(
          stage,
          List.of(
              LockJob::new, CachedLockJob::new, LeaderJob::new, one -> new QueueJob(one, crew)));
    }
    if (job.equals(PARTITION)) {
      PartitionJob.Table table = new PartitionJob.Table();
      return new Company(stage, List.of(one -> new PartitionJob(one, table)));
    }
    if (job.equals(CACHED_LOCK)) {
      return new Company(stage, List.of(CachedLockJob::new));
    }
    throw new IllegalArgumentException("unknown job " + job);
  }

  Judge judge() {
    return judge;
  }

  @Override
  public void begin() {
    int count = (int) dice.between(PROGRAMS_MIN, PROGRAMS_MAX);
    for (int i = 0; i < count; i++) {
      programs.add(new Program(i));
    }
    again("CLIENT_CUT", one -> one.context.process().cut());
    again("CLIENT_PAUSE", one -> one.context.process().pause(shortOrTooLong()));
    again("CLIENT_ISOLATION", this::isolate);
    again("CLIENT_DEATH", one -> one.die(dice.between(50, 3_000) * Dice.MILLI));
    again("CLOCK_LEAP", one -> one.clock.leap(dice.between(100, 10_000) * Dice.MILLI));
  }

  private interface Strike {
    void hit(Program program);
  }

  private void again(String fault, Strike strike) {
    long mean = stage.faultEveryNanos(fault);
    if (mean > 0) {
      again(fault, new Dice(stage.random("faults/" + fault)), mean, strike);
    }
  }

  private void again(String fault, Dice own, long mean, Strike strike) {
    stage.after(
        own.between(mean / 4, mean + mean / 2),
        () -> {
          if (!settling) {
            Program hit = programs.get(own.below(programs.size()));
            stage.trace(hit.number, 0, fault);
            strike.hit(hit);
            again(fault, own, mean, strike);
          }
        });
  }

  private long shortOrTooLong() {
    return dice.oneIn(2)
        ? (stage.sessionTimeoutMillis() + dice.between(100, 4_000)) * Dice.MILLI
        : dice.between(10, 1_500) * Dice.MILLI;
  }

  private void isolate(Program program) {
    long nanos = shortOrTooLong();
    int only = dice.oneIn(3) ? dice.below(stage.servers()) + 1 : 0;
    boolean out = !dice.oneIn(3);
    boolean in = !out || !dice.oneIn(3);
    for (int server = 1; server <= stage.servers(); server++) {
      if (only == 0 || only == server) {
        stage.block(program.number, server, out, in, nanos);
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
    judge.throwIfAccused();
    return programs.stream()
        .allMatch(
            program -> !program.context.process().isDead() && program.context.process().isOver());
  }

  @Override
  public String describe() {
    return programs.stream().map(program -> program.context.describe()).toList() + " " + judge;
  }

  @Override
  public void expires(long session) {
    for (Program program : programs) {
      if (program.context.reliesOn(session)) {
        throw stage.violation(
            "D11 SafeUntilEnds",
            program.number,
            "session 0x%x expires while its client counts on it".formatted(session));
      }
    }
  }

  @Override
  public void ended() {
    if (judge.count(Kind.GRANTED) == 0) {
      throw stage.violation("L1 SomethingIsGranted", 0, "nothing was: " + judge);
    }
    judge.judge();
  }
}
