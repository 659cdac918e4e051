package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.CachedAtomicLong;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicValue;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.retry.BoundedExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;

/** Curator's side of {@link SharedWorkloads}. */
final class CuratorRecipes implements SharedRecipes {
  private static final long ROUND_SECONDS_MAX = 5;

  /** Pauses of up to 200 ms, as in Quorate's counters. */
  private static final RetryPolicy CONFLICTS = new BoundedExponentialBackoffRetry(2, 200, 29);

  private final CuratorContender clients;
  private volatile boolean hasHung;

  CuratorRecipes(CuratorContender clients) {
    this.clients = clients;
  }

  @Override
  public boolean hasHung() {
    return hasHung;
  }

  private static Crowd.Operation untilSucceeded(Callable<AtomicValue<?>> attempt) {
    return () -> {
      boolean hasSucceeded = false;
      while (!hasSucceeded) {
        hasSucceeded = attempt.call().succeeded();
      }
    };
  }

  private DistributedAtomicLong counter(int client, String path) throws InterruptedException {
    return new DistributedAtomicLong(clients.curator(client), path, CONFLICTS);
  }

  @Override
  public Crowd.Operation increment(int client, String path) throws InterruptedException {
    return untilSucceeded(counter(client, path)::increment);
  }

  @Override
  public Crowd.Operation updateValue(int client, String path) throws Exception {
    DistributedAtomicValue value =
        new DistributedAtomicValue(clients.curator(client), path, CONFLICTS);
    value.initialize("0".getBytes(UTF_8));
    return untilSucceeded(
        () -> {
          byte[] before = value.get().postValue();
          return value.compareAndSet(
              before, SharedRecipes.successor(new String(before, UTF_8)).getBytes(UTF_8));
        });
  }

  @Override
  public Crowd.Operation nextId(int client, String path, int blockSize)
      throws InterruptedException {
    return untilSucceeded(new CachedAtomicLong(counter(client, path), blockSize)::next);
  }

  @Override
  public Gate barrier(int client, String path) throws InterruptedException {
    DistributedBarrier barrier = new DistributedBarrier(clients.curator(client), path);
    return new Gate(barrier::setBarrier, barrier::removeBarrier, barrier::waitOnBarrier);
  }

  @Override
  public void enterAndLeave(int client, String path, int size) throws Exception {
    DistributedDoubleBarrier barrier =
        new DistributedDoubleBarrier(clients.curator(client), path, size);
    // A member can miss the beginning of its round, and all would then wait for ever.
    boolean hasEntered = barrier.enter(ROUND_SECONDS_MAX, TimeUnit.SECONDS);
    if (!barrier.leave(ROUND_SECONDS_MAX, TimeUnit.SECONDS) || !hasEntered) {
      hasHung = true;
    }
  }

  @Override
  public View<List<String>> member(int client, String path, String id) throws InterruptedException {
    GroupMember member = new GroupMember(clients.curator(client), path, id, new byte[0]);
    member.start();
    return new View<>() {
      @Override
      public List<String> get() {
        return List.copyOf(member.getCurrentMembers().keySet());
      }

      @Override
      public void close() {
        member.close();
      }
    };
  }

  @Override
  public View<String> cached(int client, String path, String key) throws InterruptedException {
    CuratorCache cache = CuratorCache.build(clients.curator(client), path);
    cache.start();
    return new View<>() {
      @Override
      public String get() {
        return cache.get(path + "/" + key).map(it -> new String(it.getData(), UTF_8)).orElse("");
      }

      @Override
      public void close() {
        cache.close();
      }
    };
  }

  @Override
  public void write(String path, String text) throws Exception {
    try {
      clients.curator(0).setData().forPath(path, text.getBytes(UTF_8));
    } catch (KeeperException.NoNodeException first) {
      clients.curator(0).create().creatingParentsIfNeeded().forPath(path, text.getBytes(UTF_8));
    }
  }

  @Override
  public Crowd.Operation downgrade(int client, String path) throws InterruptedException {
    InterProcessReadWriteLock lock = new InterProcessReadWriteLock(clients.curator(client), path);
    return () -> {
      lock.writeLock().acquire();
      lock.readLock().acquire();
      lock.writeLock().release();
      lock.readLock().release();
    };
  }
}
