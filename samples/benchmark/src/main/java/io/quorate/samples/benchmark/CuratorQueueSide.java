package io.quorate.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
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

  private final List<CuratorFramework> clients = new ArrayList<>();
  private final List<DistributedQueue<byte[]>> producers = new ArrayList<>();
  private final ExecutorService handlers = Executors.newFixedThreadPool(CLIENTS * HANDLERS);

  CuratorQueueSide(String servers) throws Exception {
    for (int i = 0; i < 2 * CLIENTS; i++) {
      clients.add(CuratorFrameworkFactory.newClient(servers, new RetryOneTime(100)));
      clients.get(i).start();
    }
    for (int i = 0; i < CLIENTS; i++) {
      producers.add(start(clients.get(i), null));
    }
  }

  private DistributedQueue<byte[]> start(CuratorFramework client, QueueConsumer<byte[]> consumer)
      throws Exception {
    DistributedQueue<byte[]> queue =
        QueueBuilder.builder(client, consumer, BYTES, "/queue/items")
            .lockPath("/queue/locks")
            .putInBackground(false)
            .executor(handlers)
            .buildQueue();
    queue.start();
    return queue;
  }

  @Override
  public String title() {
    return "Curator";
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
    for (CuratorFramework client : clients.subList(CLIENTS, clients.size())) {
      started.add(start(client, consumer));
    }
    return () -> started.forEach(CloseableUtils::closeQuietly);
  }

  @Override
  public void close() {
    producers.forEach(CloseableUtils::closeQuietly);
    clients.forEach(CuratorFramework::close);
    handlers.shutdown();
  }
}
