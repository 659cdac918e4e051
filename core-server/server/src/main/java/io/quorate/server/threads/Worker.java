package io.quorate.server.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs background tasks on named daemon threads. It logs each failed task as an error, and
 * continues with the next one.
 *
 * <p>The threads start when they are needed and end when they are idle. A worker with one thread
 * runs its tasks in order. After {@link #finish} or {@link #close}, new tasks cause a {@link
 * RejectedExecutionException}. Thread-safe.
 */
public final class Worker implements Executor, AutoCloseable {
  private static final long IDLE_SECONDS = 5;

  private final ScheduledThreadPoolExecutor threads;
  private final FailureLogger failureLogger;

  /** Creates a worker with one thread. */
  public Worker(String name) {
    this(name, 1);
  }

  /** Creates a worker that runs up to {@code threadsMax} tasks at a time. */
  public Worker(String name, int threadsMax) {
    failureLogger = new FailureLogger(name);
    threads =
        new ScheduledThreadPoolExecutor(
            threadsMax,
            task -> {
              Thread thread = new Thread(task, name);
              thread.setDaemon(true);
              return thread;
            });
    threads.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    threads.execute(() -> failureLogger.run(task));
  }

  /** Runs a task that has a result. A failure is logged, and also fails the future. */
  public <T> CompletableFuture<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    threads.execute(
        () -> {
          try {
            result.complete(task.get());
          } catch (Throwable e) {
            failureLogger.report(e);
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Runs a task once after a delay. */
  public void after(Duration delay, Runnable task) {
    var unused =
        threads.schedule(() -> failureLogger.run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task now and after each pause, also after a failure, until this worker ends. */
  public void every(Duration pause, Runnable task) {
    var unused =
        threads.scheduleWithFixedDelay(
            () -> failureLogger.run(task), 0, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the number of tasks that wait for a thread or for their time. */
  public int waiting() {
    return threads.getQueue().size();
  }

  /**
   * Ends the periodic tasks, and waits until the other tasks are done.
   *
   * @return false after the timeout or an interrupt; the tasks then continue
   */
  public boolean finish(Duration timeout) {
    threads.shutdown();
    try {
      return threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Drops the waiting tasks and interrupts the running ones. Does not wait. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
