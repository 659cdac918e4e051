package io.quorate.recipes.job;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.Task;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.WorkFailedException;
import io.quorate.recipes.internal.attempts.AttemptCall;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.attempts.AttemptTimeout;
import io.quorate.recipes.internal.attempts.FailureText;
import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.job.JobMachine.Outcome;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.job.internal.RunFence;
import io.quorate.recipes.lock.internal.Removal;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.RunningWork;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt in this process: its task on a thread of the application, and its claim. Apart from
 * the task, it is confined to the job's serial executor.
 */
final class JobExecution {
  private static final Logger LOG = LoggerFactory.getLogger(JobExecution.class);
  private static final int FRAMES_MAX = 30;

  /** Hears of the task, on the serial executor. The last call is onEnded or onRejected. */
  interface Listener {
    /** Any thread may call it. */
    boolean isClosing();

    void onBegan();

    void onTimedOut();

    /** See {@link JobMachine#onTaskEnded}. */
    void onEnded(AttemptCall.@Nullable Result result, @Nullable Throwable failure);

    void onRejected();
  }

  /**
   * The transaction that has begun the attempt.
   *
   * @param before the znodes that it has replaced
   * @param stat of the state after it
   */
  record Begun(JobZnodes before, JobProgress progress, ZnodeStat stat) {}

  private final QuorateClient client;
  private final Executor serial;
  private final Listener listener;
  private final ZnodeGrant grant;
  private final Begun begun;
  private final AttemptTimeout timeout;
  private final RunFence fence;
  private final JobRun run;
  private final GrantScope scope;
  private final Subscription session;
  private final long beganNanos;

  /** The exception of the task. */
  private @Nullable Throwable failure;

  /** Where the task was when it was interrupted. */
  private String place = "";

  private boolean isReleased;

  JobExecution(
      JobDriver.Host host,
      Listener listener,
      ZnodeGrant grant,
      Begun begun,
      AttemptPolicy attempts) {
    this.client = host.client();
    this.serial = host.serial();
    this.listener = listener;
    this.grant = grant;
    this.begun = begun;
    this.timeout = new AttemptTimeout(client, attempts);
    this.fence = new RunFence(grant, begun.progress().ledger().run(), timeout);
    this.run = new JobRun(fence, Objects.requireNonNull(begun.progress().state().open()));
    this.scope = new GrantScope(run, ended -> {});
    this.session = client.spi().keepSession(grant.node().sessionId());
    this.beganNanos = client.spi().nanoTime();
  }

  /**
   * Waits for the planned time first, because the claim may have shown that the clock was ahead.
   */
  void launch(Executor executor, Task<? super JobRun, ?> task) {
    long earlyMillis = run.plannedTime().toEpochMilli() - EnsembleTime.of(client).nowMillis();
    if (fence.call().isDecided()) {
      return;
    }
    if (earlyMillis > 0 && begun.progress().ledger().run().order() == null) {
      long millis = Math.min(earlyMillis, FitnessWatch.INTERVAL.toMillis());
      later(Duration.ofMillis(millis), () -> launch(executor, task));
      return;
    }
    try {
      executor.execute(() -> perform(executor, task));
      watch(executor);
    } catch (RuntimeException | Error e) {
      reject(e);
    }
  }

  /** {@link ExecutorService#shutdownNow} drops the waiting tasks, and tells nobody. */
  private void watch(Executor executor) {
    if (executor instanceof ExecutorService && !fence.call().isDecided()) {
      if (isShutDown(executor)) {
        reject(new RejectedExecutionException("It is shut down."));
      } else {
        later(FitnessWatch.INTERVAL, () -> watch(executor));
      }
    }
  }

  private static boolean isShutDown(Executor executor) {
    try {
      return executor instanceof ExecutorService service && service.isShutdown();
    } catch (IllegalStateException | UnsupportedOperationException e) {
      LOG.debug("The executor does not tell its state, as is usual in Jakarta EE.", e);
      return false;
    }
  }

  private void reject(Throwable cause) {
    if (fence.call().decide()) {
      LOG.error("The executor has rejected the {}.", run, cause);
      serial.execute(listener::onRejected);
    }
  }

