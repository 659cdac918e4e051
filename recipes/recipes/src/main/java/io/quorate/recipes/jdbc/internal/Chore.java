package io.quorate.recipes.jdbc.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A task that may block, and runs in the background on request. Requests that are open together
 * cause one run. It has a daemon thread only while it is busy. Thread-safe.
 */
final class Chore {
  private final Runnable task;
  private final Executor thread;

  // Guarded by this.
  private long runs;

  /** The shortest time that was requested since the last run; null without a request. */
  private @Nullable Duration shortest;

  Chore(String name, Runnable task) {
    this.task = task;
    this.thread = newThread(name);
  }

  /** Returns a serial executor, whose daemon thread ends when it is idle. */
  static Executor newThread(String name) {
    // A pool or a driver may load classes of the application.
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        run -> {
          // An inherited value could choose the schema of the tenant that came first.
          Thread created = new Thread(null, run, name, 0, /* inheritThreadLocals= */ false);
          created.setDaemon(true);
          created.setContextClassLoader(loader);
          return created;
        });
  }

  /** Lets a run begin after at most this time, or when the present run has ended. */
  synchronized void within(Duration time) {
    if (shortest == null || time.compareTo(shortest) < 0) {
      shortest = time;
      long before = runs;
      CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS, thread)
          .execute(() -> runUnlessDone(before));
    }
  }

  /** Runs a step after the present run. The result completes when that step has ended. */
  CompletableFuture<Void> runNext(Runnable step) {
    return CompletableFuture.runAsync(step, thread);
  }

  private void runUnlessDone(long runsAtRequest) {
    synchronized (this) {
      if (runs != runsAtRequest) {
        return;
      }
      runs++;
      shortest = null;
    }
    task.run();
  }
}
