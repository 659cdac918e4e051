package io.quorate.samples.benchmark;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** The consumers of one side, with the producers that feed them. */
final class QueueLoad implements AutoCloseable {
  static final int ITEM_BYTES = 100;

  /** Producers stay at most so many items ahead of the consumers. */
  private static final int AHEAD_MAX = 2_000;

  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final QueueSide side;
  private final byte[] payload = new byte[ITEM_BYTES];
  private final Semaphore room = new Semaphore(AHEAD_MAX);
  private final LongAdder handled = new LongAdder();
  private final AutoCloseable consumers;
  private volatile long lastStartNanos;

  QueueLoad(QueueSide side) throws Exception {
    this.side = side;
    consumers =
        side.consume(
            item -> {
              lastStartNanos = System.nanoTime();
              handled.increment();
              room.release();
            });
  }

  String title() {
    return side.title();
  }

  /** Returns the mean of the items that were put and handled in a second. */
  double rate(int producers, int batch, Duration length) throws Exception {
    List<byte[]> items = Collections.nCopies(batch, payload);
    LongAdder put = new LongAdder();
    long before = handled.sum();
    long start = System.nanoTime();
    List<Callable<Boolean>> loops = new ArrayList<>();
    for (int i = 0; i < producers; i++) {
      int producer = i;
      loops.add(
          () -> {
            while (System.nanoTime() - start < length.toNanos()) {
              take(batch);
              side.put(producer, items);
              put.add(batch);
            }
            return true;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(producers);
    try {
      for (Future<Boolean> loop : threads.invokeAll(loops)) {
        loop.get();
      }
    } finally {
      threads.shutdown();
    }
    // With a backlog, the two numbers can differ by more than the producers' lead.
    double rate = (put.sum() + handled.sum() - before) / 2.0 * 1e9 / (System.nanoTime() - start);
    awaitConsumers();
    return rate;
  }

  /** Returns the median time in ms from the call of a put to the start of an idle handler. */
  double idleMillis(Duration length) throws Exception {
    List<Double> millis = new ArrayList<>();
    for (long start = System.nanoTime(); System.nanoTime() - start < length.toNanos(); ) {
      LockSupport.parkNanos(IDLE_NANOS);
      take(1);
      long putNanos = System.nanoTime();
      side.put(millis.size() % QueueSide.CLIENTS, List.of(payload));
      awaitConsumers();
      millis.add((lastStartNanos - putNanos) / 1e6);
    }
    return median(millis);
  }

  static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private void awaitConsumers() throws InterruptedException {
    take(AHEAD_MAX);
    room.release(AHEAD_MAX);
  }

  private void take(int items) throws InterruptedException {
    if (!room.tryAcquire(items, 2, TimeUnit.MINUTES)) {
      throw new IllegalStateException(side.title() + " does not deliver its items");
    }
  }

  @Override
  public void close() throws Exception {
    consumers.close();
  }
}
