package io.quorate.recipes.job.internal;

import io.quorate.recipes.job.internal.JobLedger.Rhythm;
import io.quorate.recipes.job.internal.JobLedger.Run;
import io.quorate.recipes.job.internal.JobState.Attempt;
import io.quorate.recipes.job.internal.JobState.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of a job, and its transitions. Each transaction of a runner replaces both
 * parts. All times are those of the servers, in milliseconds since 1970. Pure.
 */
public record JobProgress(JobState state, JobLedger ledger) {
  /** The error of an attempt whose process has confirmed a cancellation. */
  public static final String CANCELLED = "cancelled";

  /** The error of a cancelled run with an attempt that may still commit. */
  public static final String CANCELLED_UNCONFIRMED = "cancelled, may have committed";

  public static final String TIMED_OUT = "timed out";

  private static final int SUSPECTS_MAX = 16;

  /**
   * Returns the progress of a job without a period so far.
   *
   * @param earlier the ledger if somebody has deleted only the state
   */
  public static JobProgress first(long nowMillis, @Nullable JobLedger earlier) {
    JobLedger fresh = JobLedger.first(nowMillis);
    return new JobProgress(
        JobState.first(nowMillis, JobState.NEVER),
        earlier == null ? fresh : fresh.with(earlier.periods()));
  }

  /** Notes that periods up to this time may have run without a record. */
  public JobProgress unknownUntil(long millis) {
    return with(ledger.with(ledger.periods().unknownUntil(millis)));
  }

  private JobProgress with(JobLedger next) {
    return new JobProgress(state, next);
  }

  // ---- the schedule

  /** Records the next period, so that it outlasts this process. */
  public JobProgress plan(long dueMillis, long spacingMillis) {
    Rhythm was = ledger.rhythm();
    return new JobProgress(
        state.plan(dueMillis),
        ledger.with(new Rhythm(was.lastMillis(), was.lastSpacingMillis(), spacingMillis)));
  }

  /**
   * Records that the periods from the due one to the last one will not run.
   *
   * @param nextMillis the period after them
   */
  public JobProgress skip(long lastMillis, long nextMillis, long nowMillis) {
    Rhythm was = ledger.rhythm();
    long spacing = nextMillis - lastMillis;
    return new JobProgress(
        state.skip(state.dueMillis(), nextMillis, nowMillis),
        ledger
            .with(
                ledger
                    .periods()
                    .reach(state.dueMillis())
                    .skip(was.lastMillis(), state.dueMillis(), lastMillis))
            .with(new Rhythm(lastMillis, spacing, spacing)));
  }

  // ---- the beginning of an attempt

  /** Begins the due period. {@link #plan} must then name the next one. */
  public JobProgress beginPeriod(String process) {
    long planned = state.dueMillis();
    Rhythm was = ledger.rhythm();
    return new JobProgress(
        state.beginPeriod(planned, JobState.NEVER, process),
        ledger
            .with(ledger.periods().reach(planned))
            .with(new Rhythm(planned, was.dueSpacingMillis(), 0))
            .with(new Run(planned, was.lastMillis(), null, 0)));
  }

  public JobProgress beginManual(long requestedMillis, String process) {
    JobState next = state.beginManual(requestedMillis, process);
    return new JobProgress(next, ledger.with(Run.of(next.manualMillis())));
  }

  /**
   * Begins a period of the oldest request.
   *
   * @param afterMillis no other period lies between this time and the planned one
   * @param periods the outcomes, in which this period is a range of its own
   * @param isLast whether the request has no further period
   */
  public JobProgress beginRepetition(
      long afterMillis, long plannedMillis, PastPeriods periods, boolean isLast, String process) {
    List<JobOrder> requests = new ArrayList<>(ledger.requests());
    JobOrder order = requests.remove(0);
    if (!isLast) {
      requests.add(0, order.from(plannedMillis + 1));
    }
    return new JobProgress(
        state.beginRepetition(plannedMillis, process),
        ledger
            .with(periods)
            .withRequests(requests, null)
            .with(new Run(plannedMillis, afterMillis, order.action(), 0)));
  }

