package io.quorate.samples.benchmark;

import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Quorate's work queue. Each producer and consumer uses one of several clients. */
final class QuorateQueueSide implements QueueSide {
  private static final long CAPACITY = 2_000_000;

  private static final int FILL_BATCH = 2_000;

  private final int consumers;
  private final List<WorkQueue<byte[]>> producers = new ArrayList<>();
  private final List<WorkQueue<byte[]>> consuming = new ArrayList<>();
  private final ExecutorService handlers = Executors.newFixedThreadPool(CLIENTS * HANDLERS);

  QuorateQueueSide(QuorateContender clients, String path, int consumers, int consumingClients) {
    this.consumers = consumers;
    for (int i = 0; i < CLIENTS + consumingClients; i++) {
      (i < CLIENTS ? producers : consuming)
          .add(
              clients
                  .recipes(i)
                  .queue(path, Codec.BYTES)
                  .capacity(CAPACITY)
                  .capacityBytes(1L << 30));
    }
  }

  /** Puts items until at least so many are ready. */
  void fill(int size) throws InterruptedException {
    List<byte[]> batch = Collections.nCopies(FILL_BATCH, new byte[QueueLoad.ITEM_BYTES]);
    for (long ready = producers.get(0).sizes().ready(); ready < size; ready += FILL_BATCH) {
      put((int) (ready / FILL_BATCH), batch);
    }
  }

  @Override
  public void put(int producer, List<byte[]> items) throws InterruptedException {
    producers.get(producer % CLIENTS).putAll(items);
  }

  @Override
  public AutoCloseable consume(Consumer<byte[]> handler) {
    List<QueueConsumer> started = new ArrayList<>();
    for (int i = 0; i < consumers; i++) {
      WorkQueue<byte[]> queue = consuming.get(i % consuming.size());
      started.add(
          queue
              .consumer(handlers, item -> handler.accept(item.value()))
              .concurrency(HANDLERS)
              .start());
    }
    return () ->
        started.stream().map(QueueConsumer::closeAsync).toList().forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    handlers.shutdown();
  }
}
