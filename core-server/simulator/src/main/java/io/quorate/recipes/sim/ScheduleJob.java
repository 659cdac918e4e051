package io.quorate.recipes.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.internal.JobZnodes;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in a scheduled job whose task fails, freezes and crashes before and after its commit.
 * It also falls ill, leaves, and acts as an operator. At the end, further periods must succeed.
 */
final class ScheduleJob implements Job {
  private static final String SWITCH = PeriodLedger.PATH + "/" + JobZnodes.SWITCH;

  private final ClientContext context;
  private final RandomStream random;
  private final PeriodLedger ledger;
  private @Nullable RecurringJob job;
  private boolean isSick;
  private int successesNeeded = Integer.MAX_VALUE;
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
        .job(
            PeriodLedger.PATH,
            Duration.ofMillis(PeriodLedger.PERIOD_MILLIS),
            this::runSoon,
            this::run)
        .catchUp(ledger.catchUp)
        .retries(PeriodLedger.RETRIES, Duration.ofMillis(100))
        .handOver(random.millis(0, 200))
        .start();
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
      if (ledger.successes() >= successesNeeded) {
        context.afterwards(present.closeAsync(), () -> settled = true);
        return;
      }
      turn("");
    } else if (random.oneIn(25)) {
      job = null;
      var unused = present.closeAsync();
    } else if (random.oneIn(25)) {
      isSick = !isSick;
    } else if (random.oneIn(8)) {
      turn(random.oneIn(5) ? JobZnodes.PAUSED : "");
    } else if (random.oneIn(20)) {
      var unused = context.client().createAsync(PeriodLedger.PATH + "/" + JobZnodes.REQUEST, null);
    }
    context.after(random.between(100, 600) * RandomStream.MILLI, this::step);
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
