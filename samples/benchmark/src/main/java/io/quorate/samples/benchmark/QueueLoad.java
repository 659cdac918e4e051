package io.quorate.samples.benchmark;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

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

  /** Counts the mean of the items that were put and of those that were handled. */
  Measured rate(int producers, int batch, long nanos) throws Exception {
    List<byte[]> items = Collections.nCopies(batch, payload);
    long before = handled.sum();
    Measured puts =
        Crowd.run(
            nanos,
            IntStream.range(0, producers)
                .<Crowd.Operation>mapToObj(
                    producer ->
                        () -> {
                          take(batch);
                          side.put(producer, items);
                        })
                .toList());
    // With a backlog, the two numbers can differ by more than the producers' lead.
    long count = (puts.count() * batch + handled.sum() - before) / 2;
    awaitConsumers();
    return new Measured(count, 0, puts.nanos(), 0, 0, 0, 0, 0);
  }

  /** Measures from the call of a put to the start of an idle handler. */
  Measured idle(long nanos) throws Exception {
    Recorder recorder = new Recorder();
    long start = System.nanoTime();
    for (int put = 0; put == 0 || System.nanoTime() - start < nanos; put++) {
      LockSupport.parkNanos(IDLE_NANOS);
      take(1);
      long putNanos = System.nanoTime();
      side.put(put % QueueSide.CLIENTS, List.of(payload));
      awaitConsumers();
      recorder.add(putNanos, lastStartNanos);
    }
    return recorder.measured();
  }

  private void awaitConsumers() throws InterruptedException {
    take(AHEAD_MAX);
    room.release(AHEAD_MAX);
  }

  private void take(int items) throws InterruptedException {
    if (!room.tryAcquire(items, 2, TimeUnit.MINUTES)) {
      throw new IllegalStateException("The queue does not deliver its items.");
    }
  }

  @Override
  public void close() throws Exception {
    consumers.close();
  }
}
