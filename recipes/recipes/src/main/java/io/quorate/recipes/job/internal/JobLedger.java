package io.quorate.recipes.job.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a job's progress that libraries of format 1 do not know. It has its own znode,
 * because they would drop further fields of the {@link JobState}. Immutable.
 *
 * @param requests the orders whose periods have yet to begin, the oldest first
 * @param parked a repetition that waits for its next attempt, and lets due periods pass
 * @param run belongs to the open attempt of the state, or else to the last one
 * @param suspects the runners whose last attempt has failed, the latest failure last
 * @param failedManualMillis the planned time of a manual run whose failure alerts; otherwise 0
 * @param unmatched the last request if it has turned out to contain no period to run
 */
public record JobLedger(
    PastPeriods periods,
    Rhythm rhythm,
    List<JobOrder> requests,
    @Nullable Parked parked,
    Run run,
    List<String> suspects,
    long failedManualMillis,
    @Nullable JobOrder unmatched) {

  /**
   * The position in the schedule, which lets a process with another schedule continue it. A spacing
   * is the time from a period to the next one, by the schedule that has planned it.
   *
   * @param lastMillis the latest period that has begun or was skipped
   * @param lastSpacingMillis 0 if there was no period yet
   * @param dueSpacingMillis for {@link JobState#dueMillis}
   */
  public record Rhythm(long lastMillis, long lastSpacingMillis, long dueSpacingMillis) {}

  /**
   * @param afterMillis no other period lies between this time and the planned one
   * @param order the reason for a repetition; null for a scheduled or manual run
   * @param handOvers how many attempts have ended with the shutdown of their process
   */
  public record Run(
      long plannedMillis, long afterMillis, JobOrder.@Nullable Action order, int handOvers) {
    static Run of(long plannedMillis) {
      return new Run(plannedMillis, plannedMillis - 1, null, 0);
    }
  }

  /** An open run outside the state. */
  public record Parked(JobState.Attempt attempt, Run run) {}

  public JobLedger {
    requests = List.copyOf(requests);
    suspects = List.copyOf(suspects);
  }

  static JobLedger first(long startMillis) {
    Rhythm rhythm = new Rhythm(startMillis, 0, JobState.NEVER);
    return new JobLedger(
        PastPeriods.none(startMillis), rhythm, List.of(), null, Run.of(0), List.of(), 0, null);
  }

  JobLedger with(PastPeriods next) {
    return new JobLedger(
        next, rhythm, requests, parked, run, suspects, failedManualMillis, unmatched);
  }

  JobLedger with(Rhythm next) {
    return new JobLedger(
        periods, next, requests, parked, run, suspects, failedManualMillis, unmatched);
  }

  JobLedger with(Run next) {
    return new JobLedger(
        periods, rhythm, requests, parked, next, suspects, failedManualMillis, unmatched);
  }

  JobLedger withRequests(List<JobOrder> next, @Nullable JobOrder empty) {
    return new JobLedger(periods, rhythm, next, parked, run, suspects, failedManualMillis, empty);
  }

  JobLedger withParked(@Nullable Parked next) {
    return new JobLedger(
        periods, rhythm, requests, next, run, suspects, failedManualMillis, unmatched);
  }

  /** Returns whether an operator has asked for a period that still needs an attempt. */
  public boolean hasRequests() {
    return parked != null || !requests.isEmpty();
  }

  JobLedger withSuspects(List<String> next) {
    return new JobLedger(
        periods, rhythm, requests, parked, run, next, failedManualMillis, unmatched);
  }

  JobLedger withFailedManual(long plannedMillis) {
    return new JobLedger(
        periods, rhythm, requests, parked, run, suspects, plannedMillis, unmatched);
  }
}
