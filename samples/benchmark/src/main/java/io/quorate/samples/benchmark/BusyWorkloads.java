package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Coordinator.Lock;
import io.quorate.samples.benchmark.Workload.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Workloads in which many threads of several clients compete for one lock or semaphore. */
final class BusyWorkloads {
  /** The workload that warms all of them up. They run the same code. */
  static final String WARM_UP = "lock-192";

  private static final int CLIENTS = 6;
  private static final int PERMITS = 5;
  private static final int PERMIT_CLIENTS = 3;
  private static final int PERMIT_THREADS = 30;
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private BusyWorkloads() {}

  static List<Workload> all() {
    return List.of(
        new Workload(
            Group.BUSY, WARM_UP, "one lock, 192 threads", round -> rate(round, 32, () -> {})),
        new Workload(
            Group.BUSY, "lock-960", "one lock, 960 threads", round -> rate(round, 160, () -> {})),
        new Workload(
            Group.BUSY,
            "lock-work",
            "one lock, 192 threads, 1 ms of work",
            round -> rate(round, 32, BusyWorkloads::work)),
        new Workload(
            Group.BUSY,
            "lock-six",
            "one lock, one thread in each client",
            round -> rate(round, 1, () -> {})),
        new Workload(
            Group.PERMITS, "permits", "5 permits, 30 threads", round -> permits(round, () -> {})),
        new Workload(
            Group.PERMITS,
            "permits-work",
            "5 permits, 30 threads, 1 ms of work",
            round -> permits(round, BusyWorkloads::work)),
        new Workload(
            Group.BUSY_WAIT,
            "lock-wait",
            "a client with one thread beside five with 32, 1 ms of work",
            BusyWorkloads::waits));
  }

  private static Measured rate(Round round, int threadsPerClient, Runnable work) throws Exception {
    try (BusyLock busy = new BusyLock(work)) {
      busy.start(locks(round, 0, threadsPerClient));
      // The previous side may still be removing its waiters.
      busy.runFor(Math.min(round.nanos(), TimeUnit.MILLISECONDS.toNanos(300)));
      round.prepared();
      return busy.rate(round.nanos());
    }
  }

  private static Measured permits(Round round, Runnable work) throws Exception {
    AtomicInteger inside = new AtomicInteger();
    List<Crowd.Operation> threads = new ArrayList<>();
    for (int thread = 0; thread < PERMIT_THREADS; thread++) {
      Lock permit = round.coordinator().permit(thread % PERMIT_CLIENTS, round.lockPath(), PERMITS);
      threads.add(
          () -> {
            permit.acquire();
            if (inside.incrementAndGet() > PERMITS) {
              throw new IllegalStateException("more than " + PERMITS + " threads hold a permit");
            }
            work.run();
            inside.decrementAndGet();
            permit.release();
          });
    }
    return Crowd.run(round.nanos(), threads);
  }

  private static Measured waits(Round round) throws Exception {
    try (BusyLock busy = new BusyLock(BusyWorkloads::work)) {
      busy.start(locks(round, 1, 32));
      round.prepared();
      return busy.waits(round.coordinator().lock(0, round.lockPath()), round.nanos());
    }
  }

  /** Alternates between the clients, so that the first queue is not sorted by client. */
  private static List<Lock> locks(Round round, int firstClient, int threadsPerClient)
      throws Exception {
    List<Lock> locks = new ArrayList<>();
    for (int thread = 0; thread < threadsPerClient; thread++) {
      for (int client = firstClient; client < CLIENTS; client++) {
        locks.add(round.coordinator().lock(client, round.lockPath()));
      }
    }
    return locks;
  }

  /** Waits without using a processor, like a call to a database. */
  private static void work() {
    long end = System.nanoTime() + WORK_NANOS;
    for (long left = WORK_NANOS; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
