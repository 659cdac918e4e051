package io.quorate.recipes.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A task in one term. Guarded by its monitor, so that an interrupt never hits a later task. */
final class TaskRun {
  private final LeaderTask task;
  private final Term term;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Thread thread;
  private boolean cancelled;

  private TaskRun(LeaderTask task, Term term) {
    this.task = task;
    this.term = term;
  }

  static TaskRun start(Executor executor, LeaderTask task, Term term) {
    TaskRun run = new TaskRun(task, term);
    try {
      executor.execute(run::run);
    } catch (RuntimeException | Error e) {
      run.cancel().completeExceptionally(e); // it may run the task all the same
      var unused = term.releaseAsync();
    }
    return run;
  }

  private void run() {
    Throwable failure = null;
    try {
      if (begin()) {
        task.run(term);
      }
    } catch (InterruptedException e) {
      failure = isCancelled() || !term.isHeld() ? null : e;
    } catch (Throwable e) {
      failure = e;
    }
    synchronized (this) {
      thread = null;
    }
    var unusedInterrupt = Thread.interrupted(); // was meant for the task
    if (failure == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(failure);
    }
    var unused = term.releaseAsync();
  }

  private synchronized boolean begin() {
    thread = Thread.currentThread();
    return !cancelled;
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Interrupts the task. Completes when it has ended. */
  synchronized CompletableFuture<Void> cancel() {
    cancelled = true;
    if (thread != null) {
      thread.interrupt();
    }
    return ended;
  }
}
