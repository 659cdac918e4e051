package io.quorate.recipes.sim;

import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.server.sim.SimEnvironment;
import java.util.Arrays;
import java.util.HashMap;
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
 */
final class PeriodLedger {
  static final String PATH = "/report";
  static final long PERIOD_MILLIS = 500;
  static final int RETRIES = 2;

  private static final String STATE = SimEnvironment.ROOT + PATH + "/" + JobZnodes.STATE;

  /** All processes of a run use the same rule for missed periods. */
  final int catchUp;

  private final SimEnvironment environment;
  private final Set<JobState.Entry> entries = new LinkedHashSet<>();
  private @Nullable JobState first;
  private @Nullable JobState last;
  private byte[] lastData = new byte[0];
  private int successes;

  private @Nullable JobRun newest;
  private @Nullable ClientContext newestRunner;

  // ---- the database, with the rows that FencedTransactions keeps
  private long token;
  private final Map<Boolean, Long> committedMillis = new HashMap<>();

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
    Long before = committedMillis.put(run.isManual(), planned);
    if (before != null && before == planned) {
      runner.monitor().mark(Mark.COMMITTED_BY_AN_EARLIER_ATTEMPT);
    } else if (before != null && before > planned) {
      runner.monitor().report("J2 PeriodsRunInOrder", runner.program(), run + " follows " + before);
    } else if (!run.isManual() && !effects.add(planned / PERIOD_MILLIS)) {
      runner.monitor().report("J3 OneEffect", runner.program(), run + " repeats an effect");
    }
    return true;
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
    } else if (entry.ending() == JobState.Ending.SUCCEEDED && !entry.isManual()) {
      successes++;
      if (!effects.contains(entry.plannedMillis() / PERIOD_MILLIS)) {
        throw environment.violation("J3 OneEffect", 0, entry + " has no effect");
      }
    }
  }

  void ended() {
    JobState end = Objects.requireNonNull(last);
    JobState.Attempt open = end.open();
    long untilMillis = open == null || open.isManual() ? end.dueMillis() : open.plannedMillis();
    for (long at = Objects.requireNonNull(first).dueMillis();
        at < untilMillis;
        at += PERIOD_MILLIS) {
      if (!isAccountedFor(at)) {
        throw environment.violation(
            "J5 NoPeriodIsLost", 0, "the period at " + at + " has no outcome");
      }
    }
  }

  private boolean isAccountedFor(long plannedMillis) {
    int failures = 0;
    for (JobState.Entry it : entries) {
      boolean isOwn = !it.isManual() && it.plannedMillis() == plannedMillis;
      boolean ends =
          switch (it.ending()) {
            case SUCCEEDED -> isOwn;
            case SKIPPED -> it.plannedMillis() <= plannedMillis && plannedMillis < it.startMillis();
            case FAILED -> isOwn && (++failures > RETRIES || it.attempt() >= 10);
            case LOST -> false;
          };
      if (ends) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return "catchUp " + catchUp + ", " + last;
  }
}
