package io.quorate.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.recipes.group.Group;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.leader.LeaderLatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/**
 * Goal: an application may block on recipes in the executor that runs the client's callbacks.
 * Method: calls every blocking method on an executor with one thread.
 */
class SharedExecutorTest extends EnsembleFixture {
  /** A blocking call that succeeds only if the client can make progress in the meantime. */
  private interface Wait {
    void run(Quorate quorate, String path) throws Exception;
  }

  private static final Map<String, Wait> WAITS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("lock", (quorate, path) -> quorate.lock(path).acquire(LONG).close()),
              Map.entry(
                  "locks",
                  (quorate, path) -> quorate.lockAll(path, path + "-b").acquire(LONG).close()),
              Map.entry(
                  "write lock",
                  (quorate, path) -> {
                    quorate.readWriteLock(path).writeLock().acquire(LONG).close();
                  }),
              Map.entry(
                  "permits", (quorate, path) -> quorate.semaphore(path, 2).acquire(LONG).close()),
              Map.entry(
                  "leader",
                  (quorate, path) -> {
                    // Without listeners closing must not wait for a hand-over.
                    try (LeaderLatch latch =
                        quorate.leader(path, "a").handOver(Duration.ofDays(1)).start()) {
                      latch.await(LONG);
                    }
                  }),
              Map.entry(
                  "partitioner",
                  (quorate, path) -> {
                    try (SetPartitioner member =
                        quorate.partitioner(path, "a").handOver(Duration.ofDays(1)).start()) {
                      member.setItems(List.of("x"));
                      member.await(LONG);
                    }
                  }),
              Map.entry(
                  "config",
                  (quorate, path) -> {
                    try (Config<String> config = quorate.config(path, Codec.TEXT).start()) {
                      config.set("value");
                      config.await(LONG);
                    }
                  }),
              Map.entry(
                  "tree cache",
                  (quorate, path) -> {
                    try (TreeCache cache = quorate.treeCache("/").start()) {
                      cache.await(LONG);
                    }
                  }),
              Map.entry(
                  "group",
                  (quorate, path) -> {
                    try (Group<String> group =
                        quorate.group(path, Codec.TEXT).join("a", "here").start()) {
                      group.await(LONG);
                    }
                  }),
              Map.entry(
                  "discovery",
                  (quorate, path) -> {
                    String service = path.replace('/', '-');
                    try (Registration own =
                            quorate.register(service, Instance.at("127.0.0.1", 80)).start();
                        Discovery all =
                            quorate.discover(service).strategy(Strategy.roundRobin()).start()) {
                      own.await(LONG);
                      all.await(LONG);
                    }
                  })));

  @Test
  void everyWait_endsOnTheOnlyThreadOfTheExecutor() throws Exception {
    ExecutorService only = Executors.newSingleThreadExecutor();
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("a").executor(only)));
    try {
      for (Map.Entry<String, Wait> wait : WAITS.entrySet()) {
        String place = path + "/" + wait.getKey().replace(' ', '-');
        assertThat(ends(only, () -> wait.getValue().run(Quorate.on(client), place)))
            .as(wait.getKey())
            .isTrue();
      }
    } finally {
      client.close();
      only.shutdownNow();
    }
  }

  @Test
  void listenersOfRecipes_runOnTheExecutor() throws Exception {
    ExecutorService only =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("a").executor(only)));
    BlockingQueue<String> threads = new LinkedBlockingQueue<>();
    try (SetPartitioner partitioner =
            Quorate.on(client)
                .partitioner(path + "/items", "a")
                .onTaken(item -> threads.add(Thread.currentThread().getName()))
                .start();
        LeaderLatch latch =
            Quorate.on(client)
                .leader(path + "/leader", "a")
                .onElected(term -> threads.add(Thread.currentThread().getName()))
                .start();
        Grant grant = Quorate.on(client).lock(path + "/lock").acquire(LONG)) {
      partitioner.setItems(List.of("x"));
      grant.onLost(loss -> threads.add(Thread.currentThread().getName()));
      assertThat(take(threads)).isEqualTo("application");
      assertThat(take(threads)).isEqualTo("application");

      ensemble.expireSession(client);

      assertThat(take(threads)).isEqualTo("application");
      assertThat(partitioner.toString()).isNotEmpty();
      assertThat(latch.toString()).isNotEmpty();
    } finally {
      client.close();
      only.shutdownNow();
    }
  }

  private interface Task {
    void run() throws Exception;
  }

  private static boolean ends(ExecutorService executor, Task task)
      throws InterruptedException, ExecutionException {
    try {
      return executor
          .submit(
              () -> {
                task.run();
                return true;
              })
          .get(LONG.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    }
  }
}
