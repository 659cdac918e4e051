package io.quorate.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.utils.CloseableUtils;

/** Curator's queue on ZooKeeper, with the locks that keep an item until it is consumed. */
final class CuratorQueueSide implements QueueSide {
  private static final QueueSerializer<byte[]> BYTES =
      new QueueSerializer<>() {
        @Override
        public byte[] serialize(byte[] item) {
          return item;
        }

        @Override
        public byte[] deserialize(byte[] bytes) {
          return bytes;
        }
      };

  private final CuratorContender clients;
  private final String path;
  private final List<DistributedQueue<byte[]>> producers = new ArrayList<>();
  private final ExecutorService handlers = Executors.newFixedThreadPool(CLIENTS * HANDLERS);

  CuratorQueueSide(CuratorContender clients, String path) throws Exception {
    this.clients = clients;
    this.path = path;
    for (int i = 0; i < CLIENTS; i++) {
      producers.add(start(clients.curator(i), null));
    }
  }

  private DistributedQueue<byte[]> start(CuratorFramework client, QueueConsumer<byte[]> consumer)
      throws Exception {
    DistributedQueue<byte[]> queue =
        QueueBuilder.builder(client, consumer, BYTES, path + "/items")
            .lockPath(path + "/locks")
            .putInBackground(false)
            .executor(handlers)
            .buildQueue();
    queue.start();
    return queue;
  }

  /** Curator's own batch is one item for one consumer, so this puts them one by one. */
  @Override
  public void put(int producer, List<byte[]> items) throws Exception {
    for (byte[] item : items) {
      producers.get(producer % CLIENTS).put(item);
    }
  }

  @Override
  public AutoCloseable consume(Consumer<byte[]> handler) throws Exception {
    QueueConsumer<byte[]> consumer =
        new QueueConsumer<>() {
          @Override
          public void consumeMessage(byte[] item) {
            handler.accept(item);
          }

          @Override
          public void stateChanged(CuratorFramework client, ConnectionState state) {}
        };
    List<DistributedQueue<byte[]>> started = new ArrayList<>();
    for (int i = CLIENTS; i < 2 * CLIENTS; i++) {
      started.add(start(clients.curator(i), consumer));
    }
    return () -> started.forEach(CloseableUtils::closeQuietly);
  }

  @Override
  public void close() {
    producers.forEach(CloseableUtils::closeQuietly);
    handlers.shutdown();
  }
}