  /** Ends the oldest request, which has no period to run. */
  public JobProgress dropRequest() {
    List<JobOrder> all = ledger.requests();
    return with(ledger.withRequests(all.subList(1, all.size()), all.get(0)));
  }

  /** Returns whether the open run is a repetition that no attempt can still commit. */
  public boolean mayPark() {
    Attempt open = state.open();
    return open != null && ledger.run().order() != null && !hasLosses(open);
  }

  /** Takes the open run out of the state, so that a due period can begin. */
  public JobProgress park() {
    return new JobProgress(
        state.withOpen(null), ledger.withParked(new JobLedger.Parked(open(), ledger.run())));
  }

  /**
   * Makes the parked run the open one again.
   *
   * @param periods the outcomes, in which its period is a range of its own
   */
  public JobProgress unpark(PastPeriods periods) {
    JobLedger.Parked parked = Objects.requireNonNull(ledger.parked());
    return new JobProgress(
        state.withOpen(parked.attempt()), ledger.withParked(null).with(parked.run()).with(periods));
  }

  private boolean hasLosses(Attempt ended) {
    return ended.number() > ended.failures() + ledger.run().handOvers();
  }

  /** Begins the next attempt of the open run. */
  public JobProgress retry(String process) {
    return new JobProgress(state.repeat(process), ledger);
  }

  // ---- the end of an attempt

  public JobProgress succeeded(long startMillis, long endMillis) {
    Run run = ledger.run();
    PastPeriods periods = ledger.periods();
    return new JobProgress(
        state.succeeded(startMillis, endMillis),
        ledger
            .withFailedManual(0)
            .with(
                open().isManual()
                    ? periods
                    : periods.succeed(run.afterMillis(), run.plannedMillis())));
  }

  /**
   * @param pause the time until the next attempt; null if there is none
   */
  public JobProgress failed(
      long startMillis, long endMillis, String error, @Nullable Duration pause) {
    return afterFailure(state.failed(startMillis, endMillis, error, pause));
  }

  /** Leaves the run to another process, at no cost to its attempts. */
  public JobProgress handedOver(long startMillis, long endMillis) {
    Run run = ledger.run();
    return new JobProgress(
        state.handedOver(startMillis, endMillis),
        ledger.with(
            new Run(run.plannedMillis(), run.afterMillis(), run.order(), run.handOvers() + 1)));
  }

  /** Returns the progress while no process holds the job. An attempt that has not ended is lost. */
  JobProgress withoutRunner(long writtenMillis) {
    return state.open() == null
        ? this
        : afterFailure(state.withoutRunner(writtenMillis, ledger.run().handOvers()));
  }

  private JobProgress afterFailure(JobState next) {
    Run run = ledger.run();
    if (next.open() != null) {
      return new JobProgress(next, ledger);
    }
    return new JobProgress(
        next,
        open().isManual()
            ? ledger.withFailedManual(run.plannedMillis())
            : ledger.with(ledger.periods().fail(run.afterMillis(), run.plannedMillis())));
  }

  /**
   * Records whether the last attempt of a runner has failed.
   *
   * @param isPresent selects the runners that still take part
   */
  public JobProgress judging(String runner, boolean hasFailed, Predicate<String> isPresent) {
    List<String> all = new ArrayList<>(ledger.suspects());
    all.removeIf(it -> it.equals(runner) || !isPresent.test(it));
    if (hasFailed) {
      all.add(runner);
    }
    return with(
        ledger.withSuspects(all.subList(Math.max(0, all.size() - SUSPECTS_MAX), all.size())));
  }

  private Attempt open() {
    return Objects.requireNonNull(state.open());
  }

  // ---- operators

  /**
   * Carries out an order, as far as that needs no run.
   *
   * @param orderedMillis when the order was stored
   */
  public JobProgress obey(JobOrder order, long orderedMillis) {
    return switch (order.action()) {
      case RUN, FORCE, TRY -> {
        List<JobOrder> requests = new ArrayList<>(ledger.requests());
        requests.add(order);
        yield with(ledger.withRequests(requests, null));
      }
      case DISMISS ->
          with(
              ledger
                  .with(ledger.periods().dismiss(order.firstMillis(), order.lastMillis()))
                  .withFailedManual(
                      order.covers(ledger.failedManualMillis()) ? 0 : ledger.failedManualMillis()));
      case CANCEL -> cancel(order, orderedMillis);
    };
  }

