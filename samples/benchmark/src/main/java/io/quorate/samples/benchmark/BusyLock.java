package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Coordinator.Lock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Threads that take one lock again and again, until this object is closed. */
final class BusyLock implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;

  /** After so many grants, the servers have answered the burst of first requests. */
  private static final int SETTLING_GRANTS = 30;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final LockedResource resource = new LockedResource();
  private final AtomicLong grants = new AtomicLong();
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final Runnable work;
  private volatile boolean closed;

  /** Creates a load whose threads do this work while they hold the lock. */
  BusyLock(Runnable work) {
    this.work = work;
  }

  /** Starts a thread for each lock object, and returns when the queue has formed. */
  void start(List<Lock> locks) throws Exception {
    CountDownLatch ready = new CountDownLatch(locks.size());
    CountDownLatch running = new CountDownLatch(locks.size());
    AtomicLong settling = new AtomicLong(SETTLING_GRANTS);
    CompletableFuture<Void> settled = new CompletableFuture<>();
    for (Lock lock : locks) {
      execute(
          () -> {
            ready.countDown();
            ready.await();
            running.countDown();
            while (!closed) {
              use(lock, () -> {});
              if (running.getCount() == 0 && settling.decrementAndGet() == 0) {
                settled.complete(null);
              }
            }
          });
    }
    await(settled, 0);
  }

  /** Lets the threads work for this time, or until one fails. */
  void runFor(long nanos) throws InterruptedException, ExecutionException {
    failure.copy().completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS).get();
  }

  /** Counts the grants of all threads for this time. */
  Measured rate(long nanos) throws InterruptedException, ExecutionException {
    long start = System.nanoTime();
    long before = grants.get();
    runFor(nanos);
    return new Measured(grants.get() - before, 0, System.nanoTime() - start, 0, 0, 0, 0, 0);
  }

  /** Measures the waits of one more thread. The load continues until its last wait has ended. */
  Measured waits(Lock lock, long nanos) throws Exception {
    Recorder recorder = new Recorder();
    CompletableFuture<Void> done = new CompletableFuture<>();
    long end = System.nanoTime() + nanos;
    execute(
        () -> {
          do {
            long start = System.nanoTime();
            use(lock, () -> recorder.add(start));
          } while (System.nanoTime() - end < 0);
          done.complete(null);
        });
    await(done, nanos);
    return recorder.measured();
  }

  private void use(Lock lock, Runnable onGrant) throws Exception {
    lock.acquire();
    try {
      onGrant.run();
      resource.use(lock.token(), work);
      grants.incrementAndGet();
    } catch (IllegalStateException e) { // A failed check also counts during close().
      failure.completeExceptionally(e);
    } finally {
      lock.release();
    }
  }

  private void execute(Crowd.Operation task) {
    threads.execute(
        () -> {
          try {
            task.run();
          } catch (Exception e) {
            // Each library reports the interrupt of close() with different exceptions.
            if (!closed) {
              failure.completeExceptionally(e);
            }
          }
        });
  }

  private void await(CompletableFuture<Void> event, long expectedNanos) throws Exception {
    CompletableFuture.anyOf(event, failure)
        .get(expectedNanos + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS), TimeUnit.NANOSECONDS);
  }

  /**
   * Interrupts the waiters, because serving a long queue could take much longer than the round.
   *
   * @throws ExecutionException if a thread or a check has failed
   */
  @Override
  public void close() throws InterruptedException, ExecutionException, TimeoutException {
    closed = true;
    threads.shutdownNow();
    boolean ended = threads.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (failure.isDone()) {
      failure.get();
    }
    if (!ended) {
      throw new TimeoutException("a thread still waits for the lock after its interrupt");
    }
  }
}
