package io.quorate.recipes.torture;

import io.quorate.client.UnavailableException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.atomic.DistributedLong;
import io.quorate.recipes.atomic.IdAllocator;
import io.quorate.recipes.barrier.DistributedBarrier;
import io.quorate.recipes.barrier.DistributedCountDownLatch;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Increments a shared counter, takes ids, holds a barrier or waits at it, and caches a tree. A
 * latch opens when two clients have started.
 */
final class CounterJob implements Job {
  static final String SUM = "/counters/sum";
  private static final String IDS = "/counters/ids";
  private static final String BARRIER = "/barriers/pause";
  private static final String CONFIG = "/config";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Any number of clients may hold the barrier closed. */
  private static final GrantWeight ANY = new GrantWeight(1, 1_000);

  private final ClientContext context;
  private final SplittableRandom dice;
  private final DistributedLong sum;
  private final IdAllocator ids;
  private final DistributedBarrier barrier;
  private final DistributedCountDownLatch begun;
  private final TreeCache config;
  private final Loop loop;
  private boolean counted;

  CounterJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("counter");
    this.sum = context.recipes().atomicLong(SUM);
    this.ids = context.recipes().ids(IDS, 3);
    this.barrier = context.recipes().barrier(BARRIER);
    this.begun = context.recipes().countDownLatch("/latches/begun", 2);
    this.config = context.recipes().treeCache(CONFIG).start();
    this.loop = new Loop(context, "counter", this::step);
  }

  private void step() throws InterruptedException {
    context.spend(dice.nextInt(500));
    if (!counted) {
      begun.countDown(context.id());
      counted = true;
    }
    switch (dice.nextInt(6)) {
      case 0 -> keepClosed();
      case 1 -> pass();
      case 2 -> context.note(Kind.ID_TAKEN, IDS, 0, ids.next(), "");
      default -> count();
    }
  }

  private void count() throws InterruptedException {
    context.note(Kind.COUNTING, SUM, 0, 0, "");
    try {
      context.note(Kind.COUNTED, SUM, 0, sum.incrementAndGet(), "");
    } catch (RuntimeException e) { // recorded and rethrown
      if (!ClientContext.isUnknown(e)) {
        context.note(Kind.COUNT_REFUSED, SUM, 0, 0, "");
      }
      throw e;
    }
  }

  private void keepClosed() throws InterruptedException {
    long wishedNanos = System.nanoTime();
    try (Grant grant = barrier.acquire()) {
      Held held = new Held(context, BARRIER, ANY, grant, wishedNanos);
      context.spend(dice.nextInt(300));
      held.promised();
      held.releasing();
    } catch (WaitTimeoutException | UnavailableException e) {
      // No server was reachable within the request timeout.
    }
  }

  private void pass() throws InterruptedException {
    long beganNanos = System.nanoTime();
    try {
      barrier.await(Duration.ofSeconds(1));
      context.note(Kind.PASSED, BARRIER, 0, beganNanos, "");
    } catch (WaitTimeoutException e) {
      // The barrier was closed, or no server answered.
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
    try {
      begun.await(TIMEOUT);
    } catch (RuntimeException e) { // recorded
      context.failed("latch", e);
    }
  }

  @Override
  public List<Entry> report() {
    return List.of(context.entry(Kind.SETTLED, ConfigJob.COUNT, copied(), "tree cache"));
  }

  /** The configuration's count according to the tree cache, or -1 if it is not cached yet. */
  private long copied() {
    try {
      return config
          .get(ConfigJob.COUNT)
          .map(znode -> Objects.requireNonNull(znode.data(), "data"))
          .map(data -> ConfigJob.Count.CODEC.decode(data).number())
          .orElse(-1L);
    } catch (UnavailableException e) {
      return -1;
    }
  }
}
