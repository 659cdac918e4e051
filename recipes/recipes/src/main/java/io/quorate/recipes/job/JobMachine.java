package io.quorate.recipes.job;

import io.quorate.client.QuorateException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.attempts.AttemptCall;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.process.Fitness;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part that one process plays in a job. Events come in as calls of the methods {@code on...},
 * one at a time. All I/O, clocks and randomness are behind its {@link Effects}.
 *
 * <p>All processes follow the same znodes, and agree whose <i>turn</i> it is: that of the healthy
 * process with the highest random name. A <i>suspect</i>, whose last attempt has failed, comes
 * last. The process with the turn asks the {@link JobPlanner} for the next step. An attempt takes
 * two transactions. The first stores the attempt, and creates the <i>claim</i>, an ephemeral znode
 * that excludes all other processes. The second stores the outcome, and deletes the claim. An
 * attempt without a claim is lost, and is repeated. So no stored flag can block the job
 * (quartz-scheduler/quartz#145).
 *
 * <pre>
 * State      The process...               Event                              Next state
 * STARTING   awaits its health check      its first result                   WAITING
 * WAITING    awaits its turn and a time   the planner has a step             WRITING
 *                                         the schedule throws                RESTING
 * WRITING    has sent a transaction       it has begun an attempt            RUNNING
 *                                         any other answer                   WAITING
 * RUNNING    has the claim and the task   the task ends                      WAITING
 *                                         it ends because of a shutdown,
 *                                           or the executor rejects it       RESTING
 *                                         a timeout, a cancellation, or the
 *                                           end of the hand-over time        STOPPING
 *                                         the claim is lost                  ABANDONED
 * STOPPING   has interrupted the task     the task ends                      WAITING
 *                                         the claim is lost, or the task
 *                                           ignores a timeout or a
 *                                           cancellation                     ABANDONED
 * ABANDONED  has a task without a claim   the task ends                      WAITING
 * RESTING    leaves the job to others     a backoff ends                     WAITING
 * LEFT       has left for good
 * </pre>
 *
 * <p>After {@link #onLeave}, LEFT replaces STARTING, WAITING and RESTING. Other processes never
 * give the turn to a process that is ABANDONED or RESTING, or that cannot read the job.
 *
 * <p>The end of the task gives the attempt its {@link Outcome}. The outcomes move a period through
 * its stored states, which are the same for all processes:
 *
 * <pre>
 * Period     Event                                               Next state
 * planned    its time comes                                      running
 *            it is missed, and too old to catch up               skipped
 * running    SUCCEEDED                                           finished
 *            FAILED, TIMED_OUT, LOST or HANDED_OVER              waiting
 *            the last failure, the tenth loss, or CANCELLED      failed
 * waiting    its backoff ends                                    running
 *            an operator cancels it                              failed
 * failed     an operator repeats it                              running
 *            an operator dismisses it, which ends its alert      skipped
 * skipped    an operator repeats it                              running
 * finished
 * </pre>
 */
final class JobMachine {
  enum State {
    STARTING,
    WAITING,
    WRITING,
    RUNNING,
    STOPPING,
    ABANDONED,
    RESTING,
    LEFT
  }

  /** The end of an attempt. */
  enum Outcome {
    SUCCEEDED,
    /** The task has thrown an exception. That uses up an attempt. */
    FAILED,
    /** It counts as a failure. */
    TIMED_OUT,
    /** The period has failed, and gets no further attempt. */
    CANCELLED,
    /** The process is shutting down. Another one repeats the run, at no cost. */
    HANDED_OVER,
    /** Nothing is stored. The next process finds the loss, and repeats the run up to nine times. */
    LOST
  }

  /** The timers. Setting one replaces its earlier time. */
  enum Alarm {
    PLAN,
    REST,
    HAND_OVER,
    /** An interrupted task has had its time to return. */
    GRACE,
    /** The job has been turned off in this process for a while. */
    OFF
  }

  /** The sources of a job's problems. */
  enum Trouble {
    RECORDS,
    STEP,
    TASK
  }

  /** The options of a job in this process. */
  record Settings(int catchUp, AttemptPolicy attempts, Duration handOver) {}

  /** The actions of the machine. None of them calls it back before it returns. */
  interface Effects {
    /** Returns an estimate of the servers' time. */
    long nowMillis();

    long random();

    /** Sets the ephemeral znode of this process. A null name deletes it. */
    void show(@Nullable String name, String text);

    /** Answers with {@link #onStored}, {@link #onClaimed} or {@link #onNotWritten}. */
    void write(JobZnodes seen, JobProgress next, boolean beginsAttempt);

    /** Hands the task to the executor. {@link #onTaskEnded} follows in any case. */
    void launch();

    /** Interrupts the task, and keeps it from beginning a commit. */
    void interrupt(Outcome reason);

    /** Returns whether the interrupted task is past the last check of its transaction. */
    boolean mayBeCommitting();

    /** Returns whether the task has begun a fenced transaction, so that earlier ones have ended. */
    boolean hasPassedFence();

    /**
     * Deletes the claim.
     *
     * @param next stored in the same transaction; null for a lost attempt
     */
    void release(Outcome outcome, @Nullable JobProgress next);

    void set(Alarm alarm, Duration delay);

    void clear(Alarm alarm);

    /** Replaces a problem, or with null ends it. */
    void report(Trouble source, @Nullable QuorateException problem);

    /** The machine has reached LEFT. */
    void left();
  }

  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(10);
  private static final Duration REST_FIRST = Duration.ofSeconds(1);
  private static final Duration REST_LONGEST = Duration.ofSeconds(30);

  /** Other jobs can correct the clock while this one sleeps. */
  private static final long SLEEP_MILLIS_MAX = 60_000;

  /** A deployment that turns a job off has replaced all processes by then. */
  private static final Duration DEPLOYMENT_TIME = Duration.ofMinutes(15);

  /**
   * The znodes as of one zxid.
   *
   * @param progress null for a new job, and if this process cannot read the job
   */
  private record View(
      JobZnodes znodes, long zxid, @Nullable JobProgress progress, boolean canRead) {}

  /**
   * The part of this process under one schedule.
   *
   * @param name of its ephemeral znode, whose creation begins the schedule; null without one
   */
  private record Seat(@Nullable String name, JobPlanner planner, boolean isOff) {}

  /**
   * The attempt that this process has claimed.
   *
   * @param stop why the task was interrupted; null if it was not
   */
  private record Claimed(JobProgress begun, long startMillis, @Nullable Outcome stop) {}

  private final Effects effects;
  private final Settings settings;
  private final String process;

  private State state = State.STARTING;
  private boolean isLeaving;
  private Seat seat;
  private Fitness fitness = Fitness.SICK;
  private View view;

  /** The view must show the last write of this process before the next one. */
  private long writtenZxid;

  /** The step of the last transaction, until the planner has seen its result. */
  private JobPlanner.@Nullable Step written;

  /** Null unless the state is RUNNING or STOPPING. */
  private @Nullable Claimed claimed;

  private int failedWrites;
  private int rests;

  JobMachine(Effects effects, String path, String process, Settings settings, Schedule schedule) {
    this.effects = effects;
    this.process = process;
    this.settings = settings;
    this.view = new View(new JobZnodes(path, Map.of()), 0, null, true);
    this.seat = seatFor(schedule);
  }

  State state() {
    return state;
  }

  // ---- events of the process

  void onFitness(Fitness now) {
    fitness = now;
    if (state == State.STARTING) {
      effects.set(Alarm.OFF, DEPLOYMENT_TIME);
      enter(State.WAITING);
    } else {
      show();
    }
  }

  void onSchedule(Schedule schedule) {
    seat = seatFor(schedule);
    effects.clear(Alarm.PLAN);
    effects.set(Alarm.OFF, DEPLOYMENT_TIME);
    show();
  }

  private Seat seatFor(Schedule schedule) {
    boolean isOff = schedule.equals(Schedule.OFF);
    // The name ends in a letter, because a lock takes ten final digits for a request.
    String name =
        (isOff ? JobZnodes.OFF : JobZnodes.NEW_RUNNER)
            + HexFormat.of().toHexDigits(effects.random() | 0xC);
    return new Seat(name, new JobPlanner(schedule, settings.catchUp(), process), isOff);
  }

  void onLeave() {
    if (isLeaving) {
      return;
    }
    isLeaving = true;
    effects.show(null, "");
    switch (state) {
      case STARTING, WAITING, RESTING -> enter(State.LEFT);
      case RUNNING -> effects.set(Alarm.HAND_OVER, settings.handOver());
      case WRITING, STOPPING, ABANDONED, LEFT -> {}
    }
  }

  void onAlarm(Alarm alarm) {
    switch (alarm) {
      case PLAN -> plan();
      case REST -> enter(State.WAITING);
      case HAND_OVER -> stop(Outcome.HANDED_OVER);
      case GRACE -> abandon();
      case OFF -> {
        // Other processes run the job, so this one must not silence the alert when they die.
        if (seat.isOff() && view.znodes().hasRunners()) {
          seat = new Seat(null, seat.planner(), true);
          show();
        }
      }
    }
  }

  // ---- events of the servers

  /** Each process reads the records, so that the turn goes straight to one that can. */
  void onView(JobZnodes znodes, long zxid) {
    try {
      view = new View(znodes, zxid, znodes.progress().orElse(null), true);
      effects.report(Trouble.RECORDS, null);
    } catch (UnreadableRecordException e) {
      view = new View(znodes, zxid, null, false);
      effects.report(Trouble.RECORDS, e);
    }
    show();
    obeyCancellation();
    plan();
  }

  void onStored(long zxid) {
    noteWrite(zxid);
    enter(State.WAITING);
  }

  /**
   * @param startMillis the time of the transaction
   */
  void onClaimed(JobProgress begun, long zxid, long startMillis) {
    noteWrite(zxid);
    claimed = new Claimed(begun, startMillis, null);
    enter(State.RUNNING);
    if (isLeaving) {
      effects.set(Alarm.HAND_OVER, settings.handOver());
    }
    obeyCancellation();
    effects.launch();
  }

  private void noteWrite(long zxid) {
    writtenZxid = zxid;
    failedWrites = 0;
    effects.report(Trouble.STEP, null);
  }

  /**
   * @param refusal null if the view was only outdated
   */
  void onNotWritten(@Nullable QuorateException refusal) {
    written = null;
    if (isLeaving) {
      enter(State.LEFT);
      return;
    }
    state = State.WAITING;
    effects.report(Trouble.STEP, refusal);
    // The next change of the job also ends this pause.
    effects.set(
        Alarm.PLAN, Backoff.after(failedWrites++, PAUSE_FIRST, PAUSE_LONGEST, effects::random));
  }

  void onClaimLost() {
    if (claimed != null) {
      effects.interrupt(Outcome.LOST);
      dropClaim(State.ABANDONED);
    }
  }

  // ---- events of the task

  void onTaskBegan() {
    rests = 0;
  }

  void onTaskTimedOut() {
    if (claimed != null) {
      stop(Outcome.TIMED_OUT);
    }
  }

  /**
   * @param result null if the task has not run, or may have done only a part of its work
   * @param failure the exception of the task, or else null
   */
  void onTaskEnded(AttemptCall.@Nullable Result result, @Nullable Throwable failure) {
    if (claimed == null) {
      effects.release(Outcome.LOST, null);
      enter(State.WAITING);
      return;
    }
    // An interrupt can come just after the task has returned.
    Outcome stop = result == AttemptCall.Result.DONE ? null : claimed.stop();
    Outcome outcome = stop != null ? stop : outcomeOf(result);
    end(outcome, failure, result == AttemptCall.Result.HOPELESS);
    if (outcome == Outcome.HANDED_OVER) {
      rest();
    } else {
      dropClaim(State.WAITING);
    }
  }

  private static Outcome outcomeOf(AttemptCall.@Nullable Result result) {
    return result == null
        ? Outcome.LOST
        : switch (result) {
          case DONE -> Outcome.SUCCEEDED;
          case FAILED, HOPELESS -> Outcome.FAILED;
          case HANDED_OVER -> Outcome.HANDED_OVER;
        };
  }

  /** The executor will not run the task. */
  void onTaskRejected() {
    effects.release(Outcome.LOST, null);
    rest();
  }

  // ---- decisions

  private void plan() {
    String name = seat.name();
    if (state != State.WAITING || view.zxid() < writtenZxid || !view.canRead() || name == null) {
      return;
    }
    effects.clear(Alarm.PLAN);
    boolean hasAskedTime = written instanceof JobPlanner.AskTime;
    written = null;
    JobZnodes znodes = view.znodes();
    JobProgress progress = view.progress();
    List<String> suspects = progress == null ? List.of() : progress.ledger().suspects();
    long nowMillis = effects.nowMillis();
    try {
      if (znodes.isTurnOf(name, suspects)) {
        long joinedMillis = znodes.statOf(name).ctimeMillis();
        take(
            seat.planner().next(znodes, progress, joinedMillis, nowMillis, hasAskedTime),
            nowMillis);
      } else if (seat.isOff() && znodes.children().containsKey(name) && !znodes.hasRunners()) {
        take(seat.planner().nextWhileOff(znodes, progress, nowMillis), nowMillis);
      }
    } catch (RuntimeException | Error e) {
      String reason = "its schedule is invalid: " + e.getMessage();
      effects.report(
          Trouble.STEP, new InvalidValueException(znodes.path(), view.zxid(), reason, e));
      rest();
    }
  }

  private void take(JobPlanner.Step step, long nowMillis) {
    if (step instanceof JobPlanner.Wait wait) {
      if (wait.untilMillis() < JobState.NEVER) {
        long millis = Math.min(wait.untilMillis() - nowMillis, SLEEP_MILLIS_MAX);
        effects.set(Alarm.PLAN, Duration.ofMillis(millis));
      }
    } else if (step instanceof JobPlanner.Write write) {
      effects.write(view.znodes(), write.next(), write instanceof JobPlanner.Begin);
      written = step;
      state = State.WRITING;
    }
  }

  private void obeyCancellation() {
    if (claimed != null && view.canRead() && view.zxid() >= writtenZxid) {
      long planned = claimed.begun().ledger().run().plannedMillis();
      if (view.znodes().orders().stream().anyMatch(order -> order.cancels(planned))) {
        stop(Outcome.CANCELLED);
      }
    }
  }

  /** A cancellation replaces each other reason, and a timeout replaces a hand-over. */
  private void stop(Outcome reason) {
    Claimed attempt = Objects.requireNonNull(claimed);
    Outcome earlier = attempt.stop();
    if (earlier == reason
        || earlier == Outcome.CANCELLED
        || (earlier != null && reason == Outcome.HANDED_OVER)) {
      return;
    }
    claimed = new Claimed(attempt.begun(), attempt.startMillis(), reason);
    state = State.STOPPING;
    effects.interrupt(reason);
    // After a close, the next run waits for the task, however long it takes.
    if (reason != Outcome.HANDED_OVER) {
      effects.set(Alarm.GRACE, settings.handOver());
    }
  }

  /** Storing a cancellation confirms it, so that must wait while a commit is possible. */
  private void abandon() {
    Outcome reason = Objects.requireNonNull(Objects.requireNonNull(claimed).stop());
    boolean mayBeCommitting = effects.mayBeCommitting();
    if (mayBeCommitting && reason == Outcome.CANCELLED) {
      effects.set(Alarm.GRACE, PAUSE_FIRST);
    } else {
      end(mayBeCommitting ? Outcome.LOST : reason, null, false);
      dropClaim(State.ABANDONED);
    }
  }

  /**
   * Stores the outcome of the claimed attempt.
   *
   * @param isHopeless whether the SQL fence has said that no retry can help
   */
  private void end(Outcome outcome, @Nullable Throwable failure, boolean isHopeless) {
    Claimed attempt = Objects.requireNonNull(claimed);
    JobProgress begun = attempt.begun();
    long start = attempt.startMillis();
    long now = effects.nowMillis();
    JobProgress next =
        switch (outcome) {
          case SUCCEEDED -> judged(begun.succeeded(start, now), false);
          case FAILED -> {
            String error = Objects.requireNonNull(failure).getClass().getSimpleName();
            yield judged(begun.failed(start, now, error, isHopeless ? null : pause(begun)), true);
          }
          case TIMED_OUT ->
              judged(begun.failed(start, now, JobProgress.TIMED_OUT, pause(begun)), true);
          case CANCELLED ->
              begun.cancelled(start, now, effects.mayBeCommitting(), effects.hasPassedFence());
          case HANDED_OVER -> begun.handedOver(start, now);
          case LOST -> null;
        };
    effects.release(outcome, next);
  }

  /**
   * Returns the time until the next attempt after a failure; null if there is none, as in a test.
   */
  private @Nullable Duration pause(JobProgress begun) {
    int failures = Objects.requireNonNull(begun.state().open()).failures() + 1;
    return begun.ledger().run().order() == JobOrder.Action.TRY
        ? null
        : settings.attempts().pauseAfter(failures, effects::random);
  }

  private JobProgress judged(JobProgress next, boolean hasFailed) {
    String name = seat.name();
    return name == null
        ? next
        : next.judging(name, hasFailed, view.znodes().children()::containsKey);
  }

  private void rest() {
    effects.set(Alarm.REST, Backoff.after(rests++, REST_FIRST, REST_LONGEST, effects::random));
    dropClaim(State.RESTING);
  }

  private void dropClaim(State next) {
    claimed = null;
    List.of(Alarm.HAND_OVER, Alarm.GRACE).forEach(effects::clear);
    enter(next);
  }

  private void enter(State next) {
    state = isLeaving && (next == State.WAITING || next == State.RESTING) ? State.LEFT : next;
    if (state == State.LEFT) {
      List.of(Alarm.values()).forEach(effects::clear);
      effects.left();
    } else {
      show();
      plan();
    }
  }

  private void show() {
    if (state != State.STARTING && !isLeaving) {
      boolean isAbsent = state == State.RESTING || state == State.ABANDONED || !view.canRead();
      effects.show(seat.name(), isAbsent ? JobZnodes.ABSENT : fitness.text());
    }
  }
}
