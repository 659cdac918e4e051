package io.quorate.recipes;

import static io.quorate.recipes.internal.EnsembleFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.recipes.barrier.DistributedBarrier;
import io.quorate.recipes.barrier.DistributedCountDownLatch;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks which znodes remain when a recipe is no longer used. The server deletes empty containers
 * as soon as its settings allow.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeftoversTest {
  private static final Duration LONG = EnsembleFixture.LONG;

  private EmbeddedEnsemble ensemble;
  private QuorateClient client;
  private Quorate quorate;

  @BeforeAll
  void start() {
    ensemble =
        EmbeddedEnsemble.builder().servers(1).setting("sweep.containers.interval", "100ms").start();
    client = ensemble.client("leftovers");
    quorate = Quorate.on(client);
  }

  @AfterAll
  void stop() {
    ensemble.close();
  }

  /** Waits until the server has deleted the znode. */
  private void awaitGone(String path) throws InterruptedException {
    CountDownLatch gone = new CountDownLatch(1);
    try (Watch watch =
        client.watch(
            path,
            event -> {
              if (event.type() == ZnodeEvent.Type.DELETED) {
                gone.countDown();
              }
            })) {
      assertThat(get(client.existsAsync(path)).isEmpty() || gone.await(20, TimeUnit.SECONDS))
          .as("%s is gone; found below it: %s", path, get(client.existsAsync(path)))
          .isTrue();
    }
  }

  /** Waits for a sweep, by waiting until the server deletes a container that was emptied last. */
  private void awaitSweep() throws InterruptedException {
    quorate.lock("/zz-last").acquire(LONG).close();
    awaitGone("/zz-last");
  }

  @Test
  void recipesWithoutUsers_leaveNothing() throws Exception {
    quorate.lock("/all/lock").acquire(LONG).close();
    quorate.lock("/all/delayed").lockDelay(Duration.ofSeconds(1)).acquire(LONG).close();
    quorate.readWriteLock("/all/read-write").writeLock().acquire(LONG).close();
    quorate.lockAll("/all/several/a", "/all/several/b").acquire(LONG).close();
    try (LeaderLatch leader = quorate.leader("/all/leader", "me").start()) {
      leader.await(LONG);
    }
    DistributedBarrier barrier = quorate.barrier("/all/barrier");
    barrier.acquire().close();
    barrier.set();
    barrier.remove();
    quorate.doubleBarrier("/all/double", 1).enter(LONG).leave(LONG);
    try (PersistentNode<String> node =
        quorate.persistentNode("/all/a/node", Codec.TEXT, "here").start()) {
      node.await(LONG);
    }
    try (SetPartitioner partitioner = quorate.partitioner("/all/items", "me")) {
      partitioner.setItems(List.of("1"));
      partitioner.start().await(LONG);
    }
    quorate.client().delete("/all/items/partition-items"); // the items are data
    try (Registration one =
        quorate.register("/all/services", "pay", Instance.at("127.0.0.1", 80)).start()) {
      one.await(LONG);
    }

    awaitGone("/all");
  }

  @Test
  void parentsOfStoredValues_goWithTheValues() throws Exception {
    quorate.atomicLong("/stored/by/counter").incrementAndGet();
    quorate.countDownLatch("/stored/latch", 1).countDown();
    awaitSweep();

    assertThat(quorate.atomicLong("/stored/by/counter").incrementAndGet()).isEqualTo(2);
    quorate.countDownLatch("/stored/latch", 1).await(Duration.ZERO);

    for (String each : List.of("/stored/by/counter", "/stored/latch")) {
      for (String child : get(client.childrenAsync(each)).names()) {
        for (String mark : get(client.childrenAsync(each + "/" + child)).names()) {
          get(client.deleteAsync(each + "/" + child + "/" + mark));
        }
        get(client.deleteAsync(each + "/" + child));
      }
      get(client.deleteAsync(each));
    }

    awaitGone("/stored");
  }

  @Test
  void valuesWrittenToTheParentsOfLocks_stay() throws Exception {
    quorate.lock("/prices/lock").acquire(LONG).close();
    quorate.lock("/app/color/lock").acquire(LONG).close();
    try (Config<String> config = quorate.config("/prices", Codec.TEXT).initially("").start();
        ConfigTree tree = quorate.configTree("/app").start()) {
      config.set("1");
      tree.update(Map.of("color", "red"));
    }
    quorate.atomicLong("/total").incrementAndGet();

    awaitSweep();

    assertThat(text(client, "/prices")).isEqualTo("1");
    assertThat(text(client, "/app/color")).isEqualTo("red");
    assertThat(quorate.atomicLong("/total").get()).isEqualTo(1);
  }

  @Test
  void parentOfALock_countsAsAValueThatNobodyHasSet() throws Exception {
    List<Grant> below = new ArrayList<>();
    for (String each : List.of("ids", "pool", "loaded", "steps", "color")) {
      below.add(quorate.lock("/shared/" + each + "/lock").acquire(LONG));
    }
    DistributedSemaphore pool = quorate.semaphore("/shared/pool", 2);
    DistributedCountDownLatch loaded = quorate.countDownLatch("/shared/loaded", 1);
    CompletableFuture<?> waiting = loaded.awaitAsync(LONG);

    assertThat(quorate.ids("/shared/ids", 10).next()).isEqualTo(1);
    assertThat(pool.limit()).isEqualTo(2);
    assertThat(pool.available()).isEqualTo(2);
    assertThat(pool.recall()).isEmpty();
    pool.acquire(LONG).close();
    pool.setLimit(7);
    assertThat(loaded.countDown()).isZero();
    get(waiting);
    quorate.doubleBarrier("/shared/steps", 1).enter(LONG).close();
    try (Config<String> color =
        quorate.config("/shared/color", Codec.TEXT).initially("red").start()) {
      color.await(LONG);
      assertThat(color.get()).isEqualTo("red");
      color.set("blue");
      color.update(before -> before + "ish");
    }
    below.forEach(Grant::close);
    awaitSweep();

    assertThat(quorate.ids("/shared/ids", 10).next()).isEqualTo(11);
    assertThat(pool.limit()).isEqualTo(7);
    loaded.await(Duration.ZERO);
    assertThat(text(client, "/shared/color")).isEqualTo("blueish");
  }

  private static String text(QuorateClient client, String path) {
    return new String(get(client.getAsync(path)).data(), StandardCharsets.UTF_8);
  }

  @Test
  void changedLimitOfASemaphore_outlivesItsUsers() throws Exception {
    DistributedSemaphore semaphore = quorate.semaphore("/pool", 2);
    semaphore.acquire(LONG).close();
    semaphore.setLimit(7);

    awaitSweep();

    assertThat(semaphore.limit()).isEqualTo(7);
  }

  @Test
  void firstLimitOfASemaphore_outlivesItsUsers() throws Exception {
    client.create("/older", "2".getBytes(StandardCharsets.UTF_8), CreateMode.CONTAINER);
    quorate.semaphore("/older", 4).acquire(LONG).close();
    quorate.semaphore("/first", 2).acquire(LONG).close();

    awaitSweep();

    assertThat(quorate.semaphore("/older", 4).limit()).isEqualTo(2);
    assertThat(quorate.semaphore("/first", 4).limit()).isEqualTo(2);
  }

  @Test
  void semaphoreWithoutUsers_hasTheLimitOfItsHandle() throws InterruptedException {
    DistributedSemaphore semaphore = quorate.semaphore("/never/used", 3);

    assertThat(semaphore.limit()).isEqualTo(3);
    assertThat(semaphore.available()).isEqualTo(3);
  }
}
