package io.quorate.recipes.job;

import io.quorate.recipes.job.internal.JobLedger;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of a job, for the process whose turn it is. It has no I/O.
 *
 * <p>A job has at most one open run, and all others wait for its last attempt. A manual run comes
 * next. Due periods and requested ones then take turns. A requested period that waits for a retry
 * is parked if another one is due.
 */
final class JobPlanner {
  /** The next step. */
  sealed interface Step {}

  /** Nothing is to be done before this time, unless the job changes. */
  record Wait(long untilMillis) implements Step {}

  /** A transaction that stores the next progress. */
  sealed interface Write extends Step {
    JobProgress next();
  }

  /** A transaction without an attempt. */
  record Store(JobProgress next) implements Write {}

  /** A transaction whose stat shows the time of the servers. */
  record AskTime(JobProgress next) implements Write {}

  /** A transaction that begins an attempt. */
  record Begin(JobProgress next) implements Write {}

  private final Timetable timetable;
  private final MissedPeriods missed;
  private final RequestedPeriods requested;
  private final String process;

  /**
   * @param process the name of this process, for people
   */
  JobPlanner(Schedule schedule, int catchUp, String process) {
    this.timetable = new Timetable(schedule);
    this.missed = new MissedPeriods(timetable, catchUp);
    this.requested = new RequestedPeriods(timetable);
    this.process = process;
  }

  /**
   * @param progress null for a new job
   * @param joinedMillis since when this process has taken part with this schedule
   * @param nowMillis an estimate of the servers' time
   * @param hasAskedTime whether the last step was {@link AskTime}
   */
  Step next(
      JobZnodes view,
      @Nullable JobProgress progress,
      long joinedMillis,
      long nowMillis,
      boolean hasAskedTime) {
    if (progress == null) {
      JobProgress first = view.first(joinedMillis, nowMillis);
      return new Store(plan(first, timetable.due(first, joinedMillis)));
    }
    JobState state = progress.state();
    JobLedger ledger = progress.ledger();
    JobState.Attempt open = state.open();
    if (open == null && view.children().containsKey(JobZnodes.REQUEST)) {
      return new Begin(progress.beginManual(view.statOf(JobZnodes.REQUEST).ctimeMillis(), process));
    }
    long dueMillis = timetable.due(progress, joinedMillis);
    if (dueMillis < state.dueMillis()) {
      return new Store(plan(progress, dueMillis));
    }
    long periodMillis = view.isPaused() ? JobState.NEVER : dueMillis;
    boolean isDue = periodMillis <= nowMillis;
    boolean isLastRequested = ledger.run().order() != null;
    if (open != null) {
      if (view.isPaused() && !open.isManual() && !isLastRequested) {
        return waitUntil(JobState.NEVER, view, progress);
      }
      if (isDue && progress.mayPark()) {
        return new Store(progress.park());
      }
      return open.retryMillis() <= nowMillis
          ? new Begin(progress.retry(process))
          : waitUntil(
              Math.min(open.retryMillis(), progress.mayPark() ? periodMillis : JobState.NEVER),
              view,
              progress);
    }
    JobLedger.Parked parked = ledger.parked();
    long requestMillis =
        parked != null ? parked.attempt().retryMillis() : ledger.hasRequests() ? 0 : JobState.NEVER;
    if (requestMillis <= nowMillis && !(isDue && isLastRequested)) {
      return parked == null
          ? beginRequested(progress)
          : new Begin(requested.resume(progress, parked.run().plannedMillis(), process));
    }
    if (!isDue) {
      return waitUntil(Math.min(periodMillis, requestMillis), view, progress);
    }
    if (choose(progress, nowMillis).firstMillis() == dueMillis) {
      return beginPeriod(progress);
    }
    // An estimate that is ahead must skip nothing (kagkarlsson/db-scheduler#364).
    return hasAskedTime
        ? skip(progress, view.statOf(JobZnodes.STATE).mtimeMillis())
        : new AskTime(progress);
  }

  /** Decides for a job that is turned off in all its processes. Only a test can run it. */
  Step nextWhileOff(JobZnodes view, @Nullable JobProgress progress, long nowMillis) {
    if (progress == null) {
      return view.orders().isEmpty()
          ? new Wait(JobState.NEVER)
          : new Store(view.first(nowMillis, nowMillis));
    }
    boolean isTried =
        progress.state().open() == null
            && progress.ledger().requests().stream()
                .limit(1)
                .anyMatch(it -> it.action() == JobOrder.Action.TRY);
    return isTried ? beginRequested(progress) : new Wait(JobState.NEVER);
  }

  /** The effects of orders and of an older library must not wait, because their record is short. */
  private static Step waitUntil(long millis, JobZnodes view, JobProgress progress) {
    return view.isLedgerCurrent() && view.orders().isEmpty()
        ? new Wait(millis)
        : new Store(progress);
  }

  private Step beginRequested(JobProgress progress) {
    JobProgress next = requested.beginNext(progress, process);
    return next.state().open() == null ? new Store(next) : new Begin(next);
  }

  private Step skip(JobProgress progress, long nowMillis) {
    MissedPeriods.Choice choice = choose(progress, nowMillis);
    JobProgress rest =
        choice.firstMillis() == progress.state().dueMillis()
            ? progress
            : progress.skip(choice.skippedMillis(), choice.firstMillis(), nowMillis);
    return choice.firstMillis() <= nowMillis ? beginPeriod(rest) : new Store(rest);
  }

  private Step beginPeriod(JobProgress progress) {
    return new Begin(plan(progress.beginPeriod(process), afterDue(progress)));
  }

  private MissedPeriods.Choice choose(JobProgress progress, long nowMillis) {
    return missed.choose(progress.state().dueMillis(), afterDue(progress), nowMillis);
  }

  private long afterDue(JobProgress progress) {
    return timetable.following(
        progress.state().dueMillis(), progress.ledger().rhythm().dueSpacingMillis());
  }

  private JobProgress plan(JobProgress progress, long dueMillis) {
    return progress.plan(dueMillis, timetable.spacingAt(dueMillis));
  }
}
