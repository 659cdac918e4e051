package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** ZooKeeper's own client and Curator, unmodified, at three servers whose leader is killed. */
class JavaClientsTest {
  /** Longer than any pause of a busy machine, which would cost a client its connection. */
  private static final int TIMEOUT_MILLIS = 30_000;

  private static EmbeddedEnsemble ensemble;

  @BeforeAll
  static void start() {
    ensemble = EmbeddedEnsemble.start(3);
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  /** Runs the job while the leader is killed, and restarts the leader afterwards. */
  private static void withoutTheLeader(Job job) throws Exception {
    int killed = ensemble.killLeader();
    try {
      job.run();
    } finally {
      ensemble.restart(killed);
      ensemble.awaitServing();
    }
  }

  private interface Job {
    void run() throws Exception;
  }

  /** Retries after a lost connection, as every user of this client must. */
  private static void untilConnected(Job job) throws Exception {
    while (true) {
      try {
        job.run();
        return;
      } catch (KeeperException.ConnectionLossException e) {
        // Retry, because only this connection is lost.
      }
    }
  }

  @Test
  void zooKeepersClient_andOurs_seeTheSame() throws Exception {
    BlockingQueue<WatchedEvent> states = new LinkedBlockingQueue<>();
    BlockingQueue<WatchedEvent> changes = new LinkedBlockingQueue<>();
    // On a busy machine the client may lose its connection, which also causes an event.
    Watcher watcher = event -> (event.getPath() == null ? states : changes).add(event);
    try (ZooKeeper zk = new ZooKeeper(ensemble.connectString(), TIMEOUT_MILLIS, watcher);
        QuorateClient ours = ensemble.client("ours")) {
      assertThat(states.poll(20, TimeUnit.SECONDS).getState())
          .isEqualTo(Watcher.Event.KeeperState.SyncConnected);
      zk.create("/a", "x".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      zk.create("/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      ours.sync(); // it may be at another server
      assertThat(ours.get("/a").data()).isEqualTo("x".getBytes(UTF_8));
      assertThat(ours.get("/e").stat().ephemeralOwner()).isEqualTo(zk.getSessionId());
      assertThat(zk.getData("/a", true, new Stat())).isEqualTo("x".getBytes(UTF_8));

      ours.set("/a", "y".getBytes(UTF_8));
      WatchedEvent changed = changes.poll(20, TimeUnit.SECONDS);
      assertThat(changed.getPath()).isEqualTo("/a");
      assertThat(changed.getType()).isEqualTo(Watcher.Event.EventType.NodeDataChanged);

      withoutTheLeader(
          () -> {
            untilConnected(() -> zk.setData("/a", "z".getBytes(UTF_8), -1));
            untilConnected(
                () ->
                    zk.multi(
                        List.of(
                            Op.check("/a", zk.exists("/a", false).getVersion()),
                            Op.delete("/e", 0))));
          });
      ours.sync();
      assertThat(ours.exists("/e")).isEmpty();
    }
  }

  private static CuratorFramework curator() throws InterruptedException {
    CuratorFramework curator =
        CuratorFrameworkFactory.newClient(
            ensemble.connectString(), TIMEOUT_MILLIS, TIMEOUT_MILLIS, new RetryNTimes(100, 50));
    curator.start();
    assertThat(curator.blockUntilConnected(20, TimeUnit.SECONDS)).isTrue();
    return curator;
  }

  @Test
  void curatorsRecipes_goOnWithoutTheLeader() throws Exception {
    try (CuratorFramework one = curator();
        CuratorFramework two = curator();
        CuratorCache cache = CuratorCache.build(one, "/cached");
        LeaderLatch latch = new LeaderLatch(one, "/latch", "one")) {
      cache.start();
      latch.start();
      Await.until("a leader by Curator's latch", latch::hasLeadership);
      InterProcessMutex mine = new InterProcessMutex(one, "/mutex");
      InterProcessMutex theirs = new InterProcessMutex(two, "/mutex");
      assertThat(mine.acquire(20, TimeUnit.SECONDS)).isTrue();
      assertThat(theirs.acquire(200, TimeUnit.MILLISECONDS)).isFalse();

      withoutTheLeader(
          () -> {
            mine.release();
            assertThat(theirs.acquire(20, TimeUnit.SECONDS)).isTrue();
            theirs.release();
            two.create().creatingParentsIfNeeded().forPath("/cached/a", "x".getBytes(UTF_8));
            DistributedAtomicLong counter =
                new DistributedAtomicLong(two, "/counter", new RetryNTimes(100, 10));
            assertThat(counter.increment().postValue()).isEqualTo(1);
            Await.until("the cache hears", () -> cache.get("/cached/a").isPresent());
          });
    }
  }

  @Test
  void curatorsQueue_wakesItsConsumer_andKeepsTheOrder() throws Exception {
    try (CuratorFramework one = curator();
        CuratorFramework two = curator()) {
      SimpleDistributedQueue consumer = new SimpleDistributedQueue(one, "/queue");
      SimpleDistributedQueue producer = new SimpleDistributedQueue(two, "/queue");
      Future<byte[]> first = blocked(() -> consumer.poll(1, TimeUnit.HOURS));

      for (String item : List.of("a", "b", "c")) {
        assertThat(producer.offer(item.getBytes(UTF_8))).isTrue();
      }

      assertThat(first.get()).isEqualTo("a".getBytes(UTF_8));
      assertThat(consumer.take()).isEqualTo("b".getBytes(UTF_8));
      assertThat(consumer.take()).isEqualTo("c".getBytes(UTF_8));
      assertThat(consumer.poll()).isNull();
    }
  }

  @Test
  void curatorsBarrier_blocksUntilItIsRemoved() throws Exception {
    try (CuratorFramework one = curator();
        CuratorFramework two = curator()) {
      DistributedBarrier barrier = new DistributedBarrier(one, "/barrier");
      barrier.setBarrier();
      Future<Boolean> passed = blocked(() -> barrier.waitOnBarrier(1, TimeUnit.HOURS));

      new DistributedBarrier(two, "/barrier").removeBarrier();

      assertThat(passed.get()).isTrue();
    }
  }

  @Test
  void curatorsDoubleBarrier_letsItsMembersEnterAndLeaveTogether() throws Exception {
    try (CuratorFramework one = curator();
        CuratorFramework two = curator()) {
      DistributedDoubleBarrier early = new DistributedDoubleBarrier(one, "/double-barrier", 2);
      DistributedDoubleBarrier late = new DistributedDoubleBarrier(two, "/double-barrier", 2);

      Future<Boolean> entered = blocked(() -> early.enter(1, TimeUnit.HOURS));
      assertThat(late.enter(1, TimeUnit.HOURS)).isTrue();
      assertThat(entered.get()).isTrue();

      Future<Boolean> left = blocked(() -> early.leave(1, TimeUnit.HOURS));
      assertThat(late.leave(1, TimeUnit.HOURS)).isTrue();
      assertThat(left.get()).isTrue();
    }
  }

  /**
   * Starts a call of a recipe in another thread, and returns when the call waits for its watch. The
   * call needs a timeout, because that distinguishes this wait from the wait for a response.
   */
  private static <T> Future<T> blocked(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = new Thread(task, "blocked-recipe");
    thread.setDaemon(true);
    thread.start();
    Await.until(
        "a blocked call", () -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    assertThat(task).isNotDone();
    return task;
  }
}
