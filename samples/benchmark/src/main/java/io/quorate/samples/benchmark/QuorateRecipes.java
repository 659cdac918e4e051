package io.quorate.samples.benchmark;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.atomic.DistributedValue;
import io.quorate.recipes.barrier.DistributedBarrier;
import io.quorate.recipes.cache.NearCache;
import io.quorate.recipes.group.Group;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import java.time.Duration;
import java.util.List;

/** Quorate's side of {@link SharedWorkloads}. */
final class QuorateRecipes implements SharedRecipes {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final QuorateContender clients;

  QuorateRecipes(QuorateContender clients) {
    this.clients = clients;
  }

  @Override
  public Crowd.Operation increment(int client, String path) {
    return clients.recipes(client).atomicLong(path)::incrementAndGet;
  }

  @Override
  public Crowd.Operation updateValue(int client, String path) {
    DistributedValue<String> value = clients.recipes(client).atomicValue(path, String.class, "0");
    return () -> value.updateAndGet(SharedRecipes::successor);
  }

  @Override
  public Crowd.Operation nextId(int client, String path, int blockSize) {
    return clients.recipes(client).ids(path, blockSize)::next;
  }

  @Override
  public Gate barrier(int client, String path) {
    DistributedBarrier barrier = clients.recipes(client).barrier(path);
    return new Gate(barrier::set, barrier::remove, () -> barrier.await(TIMEOUT));
  }

  @Override
  public void enterAndLeave(int client, String path, int size) throws InterruptedException {
    clients.recipes(client).doubleBarrier(path, size).enter(TIMEOUT).leave(TIMEOUT);
  }

  @Override
  public View<List<String>> member(int client, String path, String id) throws InterruptedException {
    Group<String> group = clients.recipes(client).group(path, String.class).join(id, "").start();
    group.await(TIMEOUT);
    return new View<>() {
      @Override
      public List<String> get() {
        return group.members().ids();
      }

      @Override
      public void close() {
        group.close();
      }
    };
  }

  @Override
  public View<String> cached(int client, String path, String key) {
    NearCache<String> cache = clients.recipes(client).nearCache(path, String.class).start();
    return new View<>() {
      @Override
      public String get() throws InterruptedException {
        return cache.get(key).orElse("");
      }

      @Override
      public void close() {
        cache.close();
      }
    };
  }

  @Override
  public void write(String path, String text) throws InterruptedException {
    byte[] data = Codec.TEXT.encode(text);
    try {
      clients.recipes(0).client().set(path, data);
    } catch (NoNodeException first) {
      clients.recipes(0).client().create(path, data, CreateOptions.DEFAULT.withParents());
    }
  }

  @Override
  public Crowd.Operation downgrade(int client, String path) {
    DistributedReadWriteLock lock = clients.recipes(client).readWriteLock(path);
    return () -> lock.writeLock().acquire(TIMEOUT).downgrade().close();
  }
}
