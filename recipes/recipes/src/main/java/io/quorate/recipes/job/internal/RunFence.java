package io.quorate.recipes.job.internal;

import io.quorate.client.Deadline;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.attempts.AttemptCall;
import io.quorate.recipes.internal.attempts.AttemptTimeout;

/**
 * Connects one attempt of a job with its SQL fence. A cancellation and a commit exclude each other
 * here. Thread-safe.
 */
public final class RunFence extends ForwardingGrant {
  private final AttemptCall call = new AttemptCall();
  private final JobLedger.Run run;
  private final AttemptTimeout timeout;
  private volatile boolean isCutOff;
  private volatile boolean hasPassed;

  /** Guarded by this. */
  private boolean mayBeCommitting;

  public RunFence(Grant claim, JobLedger.Run run, AttemptTimeout timeout) {
    super(claim);
    this.run = run;
    this.timeout = timeout;
  }

  /** Returns the link of a {@code JobRun}, which forwards to it. */
  public static RunFence of(Grant run) {
    return unwrap(run, RunFence.class).orElseThrow();
  }

  public AttemptCall call() {
    return call;
  }

  /** Returns a time such that no other period lies between it and the planned one. */
  public long afterMillis() {
    return run.afterMillis();
  }

  /** Returns whether the period must run even if its earlier outcome is unknown. */
  public boolean isForced() {
    return run.order() == JobOrder.Action.FORCE || run.order() == JobOrder.Action.TRY;
  }

  /** Notes that the transaction has had the job's row, so those of earlier attempts have ended. */
  public void pass() {
    hasPassed = true;
  }

  public boolean hasPassed() {
    return hasPassed;
  }

  public synchronized void cutOff() {
    isCutOff = true;
  }

  @Override
  public boolean isHeld() {
    return !isCutOff && !timeout.hasPassed() && super.isHeld();
  }

  @Override
  public Deadline safeUntil() {
    return timeout.bound(super.safeUntil());
  }

  /**
   * Notes that the transaction can commit without a further check. Returns false if it must not.
   */
  public synchronized boolean beginCommit() {
    mayBeCommitting |= !isCutOff;
    return !isCutOff;
  }

  /** Notes that the transaction has committed. */
  public synchronized void endCommit() {
    mayBeCommitting = false;
  }

  /** Returns whether the transaction can still commit after {@link #cutOff}. */
  public synchronized boolean mayBeCommitting() {
    return mayBeCommitting;
  }
}
