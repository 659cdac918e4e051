package io.quorate.samples.benchmark;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Quorate's work queue. Each producer and consumer uses one of several clients. */
final class QuorateQueueSide implements QueueSide {
  private static final long CAPACITY = 2_000_000;

  private final String servers;
  private final String path;
  private final int consumers;
  private final List<Quorate> clients = new ArrayList<>();
  private final List<WorkQueue<byte[]>> producers = new ArrayList<>();
  private final List<WorkQueue<byte[]>> consuming = new ArrayList<>();
  private final ExecutorService handlers = Executors.newFixedThreadPool(CLIENTS * HANDLERS);

  QuorateQueueSide(String servers, String path, int consumers, int consumingClients) {
    this.servers = servers;
    this.path = path;
    this.consumers = consumers;
    for (int i = 0; i < CLIENTS; i++) {
      producers.add(connect());
    }
    for (int i = 0; i < consumingClients; i++) {
      consuming.add(connect());
    }
  }

  private WorkQueue<byte[]> connect() {
    Quorate quorate = Quorate.connect(servers);
    clients.add(quorate);
    return quorate.queue(path, Codec.BYTES).capacity(CAPACITY).capacityBytes(1L << 30);
  }

  @Override
  public String title() {
    return "Quorate";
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
    clients.forEach(Quorate::close);
    handlers.shutdown();
  }
}
