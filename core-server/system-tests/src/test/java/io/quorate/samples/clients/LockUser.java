package io.quorate.samples.clients;

import io.quorate.Quorate;
import io.quorate.recipes.Grant;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.Acquirable;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.ToIntFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;

/**
 * The locks and elections of several libraries, each with its defaults. Curator and kazoo are the
 * real libraries. For go-zookeeper, this follows its rules.
 */
enum LockUser {
  LOCK((c, path, job) -> hold(c.quorate.lock(path), job)),
  CACHED_LOCK((c, path, job) -> hold(c.quorate.lock(path).cached(), job)),
  READER((c, path, job) -> hold(c.quorate.readWriteLock(path).readLock(), job)),
  WRITER((c, path, job) -> hold(c.quorate.readWriteLock(path).writeLock(), job)),
  ELECTION(LockUser::election),

  CURATOR_MUTEX((c, path, job) -> hold(new InterProcessMutex(c.curator, path), job)),
  CURATOR_READER(
      (c, path, job) -> hold(new InterProcessReadWriteLock(c.curator, path).readLock(), job)),
  CURATOR_WRITER(
      (c, path, job) -> hold(new InterProcessReadWriteLock(c.curator, path).writeLock(), job)),
  CURATOR_LATCH(LockUser::curatorLatch),
  CURATOR_SELECTOR(LockUser::curatorSelector),

  KAZOO_LOCK((c, path, job) -> kazoo(c, "Lock", path, job)),
  KAZOO_READER((c, path, job) -> kazoo(c, "ReadLock", path, job)),
  KAZOO_WRITER((c, path, job) -> kazoo(c, "WriteLock", path, job)),
  KAZOO_ELECTION((c, path, job) -> kazoo(c, "Election", path, job)),

  /** Version 1.0.2 of github.com/go-zookeeper/zk. */
  GO_1_0_2((c, path, job) -> go(c, "-", path, job)),
  /** Versions 1.0.3 and 1.0.4. */
  GO((c, path, job) -> go(c, "lock-", path, job));

  static final List<LockUser> OURS = List.of(LOCK, CACHED_LOCK, READER, WRITER, ELECTION);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The clients of one party. */
  record Clients(Quorate quorate, CuratorFramework curator, Program kazoo) {}

  /** The work under the lock. */
  interface Job {
    void run() throws Exception;
  }

  private interface Recipe {
    void run(Clients clients, String path, Job job) throws Exception;
  }

  @SuppressWarnings("ImmutableEnumChecker") // the recipes have no state
  private final Recipe recipe;

  LockUser(Recipe recipe) {
    this.recipe = recipe;
  }

  /** Waits for the lock or the leadership, does the job, and releases. */
  void run(Clients clients, String path, Job job) throws Exception {
    recipe.run(clients, path, job);
  }

  boolean reads() {
    return name().endsWith("READER");
  }

  private static void hold(Acquirable<? extends Grant> lock, Job job) throws Exception {
    Grant grant = lock.acquire(TIMEOUT);
    job.run();
    grant.close();
  }

  private static void election(Clients clients, String path, Job job) throws Exception {
    try (LeaderLatch latch = clients.quorate.leader(path, "ours").start()) {
      latch.await(TIMEOUT);
      job.run();
    }
  }

  private static void hold(InterProcessLock lock, Job job) throws Exception {
    lock.acquire();
    job.run();
    lock.release();
  }

  private static void curatorLatch(Clients clients, String path, Job job) throws Exception {
    try (var latch =
        new org.apache.curator.framework.recipes.leader.LeaderLatch(clients.curator, path)) {
      latch.start();
      latch.await();
      job.run();
    }
  }

  private static void curatorSelector(Clients clients, String path, Job job) throws Exception {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    var listener =
        new LeaderSelectorListenerAdapter() {
          @Override
          public void takeLeadership(CuratorFramework client) throws Exception {
            job.run();
            done.complete(true);
          }
        };
    try (LeaderSelector selector = new LeaderSelector(clients.curator, path, listener)) {
      selector.start();
      done.get();
    }
  }

  private static void kazoo(Clients clients, String recipe, String path, Job job) throws Exception {
    clients.kazoo.tell("request " + recipe + " " + path);
    clients.kazoo.awaitLine("GRANTED");
    job.run();
    clients.kazoo.tell("release");
  }

  /** Every child competes. A name without a number after the separator, or "__", is an error. */
  private static void go(Clients clients, String separator, String path, Job job) throws Exception {
    String prefix = "_c_" + "0123456789abcdef".repeat(2) + "-lock-"; // in place of its UUID
    ToIntFunction<String> number =
        name -> {
          String[] parts = name.split(name.contains(separator) ? separator : "__", -1);
          return Integer.parseInt(parts[parts.length - 1]);
        };
    queue(clients.curator, path, prefix, number, job);
  }

  private static void queue(
      CuratorFramework client, String path, String prefix, ToIntFunction<String> number, Job job)
      throws Exception {
    String own =
        client
            .create()
            .creatingParentsIfNeeded()
            .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
            .forPath(path + "/" + prefix);
    int ownNumber = number.applyAsInt(own.substring(path.length() + 1));
    while (true) {
      Optional<String> before =
          client.getChildren().forPath(path).stream()
              .filter(name -> number.applyAsInt(name) < ownNumber)
              .max(Comparator.comparingInt(number));
      if (before.isEmpty()) {
        break;
      }
      CountDownLatch changed = new CountDownLatch(1);
      Watcher watcher = event -> changed.countDown();
      if (client.checkExists().usingWatcher(watcher).forPath(path + "/" + before.get()) != null) {
        changed.await();
      }
    }
    job.run();
    client.delete().forPath(own);
  }
}
