package io.quorate.recipes.internal.attempts;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The call of the application's code in one attempt of a job or an item. It decides what an
 * exception from that code means. Thread-safe.
 */
public final class AttemptCall {
  /** The meaning of a call's end. */
  public enum Result {
    DONE,
    /** It uses up one attempt. */
    FAILED,
    /** A further attempt would not help. */
    HOPELESS,
    /** It has failed while its process was shutting down, which uses up no attempt. */
    HANDED_OVER
  }

  private final AtomicBoolean isDecided = new AtomicBoolean();
  private volatile @Nullable Throwable alreadyDone;
  private volatile @Nullable Throwable hopeless;

  /**
   * Returns true only once: to the thread that makes the call, or to the one that withdraws it. An
   * executor can drop a task, or run it late.
   */
  public boolean decide() {
    return isDecided.compareAndSet(false, true);
  }

  public boolean isDecided() {
    return isDecided.get();
  }

  /** Declares that this exception reports finished work, and no failure, if it ends the call. */
  public void markDone(Throwable report) {
    alreadyDone = report;
  }

  /** Declares that no attempt follows if this exception ends the call. */
  public void markHopeless(Throwable mistake) {
    hopeless = mistake;
  }

  /**
   * Returns the meaning of the call's end.
   *
   * @param thrown null if the call has returned
   * @param isShuttingDown whether this process is about to stop its work
   */
  public Result judge(@Nullable Throwable thrown, boolean isShuttingDown) {
    if (thrown == null || isCausedBy(thrown, alreadyDone)) {
      return Result.DONE;
    }
    if (isCausedBy(thrown, hopeless)) {
      return Result.HOPELESS;
    }
    return isShuttingDown ? Result.HANDED_OVER : Result.FAILED;
  }

  private static boolean isCausedBy(Throwable failure, @Nullable Throwable marked) {
    return FailureText.causes(failure).anyMatch(cause -> cause.equals(marked));
  }
}
