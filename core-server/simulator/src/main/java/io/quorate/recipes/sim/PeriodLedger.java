package io.quorate.recipes.sim;

import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.FinishedPeriods;
import io.quorate.recipes.job.internal.JobLedger;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.job.internal.RunFence;
import io.quorate.recipes.job.internal.TimeRanges;
import io.quorate.server.sim.SimEnvironment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The database of a scheduled job, and the checks of its promises. It sees each stored state of the
 * job, and each effect.
 *
 * <p>The processes move the schedule by up to {@link #SHIFT_MILLIS_MAX}. So a period is known by
 * its number, which is the same in each schedule.
 */
final class PeriodLedger {
  static final String PATH = "/report";
  static final long PERIOD_MILLIS = 500;
  static final int SHIFT_MILLIS_MAX = 200;
  static final int RETRIES = 2;

  private static final String STATE = SimEnvironment.ROOT + PATH + "/" + JobZnodes.STATE;
  private static final String LEDGER = SimEnvironment.ROOT + PATH + "/" + JobZnodes.LEDGER;

  /** All processes of a run use the same rule for missed periods. */
  final int catchUp;

  private final SimEnvironment environment;
  private final Set<JobState.Entry> entries = new LinkedHashSet<>();
  private @Nullable JobState first;
  private @Nullable JobState last;
  private byte[] lastData = new byte[0];
  private int successes;
  private long latestMillis;
  private long scheduledMillis;
  private long repairedMillis;

  private final Set<Long> succeeded = new HashSet<>();

  /** By planned time, the token of the last attempt before a confirmed cancellation. */
  private final Map<Long, Long> cancelled = new HashMap<>();

  private @Nullable JobRun newest;
  private @Nullable ClientContext newestRunner;

  // ---- the database, with the rows that FencedTransactions keeps
  private long token;
  private long manualMillis;
  private FinishedPeriods fence = FinishedPeriods.NONE;

  /** The numbers of the periods with an effect. */
  private final NavigableSet<Long> effects = new TreeSet<>();

  PeriodLedger(SimEnvironment environment) {
    this.environment = environment;
    this.catchUp =
        List.of(0, 1, 3, Integer.MAX_VALUE)
            .get(new RandomStream(environment.random("ledger")).below(4));
  }

  int successes() {
    return successes;
  }

  void began(ClientContext runner, JobRun run) {
    if (newest != null
        && newestRunner != null
        && !newestRunner.process().isDead()
        && newest.isHeld()
        && run.isHeld()) {
      runner
          .monitor()
          .report("J1 RunsDoNotOverlap", runner.program(), run + " begins beside " + newest);
    }
    long planned = run.plannedTime().toEpochMilli();
    if (!run.isManual() && succeeded.contains(planned / PERIOD_MILLIS)) {
      runner.monitor().report("J3 OneEffect", runner.program(), run + " follows its success");
    }
    if (!run.isManual() && planned < latestMillis) {
      runner
          .monitor()
          .mark(
              planned < Objects.requireNonNull(first).doneMillis()
                  ? Mark.BACK_FILL
                  : Mark.PERIOD_REPEATED);
    }
    latestMillis = Math.max(latestMillis, run.isManual() ? 0 : planned);
    newest = run;
    newestRunner = runner;
  }

  /** The transaction of a dead process can still be on its way. */
  void commitAfter(long nanos, ClientContext runner, JobRun run) {
    environment.after(
        nanos, () -> runner.monitor().markIf(!commit(runner, run), Mark.LATE_COMMIT_REFUSED));
  }

  /** Returns false if the fence refuses the transaction. */
  boolean commit(ClientContext runner, JobRun run) {
    if (run.fencingToken() < token) {
      return false;
    }
    token = run.fencingToken();
    long planned = run.plannedTime().toEpochMilli();
    if (run.fencingToken() <= cancelled.getOrDefault(planned, 0L)) {
      runner.monitor().report("J6 CancelledRunsDoNotCommit", runner.program(), run + " commits");
    }
    if (run.isManual() && planned < manualMillis) {
      runner
          .monitor()
          .report("J2 PeriodsRunInOrder", runner.program(), run + " follows " + manualMillis);
    } else if (run.isManual() ? planned == manualMillis : fence.contains(planned)) {
      runner.monitor().mark(Mark.COMMITTED_BY_AN_EARLIER_ATTEMPT);
    } else if (run.isManual()) {
      manualMillis = planned;
    } else if (fence.hasUnknown(planned, planned)) {
      return false;
    } else {
      fence = fence.with(RunFence.of(run).afterMillis(), planned);
      if (!effects.add(planned / PERIOD_MILLIS)) {
        runner.monitor().report("J3 OneEffect", runner.program(), run + " repeats an effect");
      }
    }
    return true;
  }

  /** Checks that an attempt which is no repetition comes after all earlier periods. */
  private void checkOrder(JobState.Attempt open, JobLedger ledger) {
    if (!open.isManual() && ledger.run().order() == null) {
      if (open.plannedMillis() < scheduledMillis) {
        throw environment.violation(
            "J2 PeriodsRunInOrder", 0, open + " follows " + scheduledMillis);
      }
      scheduledMillis = open.plannedMillis();
    }
  }

  private JobLedger stored() {
    return JobZnodes.LEDGER_CODEC.decode(PATH, environment.data(LEDGER).orElseThrow());
  }

  /** Returns whether the last periods up to this time have all run. */
  boolean isRepaired(long untilMillis) {
    return !stored().periods().unfinished().intersects(repairFromMillis(untilMillis), untilMillis);
  }

  boolean hasRequests() {
    return stored().hasRequests()
        || environment.data(SimEnvironment.ROOT + PATH + "/" + JobZnodes.ORDERS).isPresent();
  }

  /** Returns where the last repair begins. On a slow disk, each period of it takes seconds. */
  long repairFromMillis(long untilMillis) {
    return Math.max(knownFromMillis(), (untilMillis / PERIOD_MILLIS - 8) * PERIOD_MILLIS);
  }

  /** Returns the beginning of the first period whose outcome is certainly recorded. */
  private long knownFromMillis() {
    long unknown =
        Math.max(fence.unknownUntilMillis(), stored().periods().finished().unknownUntilMillis());
    return (unknown / PERIOD_MILLIS + 1) * PERIOD_MILLIS;
  }

  /** Returns the latest period that has begun; 0 before the first one. */
  long latestMillis() {
    return latestMillis;
  }

  /** Notes that an operator has repeated the last unfinished periods up to this time. */
  void repaired(long untilMillis) {
    repairedMillis = Math.max(repairedMillis, untilMillis);
  }

  /** Follows the state after each transaction of the servers. */
  void committed() {

    byte[] data = environment.data(STATE).orElse(lastData);
    if (Arrays.equals(data, lastData)) {
      return;
    }
    lastData = data;
    last = JobZnodes.CODEC.decode(JobZnodes.STATE, data);
    first = first == null ? last : first;
    last.history().stream().filter(entries::add).forEach(this::check);
    if (last.open() != null) {
      checkOrder(last.open(), stored());
    }
  }

  private void check(JobState.Entry entry) {
    if (entry.ending() == JobState.Ending.SKIPPED) {
      // The periods that still run must be due.
      long provenMillis = entry.startMillis() + Math.max(0, catchUp - 1L) * PERIOD_MILLIS;
      long serverMillis = environment.modifiedMillis(STATE);
      if (provenMillis > serverMillis) {
        throw environment.violation(
            "J4 OnlyMissedPeriodsAreSkipped", 0, entry + " at " + serverMillis);
      }
    } else if (entry.error().equals(JobProgress.CANCELLED)) {
      cancelled.put(entry.plannedMillis(), newest == null ? 0 : newest.fencingToken());
    } else if (entry.ending() == JobState.Ending.SUCCEEDED && !entry.isManual()) {
      successes++;
      succeeded.add(entry.plannedMillis() / PERIOD_MILLIS);
      if (!effects.contains(entry.plannedMillis() / PERIOD_MILLIS)) {
        throw environment.violation("J3 OneEffect", 0, entry + " has no effect");
      }
    }
  }

  void ended() {
    JobState end = Objects.requireNonNull(last);
    JobState.Attempt open = end.open();
    boolean isScheduled = open != null && !open.isManual() && stored().run().order() == null;
    long untilMillis = open != null && isScheduled ? open.plannedMillis() : end.dueMillis();
    TimeRanges listed = stored().periods().unfinished();
    for (long period = Objects.requireNonNull(first).dueMillis() / PERIOD_MILLIS;
        period < untilMillis / PERIOD_MILLIS;
        period++) {
      long from = period * PERIOD_MILLIS;
      boolean isRepaired =
          from >= repairFromMillis(repairedMillis) && from + PERIOD_MILLIS <= repairedMillis;
      if (!isAccountedFor(period)) {
        throw environment.violation(
            "J5 NoPeriodIsLost", 0, "the period at " + from + " has no outcome");
      }
      if (!effects.contains(period)
          && (isRepaired || !listed.intersects(from, from + PERIOD_MILLIS - 1))) {
        throw environment.violation(
            "J5 NoPeriodIsLost", 0, "the period at " + from + " has no effect, and is not listed");
      }
    }
  }

  /** A repetition does not count, so that it cannot hide a loss. */
  private boolean isAccountedFor(long period) {
    int failures = 0;
    for (JobState.Entry it : entries) {
      boolean isOwn = !it.isManual() && it.plannedMillis() / PERIOD_MILLIS == period;
      boolean ends =
          switch (it.ending()) {
            case SUCCEEDED -> isOwn;
            case SKIPPED ->
                it.plannedMillis() / PERIOD_MILLIS <= period
                    && period < it.startMillis() / PERIOD_MILLIS;
            case FAILED ->
                isOwn
                    && (++failures > RETRIES
                        || it.attempt() >= 10
                        || it.error().startsWith(JobProgress.CANCELLED));
            case LOST -> false;
          };
      if (ends || (isOwn && it.error().startsWith("lost"))) {
        return ends;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return "catchUp " + catchUp + ", " + last;
  }
}
