package io.quorate.server.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts single threads, and sets timers on event loops. A {@link FailureLogger} logs each failure.
 */
public final class Threads {
  private Threads() {}

  /**
   * Runs one long task on a new thread, which is a daemon if the calling thread is one.
   *
   * @return completes normally when the task has ended, even if it has failed
   */
  public static CompletableFuture<Void> start(String name, Runnable task) {
    return CompletableFuture.runAsync(
        () -> new FailureLogger(name).run(task), run -> new Thread(run, name).start());
  }

  /** Runs a task once on an event loop. Without a delay, the loop reads its sockets first. */
  public static ScheduledFuture<?> after(
      ScheduledExecutorService loop, Duration delay, Runnable task) {
    return loop.schedule(
        () -> new FailureLogger("a timer").run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task on an event loop after each pause, also after a failure, until it is cancelled. */
  public static ScheduledFuture<?> every(
      ScheduledExecutorService loop, Duration pause, Runnable task) {
    FailureLogger failureLogger = new FailureLogger("a periodic timer");
    return loop.scheduleWithFixedDelay(
        () -> failureLogger.run(task), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }
}
