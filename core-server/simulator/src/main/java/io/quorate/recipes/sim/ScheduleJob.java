package io.quorate.recipes.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.Schedule;
import io.quorate.recipes.job.internal.JobControl;
import io.quorate.recipes.job.internal.JobZnodes;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in a scheduled job whose task fails, freezes and crashes before and after its commit.
 * It also falls ill, leaves, moves its schedule, and acts as an operator. At the end, further
 * periods must succeed, and a repetition must give the last unfinished ones their effects.
 */
final class ScheduleJob implements Job {
  private static final String SWITCH = PeriodLedger.PATH + "/" + JobZnodes.SWITCH;

  private final ClientContext context;
  private final RandomStream random;
  private final PeriodLedger ledger;
  private @Nullable RecurringJob job;
  private boolean isSick;
  private int successesNeeded = Integer.MAX_VALUE;
  private long repairMillis;
  private CompletableFuture<?> repair = completedFuture(true);
  private boolean settled;

  ScheduleJob(ClientContext context, PeriodLedger ledger) {
    this.context = context;
    this.random = context.random("schedule");
    this.ledger = ledger;
  }

  @Override
  public void begin() {
    context.recipes().health(() -> completedFuture(isSick ? Map.of("db", "down") : Map.of()));
    step();
  }

  private RecurringJob join() {
    return context
        .recipes()
        .job(PeriodLedger.PATH, schedule(), this::runSoon, this::run)
        .catchUp(ledger.catchUp)
        .retries(PeriodLedger.RETRIES, Duration.ofMillis(100))
        .handOver(random.millis(0, 200))
        .start();
  }

  private Schedule schedule() {
    Schedule plain = Schedule.every(Duration.ofMillis(PeriodLedger.PERIOD_MILLIS));
    long shift = random.oneIn(3) ? random.between(1, PeriodLedger.SHIFT_MILLIS_MAX) : 0;
    return after -> Objects.requireNonNull(plain.next(after.minusMillis(shift))).plusMillis(shift);
  }

  private void runSoon(Runnable run) {
    if (strikes(40)) {
      context.crash();
    } else if (strikes(40)) {
      context.freeze();
    }
    context.after(random.between(0, context.isSettling() ? 10 : 300) * RandomStream.MILLI, run);
  }

  private boolean strikes(int oneIn) {
    return !context.isSettling() && random.oneIn(oneIn);
  }

  private void run(JobRun run) {
    ledger.began(context, run);
    if (run.isManual()) {
      context.monitor().mark(Mark.MANUAL_RUN);
    }
    if (strikes(30)) {
      ledger.commitAfter(random.between(0, 8_000) * RandomStream.MILLI, context, run);
      context.crash();
    }
    if (context.process().isDead() || strikes(8) || !ledger.commit(context, run) || strikes(20)) {
      throw new IllegalStateException("planned");
    }
    if (strikes(30)) {
      context.crash();
    } else if (strikes(40)) {
      context.freeze();
    }
  }

  private void step() {
    RecurringJob present = job == null ? join() : job;
    job = present;
    if (context.isSettling()) {
      isSick = false;
      successesNeeded = Math.min(successesNeeded, ledger.successes() + 3);
      if (ledger.successes() >= successesNeeded && isRepaired()) {
        context.afterwards(present.closeAsync(), () -> settled = true);
        return;
      }
      resume();
    } else if (random.oneIn(25)) {
      job = null;
      var unused = present.closeAsync();
    } else if (random.oneIn(25)) {
      isSick = !isSick;
    } else if (random.oneIn(8)) {
      turn(random.oneIn(5) ? JobZnodes.PAUSED : "");
    } else if (random.oneIn(20)) {
      var unused = context.client().createAsync(PeriodLedger.PATH + "/" + JobZnodes.REQUEST, null);
    } else if (random.oneIn(20)) {
      context.monitor().mark(Mark.SCHEDULE_MOVED);
      present.reschedule(schedule());
    } else if (random.oneIn(6) && ledger.latestMillis() > 0) {
      operate();
    }
    context.after(random.between(100, 600) * RandomStream.MILLI, this::step);
  }

  private void operate() {
    long first =
        (ledger.latestMillis() / PeriodLedger.PERIOD_MILLIS - random.between(0, 30))
            * PeriodLedger.PERIOD_MILLIS;
    long last = first + random.between(1, 6) * PeriodLedger.PERIOD_MILLIS - 1;
    if (random.oneIn(3)) {
      context.then(
          control().cancel(null, Duration.ofSeconds(2)),
          reply -> context.monitor().markIf(reply.isDone(), Mark.RUN_CANCELLED),
          refusal -> {});
    } else if (random.oneIn(5)) {
      var unused = control().dismiss(0, last);
    } else {
      var unused = control().repeat(first, last, false);
    }
  }

  /** Repeats the last periods that were unfinished when the faults ended. */
  private boolean isRepaired() {
    if (repairMillis == 0) {
      repairMillis = ledger.latestMillis();
    }
    if (ledger.isRepaired(repairMillis)) {
      ledger.repaired(repairMillis);
      return true;
    }
    if (repair.isDone() && !ledger.hasRequests()) {
      repair = control().repeat(ledger.repairFromMillis(repairMillis), repairMillis, false);
    }
    return false;
  }

  private JobControl control() {
    return new JobControl(context.client(), PeriodLedger.PATH);
  }

  /** Each write of the switch makes a claim in flight fail, so a steady stream starves the job. */
  private void resume() {
    context.then(
        context.client().getAsync(SWITCH),
        position -> {
          if (position.stat().dataLength() > 0) {
            turn("");
          }
        },
        missing -> {});
  }

  private void turn(String position) {
    var unused = context.client().setAsync(SWITCH, position.getBytes(UTF_8));
  }

  @Override
  public void settle() {
    // The next step notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public String toString() {
    return job + " (" + ledger + ")";
  }
}