  /** A running attempt stays, because only its own process can stop it. */
  private JobProgress cancel(JobOrder order, long orderedMillis) {
    JobLedger.Parked parked = ledger.parked();
    PastPeriods periods =
        parked == null
            ? ledger.periods()
            : ledger.periods().fail(parked.run().afterMillis(), parked.run().plannedMillis());
    JobProgress rest = with(ledger.withRequests(List.of(), null).withParked(null).with(periods));
    Attempt open = state.open();
    if (open == null || open.retryMillis() == 0 || !order.covers(open.plannedMillis())) {
      return rest;
    }
    String error = hasLosses(open) ? CANCELLED_UNCONFIRMED : CANCELLED;
    return rest.failed(orderedMillis, orderedMillis, error, null);
  }

  /**
   * Ends the running attempt for an operator.
   *
   * @param mayBeCommitting whether the outcome of its commit is unknown
   * @param hasPassedFence whether it has outlasted the transactions of all lost attempts
   */
  public JobProgress cancelled(
      long startMillis, long endMillis, boolean mayBeCommitting, boolean hasPassedFence) {
    boolean hasLosses = open().number() > open().failures() + ledger.run().handOvers() + 1;
    boolean isCertain = !mayBeCommitting && (hasPassedFence || !hasLosses);
    return failed(startMillis, endMillis, isCertain ? CANCELLED : CANCELLED_UNCONFIRMED, null);
  }

  // ---- libraries of format 1

  /**
   * Returns the progress after an older library has written the state. Its fence does not record
   * ranges, so the outcome of all periods up to its last one is unknown.
   *
   * @param outdated the ledger from before that write; null if there is none
   * @param sinceMillis when that ledger was written
   */
  static JobProgress afterOlderLibrary(
      JobState state, @Nullable JobLedger outdated, long sinceMillis) {
    JobLedger ledger = outdated == null ? JobLedger.first(0) : outdated;
    Rhythm was = ledger.rhythm();
    Attempt open = state.open();
    boolean hasRun = outdated == null || state.doneMillis() > was.lastMillis();
    for (Entry each : state.history()) {
      if (each.plannedMillis() > was.lastMillis() || each.startMillis() >= sinceMillis) {
        hasRun |= !each.isManual();
        ledger = adopt(ledger, each, open, outdated == null);
      }
    }
    if (open != null && open.plannedMillis() != ledger.run().plannedMillis()) {
      ledger = ledger.with(Run.of(open.plannedMillis()));
    }
    if (!hasRun) {
      return new JobProgress(state, ledger);
    }
    boolean hadPeriod = open != null || !state.history().isEmpty();
    long spacing = state.dueMillis() - state.doneMillis();
    Rhythm rhythm =
        new Rhythm(
            state.doneMillis(), hadPeriod ? spacing : 0, hadPeriod ? spacing : JobState.NEVER);
    return new JobProgress(state, ledger.with(rhythm)).unknownUntil(state.doneMillis());
  }

  /**
   * @param endsAlerts whether a success dismisses the earlier failures. That is the rule of a job
   *     that only older libraries have run
   */
  private static JobLedger adopt(
      JobLedger ledger, Entry entry, @Nullable Attempt open, boolean endsAlerts) {
    long planned = entry.plannedMillis();
    PastPeriods periods = ledger.periods();
    return switch (entry.ending()) {
      case SUCCEEDED -> {
        PastPeriods rest = endsAlerts ? periods.dismiss(0, JobState.NEVER) : periods;
        yield ledger
            .withFailedManual(0)
            .with(entry.isManual() ? rest : rest.succeed(planned - 1, planned));
      }
      case FAILED ->
          open != null && open.plannedMillis() == planned
              ? ledger
              : entry.isManual()
                  ? ledger.withFailedManual(planned)
                  : ledger.with(periods.fail(planned - 1, planned));
      case SKIPPED -> ledger.with(periods.skip(planned - 1, planned, entry.startMillis() - 1));
      case LOST -> ledger;
    };
  }
}
