package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Three clients that write znodes and compete for one lock. It finds lost writes, two holders of
 * the lock, falling tokens, failed requests and lost sessions.
 */
final class Load implements AutoCloseable {
  private static final int CLIENTS = 3;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final String root;
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger holders = new AtomicInteger();
  private final AtomicInteger grants = new AtomicInteger();
  private final AtomicInteger lostSessions = new AtomicInteger();
  private final AtomicLong names = new AtomicLong();
  private final AtomicLong lastToken = new AtomicLong();
  private final AtomicLong longestWaitMillis = new AtomicLong();
  private volatile boolean running;

  private interface Step {
    void take() throws InterruptedException;
  }

  /**
   * @param root an existing znode that the clients may write
   */
  Load(Supplier<QuorateClientBuilder> builders, String root) throws InterruptedException {
    this.root = root;
    for (int i = 0; i < CLIENTS; i++) {
      QuorateClient client = builders.get().requestTimeout(Duration.ofSeconds(30)).build();
      var unused =
          client.onStateChange(
              state -> lostSessions.addAndGet(state == ConnectionState.LOST ? 1 : 0));
      clients.add(client);
    }
    clients.get(0).create(root + "/writes", null);
    resume();
  }

  void resume() {
    running = true;
    for (QuorateClient client : clients) {
      Quorate recipes = Quorate.on(client);
      repeat(() -> write(client));
      repeat(() -> lock(recipes));
    }
  }

  private void repeat(Step step) {
    Thread thread =
        new Thread(
            () -> {
              while (running) {
                try {
                  step.take();
                } catch (QuorateException | InterruptedException e) {
                  violations.add(Instant.now() + " " + e);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
              }
            });
    thread.setDaemon(true);
    thread.start();
    threads.add(thread);
  }

  private void write(QuorateClient client) throws InterruptedException {
    String name = String.valueOf(names.incrementAndGet());
    long begin = System.nanoTime();
    client.create(root + "/writes/" + name, null);
    acknowledged.add(name);
    longestWaitMillis.accumulateAndGet((System.nanoTime() - begin) / 1_000_000, Math::max);
  }

  private void lock(Quorate recipes) throws InterruptedException {
    try (Grant grant = recipes.lock(root + "/lock").acquire(Duration.ofSeconds(60))) {
      if (holders.incrementAndGet() > 1) {
        violations.add("two holders, one with the token " + grant.fencingToken());
      }
      if (lastToken.getAndSet(grant.fencingToken()) >= grant.fencingToken()) {
        violations.add("the token " + grant.fencingToken() + " is not the highest");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
      holders.decrementAndGet();
      grants.incrementAndGet();
    }
  }

  /** Lets the requests under way finish. The sessions stay open. */
  void pause() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
    threads.clear();
  }

  /** Waits for more work, checks all work so far, and prints a line about the step. */
  void check(String step, int expectedLostSessions) throws InterruptedException {
    int before = grants.get();
    Shell.await(() -> "further grants after " + violations, () -> grants.get() > before + 10);
    Set<String> missing = new HashSet<>(acknowledged);
    clients
        .get(0)
        .children(root + "/writes", Consistency.LINEARIZABLE)
        .names()
        .forEach(missing::remove);
    System.out.printf(
        "%s %-28s %6d writes, %5d grants, %d lost sessions, longest write %d ms%n",
        Instant.now().toString().substring(11, 19),
        step,
        acknowledged.size(),
        grants.get(),
        lostSessions.get(),
        longestWaitMillis.getAndSet(0));
    assertThat(missing).as("lost writes after " + step).isEmpty();
    assertThat(violations).as(step).isEmpty();
    assertThat(lostSessions).as("lost sessions after " + step).hasValue(expectedLostSessions);
  }

  @Override
  public void close() {
    running = false;
    clients.forEach(QuorateClient::close);
  }
}
