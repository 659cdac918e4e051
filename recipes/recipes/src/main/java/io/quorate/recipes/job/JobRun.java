package io.quorate.recipes.job;

import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.RunFence;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run a job. No other process runs the job while this grant is held. Pass it to
 * {@code FencedTransactions}, so that the SQL of a period takes effect only once.
 *
 * <p>The job releases the grant when the task has returned. Closing it has no effect.
 */
public final class JobRun extends ForwardingGrant {
  private final JobState.Attempt attempt;

  private volatile @Nullable Thread worker;

  JobRun(RunFence fence, JobState.Attempt attempt) {
    super(fence);
    this.attempt = attempt;
  }

  /** {@return the planned time of the period; for a manual run, the time of its request} */
  public Instant plannedTime() {
    return Instant.ofEpochMilli(attempt.plannedMillis());
  }

  /** {@return 1 at first, and one more after each failure or lost process} */
  public int attempt() {
    return attempt.number();
  }

  /**
   * {@return whether an operator has requested this run without a time} A manual run is not a
   * period. The repetition of a period is not manual.
   */
  public boolean isManual() {
    return attempt.isManual();
  }

  /** Returns the stack of the task; empty unless it is running. */
  StackTraceElement[] stack() {
    Thread thread = worker;
    return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
  }

  void runsOn(@Nullable Thread thread) {
    worker = thread;
  }

  /** Is also false once this run is interrupted, for example by a timeout or a cancellation. */
  @Override
  public boolean isHeld() {
    Thread thread = worker;
    return (thread == null || !thread.isInterrupted()) && super.isHeld();
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "attempt %d of the %s of %s at %s"
        .formatted(attempt(), isManual() ? "manual run" : "period", path(), plannedTime());
  }
}
