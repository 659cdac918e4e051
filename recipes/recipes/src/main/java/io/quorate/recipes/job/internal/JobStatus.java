package io.quorate.recipes.job.internal;

import java.util.List;
import java.util.Optional;

/**
 * A job for people.
 *
 * @param state an open attempt waits for its repetition unless the job is running
 * @param problem why this build cannot read the job, and what to do; otherwise empty. The other
 *     components then say nothing about its runs
 * @param isDamaged whether no build can read the state. The job is then overdue
 * @param isOff whether it is turned off in all its processes
 * @param runningSinceMillis 0 unless it is running
 * @param overdueMillis from when on it is overdue, unless a run begins
 * @param storedOpenMillis the planned time of the open run as a runner has stored it, without the
 *     effect of orders; otherwise 0
 * @param hasOlderLibrary whether the present run, or else each process, has a library that ignores
 *     orders
 */
public record JobStatus(
    String path,
    JobState state,
    JobLedger ledger,
    String problem,
    boolean isDamaged,
    boolean isPaused,
    boolean isOff,
    boolean isRequested,
    long runningSinceMillis,
    long overdueMillis,
    int runners,
    long storedOpenMillis,
    boolean hasOlderLibrary) {

  /** Returns the planned time of the latest failure that nobody has repeated or dismissed. */
  public Optional<Long> failure() {
    List<TimeRanges.Range> failed = ledger.periods().failed().ranges();
    long period = failed.isEmpty() ? 0 : failed.get(failed.size() - 1).lastMillis();
    return Optional.of(Math.max(period, ledger.failedManualMillis())).filter(it -> it > 0);
  }

  /** Returns the last attempt for a planned time, if the history still has it. */
  public Optional<JobState.Entry> lastAttemptAt(long plannedMillis) {
    return state.history().stream()
        .filter(it -> it.plannedMillis() == plannedMillis && it.ending() != JobState.Ending.SKIPPED)
        .reduce((earlier, later) -> later);
  }
}
