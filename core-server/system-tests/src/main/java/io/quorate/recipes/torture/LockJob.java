package io.quorate.recipes.torture;

import io.quorate.Quorate;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.recipes.lock.MultiGrant;
import io.quorate.recipes.lock.MultiLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Acquires locks, read-write locks and permits, works for a moment, and releases them. */
final class LockJob implements Job {
  /** A lock with a short maximum hold time. It ends even if the holder does not release it. */
  private static final String SHORT = "/locks/short";

  private static final String DELAYED = "/locks/delayed";

  static final String CACHED_LOCK = "/locks/cached";

  /** The exclusive locks. */
  static final List<String> LOCKS = List.of("/locks/a", "/locks/b", SHORT, DELAYED, CACHED_LOCK);

  /** The paths that must be free when all clients have stopped. */
  static final List<String> PATHS =
      Stream.concat(LOCKS.stream(), Stream.of("/locks/catalog", "/locks/pool")).sorted().toList();

  private static final String CATALOG = "/locks/catalog";
  static final String POOL = "/locks/pool";
  private static final int PERMITS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClientContext context;
  private final SplittableRandom dice;
  private final DistributedReadWriteLock catalog;
  private final DistributedSemaphore pool;
  private final RandomCancellation cancellation;
  private final Loop loop;

  LockJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("lock");
    Quorate quorate = context.recipes();
    this.catalog = quorate.readWriteLock(CATALOG);
    this.pool = quorate.semaphore(POOL, PERMITS);
    this.cancellation = new RandomCancellation(context, dice.split());
    this.loop = new Loop(context, "locks", this::step);
  }

  private void step() throws InterruptedException {
    long wished = System.nanoTime();
    try {
      switch (dice.nextInt(11)) {
        case 0 ->
            work(
                CATALOG,
                GrantWeight.WRITER,
                acquire(CATALOG, () -> catalog.writeLock().acquire(TIMEOUT)),
                wished);
        case 1, 2 ->
            work(
                CATALOG,
                GrantWeight.READER,
                acquire(CATALOG, () -> catalog.readLock().acquire(TIMEOUT)),
                wished);
        case 3, 4 -> {
          int count = 1 + dice.nextInt(2);
          Grant permits = acquire(POOL, () -> pool.withPermits(count).acquire(TIMEOUT));
          work(POOL, new GrantWeight(count, PERMITS), permits, wished);
        }
        case 5 -> two(wished);
        case 6 -> overstay(wished);
        case 7 -> {
          String path = LOCKS.get(dice.nextInt(LOCKS.size()));
          DistributedLock lock = lock(path);
          work(
              path,
              GrantWeight.ALL,
              cancellation.timeOut(path, lock.acquireAsync(TIMEOUT)),
              wished);
        }
        case 8 -> {
          for (int left = dice.nextInt(5); left >= 0; left--) {
            long asked = System.nanoTime();
            Grant grant = acquire(CACHED_LOCK, () -> lock(CACHED_LOCK).acquire(TIMEOUT));
            work(CACHED_LOCK, GrantWeight.ALL, grant, asked);
          }
        }
        default -> {
          String path = LOCKS.get(dice.nextInt(LOCKS.size()));
          DistributedLock lock = lock(path);
          work(path, GrantWeight.ALL, acquire(path, () -> lock.acquire(TIMEOUT)), wished);
        }
      }
    } catch (WaitTimeoutException | UnavailableException e) {
      return;
    }
    context.spend(dice.nextInt(100));
  }

  private DistributedLock lock(String path) {
    DistributedLock lock = context.recipes().lock(path);
    return switch (path) {
      case SHORT -> lock.maxHold(Duration.ofMillis(300));
      case DELAYED -> lock.lockDelay(Duration.ofMillis(300));
      case CACHED_LOCK -> lock.cached();
      default -> lock;
    };
  }

  private <G> G acquire(String subject, RandomCancellation.Acquiring<G> acquiring)
      throws InterruptedException {
    return cancellation.await(subject, acquiring);
  }

  private void work(String subject, GrantWeight share, Grant grant, long wished)
      throws InterruptedException {
    Held held = new Held(context, subject, share, grant, wished);
    boolean exclusive = share.equals(GrantWeight.ALL);
    for (int left = dice.nextInt(4); left >= 0; left--) {
      // Sometimes work for longer than the maximum hold time.
      context.spend(dice.nextInt(40) == 0 ? 300 : dice.nextInt(10));
      // Do not check that the lock is still held. The process could be paused right after such a
      // check.
      held.store();
      if (exclusive && dice.nextBoolean()) {
        context.client().join(held.guard());
      }
      held.promised();
    }
    held.releasing();
    grant.close();
  }

  private void two(long wished) throws InterruptedException {
    MultiLock locks = context.recipes().lockAll("/locks/b", "/locks/a");
    MultiGrant both = acquire("/locks/a", () -> locks.acquire(TIMEOUT));
    List<Held> held = new ArrayList<>();
    held.add(new Held(context, "/locks/a", GrantWeight.ALL, both.grants().get(0), wished));
    held.add(new Held(context, "/locks/b", GrantWeight.ALL, both.grants().get(1), wished));
    context.spend(dice.nextInt(20));
    held.forEach(Held::store);
    held.forEach(Held::promised);
    held.forEach(Held::releasing);
    both.close();
  }

  /**
   * Keeps using a lock beyond its maximum hold time, until the next holder has written. This causes
   * stale writes in every run, even if no process is paused at the right moment.
   */
  private void overstay(long wished) throws InterruptedException {
    DistributedLock lock = lock(SHORT);
    try (Grant first = lock.acquire(TIMEOUT)) {
      Held overstayed = new Held(context, SHORT, GrantWeight.ALL, first, wished);
      work(SHORT, GrantWeight.ALL, lock.acquire(TIMEOUT), System.nanoTime());
      overstayed.store();
      context.client().join(overstayed.guard());
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
    // The run expects free locks, and a plain request ends the caching.
    context.recipes().lock(CACHED_LOCK).acquire().close();
  }
}
