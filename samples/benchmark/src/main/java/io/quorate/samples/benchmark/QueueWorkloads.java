package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Workloads for a work queue. Each round has new consumers, so an idle side does not poll. */
final class QueueWorkloads {
  private static final int BATCH = 50;
  private static final int SINGLE_PRODUCERS = 32;
  private static final int BACKLOG = Integer.getInteger("benchmark.znodes", 1_000_000);
  private static final int ITEMS_PER_CONSUMER = 1_000;
  private static final int CONSUMERS_PER_CLIENT = 10;
  private static final long LOCK_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The lengths of a round in which many new consumers learn the pace of their handlers. */
  private static final int BACKLOG_LEAD_IN = 5;

  private interface Measurement {
    Measured of(QueueLoad load, long nanos) throws Exception;
  }

  private QueueWorkloads() {}

  static List<Workload> all() {
    return List.of(
        workload(
            Group.QUEUE,
            "queue-batches",
            "4 producers with batches of 50",
            QueueWorkloads::batches),
        workload(
            Group.QUEUE,
            "queue-singles",
            "32 producers that wait for each put",
            (load, nanos) -> load.rate(SINGLE_PRODUCERS, 1, nanos)),
        workload(Group.QUEUE_IDLE, "queue-idle", "from a put to an idle handler", QueueLoad::idle),
        new Workload(
            Group.BACKLOG,
            "queue-backlog",
            "a million waiting items, and 1,000 consumers",
            QueueWorkloads::backlog));
  }

  private static Workload workload(Group group, String id, String title, Measurement measurement) {
    return new Workload(
        group,
        id,
        title,
        round -> {
          try (QueueSide side = round.coordinator().queue(round.name());
              QueueLoad load = new QueueLoad(side)) {
            if (round.number() > 0) {
              // The consumers register, and the previous side still compiles and flushes.
              measurement.of(load, round.nanos());
            }
            return measurement.of(load, round.nanos());
          }
        });
  }

  private static Measured batches(QueueLoad load, long nanos) throws Exception {
    return load.rate(QueueSide.CLIENTS, BATCH, nanos);
  }

  /** The side with an empty tree has no backlog and few consumers. */
  private static Measured backlog(Round round) throws Exception {
    int consumers = Math.max(QueueSide.CLIENTS, BACKLOG / ITEMS_PER_CONSUMER);
    int clients = Math.max(QueueSide.CLIENTS, consumers / CONSUMERS_PER_CLIENT);
    try (QuorateQueueSide side =
        new QuorateQueueSide(
            (QuorateContender) round.coordinator(), "/queues/backlog", consumers, clients)) {
      side.fill(BACKLOG);
      try (QueueLoad load = new QueueLoad(side)) {
        batches(load, round.number() > 0 ? BACKLOG_LEAD_IN * round.nanos() : 0);
        return besideLock(round, load);
      }
    }
  }

  /** Returns the rate of the queue with the latencies of a free lock. */
  private static Measured besideLock(Round round, QueueLoad load) throws Exception {
    Coordinator.Lock lock = round.coordinator().lock(0, round.lockPath());
    FutureTask<Measured> items = new FutureTask<>(() -> batches(load, round.nanos()));
    new Thread(items).start();
    Recorder recorder = new Recorder();
    do {
      long start = System.nanoTime();
      lock.acquire();
      lock.release();
      recorder.add(start);
      LockSupport.parkNanos(LOCK_PAUSE_NANOS);
    } while (!items.isDone());
    return items.get().withLatencies(recorder.measured());
  }
}