  /** Runs on a thread of the application. */
  private void perform(Executor executor, Task<? super JobRun, ?> task) {
    if (!fence.call().decide()) {
      return;
    }
    serial.execute(listener::onBegan);
    timeout.start(() -> serial.execute(this::onTimeout));
    Throwable thrown = null;
    run.runsOn(Thread.currentThread());
    try (Subscription interruptible = scope.interruptible(List.of())) {
      scope.requireHeld();
      var unused = RunningWork.of(client).addThread(grant); // It may need locks during a close.
      task.run(run);
    } catch (AlreadyCommittedException e) {
      LOG.info("{}", e.getMessage());
    } catch (Throwable e) {
      thrown = e;
    }
    // A task that returns after an interrupt may have done only a part of its work.
    boolean isCutOff = thrown instanceof InterruptedException || !run.isHeld();
    boolean isLate = isCutOff && timeout.hasPassed();
    timeout.stop();
    run.runsOn(null);
    boolean isShuttingDown =
        (isCutOff || thrown != null)
            && (listener.isClosing()
                || isShutDown(executor)
                || ThisProcess.of(client).isStopping());
    AttemptCall.Result result =
        !isCutOff
            ? fence.call().judge(thrown, isShuttingDown)
            : isShuttingDown ? AttemptCall.Result.HANDED_OVER : null;
    Throwable outcome = thrown;
    serial.execute(
        () -> {
          failure = outcome;
          if (isLate) {
            onTimeout(); // The timer may not have fired yet.
          }
          listener.onEnded(result, outcome);
        });
  }

  private void onTimeout() {
    if (!isReleased) {
      listener.onTimedOut();
    }
  }

  void interrupt(Outcome reason) {
    if (place.isEmpty()) {
      place = FailureText.frames(run.stack(), FRAMES_MAX);
    }
    fence.cutOff();
    scope.revoke();
    if (fence.call().decide()) {
      AttemptCall.Result result =
          reason == Outcome.HANDED_OVER ? AttemptCall.Result.HANDED_OVER : null;
      serial.execute(() -> listener.onEnded(result, null));
    } else if (reason == Outcome.HANDED_OVER) {
      LOG.warn(
          "The {} is interrupted, and the next run waits until it returns. If it hangs, stop this"
              + " process or run: quorate job cancel {}",
          run,
          Attachments.absolute(client.namespace(), run.path()));
    }
  }

  RunFence fence() {
    return fence;
  }

  boolean isReleased() {
    return isReleased;
  }

  /** Returns the time since the claim. */
  long nanos() {
    return client.spi().nanoTime() - beganNanos;
  }

  /** Returns the problem of this process after a failure or a timeout. */
  QuorateException problem(Outcome outcome) {
    return outcome == Outcome.FAILED
        ? new WorkFailedException("The " + run, Objects.requireNonNull(failure))
        : new WorkFailedException("The " + run + " has timed out.");
  }

  /**
   * Stores the cause of a failure. Then deletes the claim, and stores the outcome with it.
   *
   * @return completes when the claim is gone
   */
  CompletableFuture<?> release(Outcome outcome, @Nullable JobProgress next) {
    isReleased = true;
    fence.cutOff();
    log(outcome, next);
    List<Op> report =
        next == null
            ? List.of()
            : begun.before().report(begun.progress(), begun.stat().version(), next);
    CompletableFuture<Boolean> gone = new CompletableFuture<>();
    Runnable remove =
        () -> {
          new Removal(client, grant.node(), report, () -> gone.complete(true)).begin();
          grant.endBy(gone);
          session.close();
        };
    // On this thread, the event of the deletion cannot come between the two steps.
    Futures.then(
        storeCause(outcome),
        client.spi().onIoThread().spi().executor(),
        stored -> remove.run(),
        refusal -> {
          LOG.warn(
              "The cause of the failure of the {} was not stored: {}", run, refusal.toString());
          remove.run();
        });
    return gone;
  }

  private void log(Outcome outcome, @Nullable JobProgress next) {
    String sequel =
        next == null || next.state().open() != null ? "will be repeated" : "was the last one";
    switch (outcome) {
      case SUCCEEDED -> {}
      case FAILED -> LOG.error("The {} has failed, and {}.", run, sequel, failure);
      case TIMED_OUT -> LOG.error("The {} has timed out, and {}.{}", run, sequel, place);
      case CANCELLED -> LOG.warn("An operator has cancelled the {}.", run);
      case HANDED_OVER, LOST -> LOG.warn("The {} was cut off, and will be repeated.", run, failure);
    }
  }

  private CompletableFuture<?> storeCause(Outcome outcome) {
    String text =
        switch (outcome) {
          case FAILED -> FailureText.stackTrace(Objects.requireNonNull(failure), FRAMES_MAX);
          case TIMED_OUT -> "The attempt has timed out." + place;
          case CANCELLED -> "An operator has cancelled the attempt." + place;
          case SUCCEEDED, HANDED_OVER, LOST -> "";
        };
    if (text.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    long planned = run.plannedTime().toEpochMilli();
    long nowMillis = EnsembleTime.of(client).nowMillis();
    JobFailures.Cause cause =
        new JobFailures.Cause(planned, run.attempt(), nowMillis, client.clientName(), text);
    return Futures.call(() -> JobFailures.store(client, run.path(), cause));
  }

  private void later(Duration delay, Runnable action) {
    client.spi().schedule(delay, () -> serial.execute(action));
  }
}
