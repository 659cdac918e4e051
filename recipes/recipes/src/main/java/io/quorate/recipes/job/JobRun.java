package io.quorate.recipes.job;

import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.job.internal.JobState;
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

  private volatile boolean isCutOff;
  private volatile @Nullable Thread worker;

  JobRun(Grant grant, JobState.Attempt attempt) {
    super(grant);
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

  /** {@return whether an operator has requested this run} A manual run is not a period. */
  public boolean isManual() {
    return attempt.isManual();
  }

  void cutOff() {
    isCutOff = true;
  }

  void runsOn(@Nullable Thread thread) {
    worker = thread;
  }

  /** Is also false once this run is interrupted, because it will then be repeated. */
  @Override
  public boolean isHeld() {
    Thread thread = worker;
    return !isCutOff && (thread == null || !thread.isInterrupted()) && super.isHeld();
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
