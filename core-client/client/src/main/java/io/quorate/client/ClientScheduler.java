package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The clock, the random numbers and the threads of a client, for code that builds on it.
 *
 * <p>A recipe that uses nothing else needs no thread of its own, and also runs in a simulator.
 */
public interface ClientScheduler {
  /** Returns the time of a monotonic clock in nanoseconds, from an arbitrary origin. */
  long nanoTime();

  /** Returns random bits for jitter. They are not suitable for secrets. */
  long nextLong();

  /**
   * Returns an executor that runs tasks one after another, where the futures of this client
   * complete.
   *
   * <p>It never runs a task on the calling thread. For a client from {@link
   * QuorateClient#forRecipes}, it uses threads of the client itself, and for one from {@link
   * QuorateClient#onIoThread} the I/O thread.
   */
  Executor executor();

  /**
   * Creates an executor like {@link #executor()} that slow tasks of other executors do not delay.
   * It never uses the I/O thread.
   *
   * @param name appears in the log if a task is slow or throws an exception
   */
  Executor newSerialExecutor(String name);

  /**
   * Creates an executor for listeners of the application. It runs them one after another, on {@link
   * QuorateClientBuilder#executor} if there is one.
   *
   * @param name appears in the log if a task is slow or throws an exception
   */
  Executor newCallbackExecutor(String name);

  /**
   * Runs {@code task} on {@link #executor()} after {@code delay}.
   *
   * @return cancels the task when it is closed, unless the task has already started
   */
  Subscription schedule(Duration delay, Runnable task);

  /**
   * Keeps the JVM running after its main thread has ended, until the result or the client is
   * closed.
   *
   * <p>The threads of a client are daemons. A recipe that works in the background needs this
   * method.
   *
   * @param why a name for the thread that keeps the JVM running, as it appears in a thread dump
   */
  Subscription keepJvmAlive(String why);

  /** Whether this is a thread of the client, which must not wait for its results. */
  boolean onCallbackThread();
}
