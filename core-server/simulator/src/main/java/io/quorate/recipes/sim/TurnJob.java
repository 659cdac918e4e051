package io.quorate.recipes.sim;

import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends bursts of calls for a lock, a read-write lock and a semaphore.
 *
 * <p>At the end, each process must get the lock while the others keep it busy. Then all its znodes
 * must disappear while its session still exists. Otherwise the run does not settle.
 */
final class TurnJob implements Job {
  static final String LOCK = "/turns/lock";
  static final String CATALOG = "/turns/catalog";
  static final String POOL = "/turns/pool";

  private static final int PERMITS = 3;
  private static final int BURST_MAX = 20;
  private static final int BUSY_CALLS = 3;
  private static final long RETRY_NANOS = 100 * RandomStream.MILLI;

  private final ClientContext context;
  private final RandomStream random;
  private final List<ClientContext> unserved;
  private final DistributedLock plain;
  private final List<DistributedLock> variants;
  private final Crowd lock;
  private final Crowd catalog;
  private final Crowd pool;

  private DistributedLock previous;
  private int busy = BUSY_CALLS;
  private List<String> leftBehind = List.of();
  private boolean settled;

  /**
   * @param unserved the processes that still need the lock at the end; shared by the whole run
   */
  TurnJob(ClientContext context, List<ClientContext> unserved) {
    this.context = context;
    this.random = context.random("turns");
    this.unserved = unserved;
    plain = context.recipes().lock(LOCK);
    previous = plain;
    variants =
        List.of(
            plain,
            context.recipes().lock(LOCK).cached(),
            context.recipes().lock(LOCK).maxHold(Duration.ofMillis(800)),
            context.recipes().lock(LOCK).lockDelay(Duration.ofMillis(100)),
            context.recipes().lock(LOCK).cached().lockDelay(Duration.ofMillis(100)));
    lock = new Crowd(context, LOCK);
    catalog = new Crowd(context, CATALOG);
    pool = new Crowd(context, POOL);
  }

  @Override
  public void begin() {
    context.after(
        random.between(1, random.oneIn(3) ? 30 : 1_500) * RandomStream.MILLI, this::burst);
  }

  @Override
  public void settle() {
    unserved.add(context);
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  private void burst() {
    if (context.isSettling()) {
      DistributedLock variant = variants.get(random.below(2));
      for (int i = 0; i < BUSY_CALLS; i++) {
        keepBusy(variant);
      }
      return;
    }
    DistributedLock common = anyVariant();
    int kind = random.below(8);
    for (int left = random.below(BURST_MAX); left >= 0; left--) {
      switch (kind) {
        case 0 -> askForCatalog();
        case 1 -> askForPermits();
        case 2 -> askForLock(anyVariant());
        default -> askForLock(common);
      }
    }
    if (random.oneIn(10)) {
      context.then(
          plain.recallAsync(), holders -> {}, failure -> context.failed("recall", failure));
    }
    begin();
  }

  private DistributedLock anyVariant() {
    return variants.get(random.below(random.oneIn(2) ? 2 : variants.size()));
  }

  private void askForLock(DistributedLock variant) {
    if (lock.waiting() >= 2 * BURST_MAX) {
      return;
    }
    context.monitor().markIf(lock.waiting() > 0 && variant != previous, Mark.MIXED_OPTIONS);
    previous = variant;
    context.afterwards(
        lock.callAtRandom(variant, GrantWeight.ALL),
        () -> {
          if (!context.isSettling() && random.oneIn(3)) {
            askForLock(variant);
          }
        });
  }

  private void askForCatalog() {
    if (catalog.waiting() < BURST_MAX) {
      DistributedReadWriteLock both = context.recipes().readWriteLock(CATALOG);
      var unused =
          random.oneIn(3)
              ? catalog.callAtRandom(both.writeLock(), GrantWeight.WRITER)
              : catalog.callAtRandom(both.readLock(), GrantWeight.READER);
    }
  }

  private void askForPermits() {
    if (pool.waiting() < BURST_MAX) {
      int count = 1 + random.below(PERMITS);
      var unused =
          pool.callAtRandom(
              context.recipes().semaphore(POOL, PERMITS).withPermits(count),
              new GrantWeight(count, PERMITS));
    }
  }

  private void keepBusy(DistributedLock variant) {
    untilGranted(
        variant,
        () -> {
          unserved.removeIf(each -> each == context || each.process().isDead());
          if (!unserved.isEmpty()) {
            keepBusy(variant);
          } else if (--busy == 0) {
            untilGranted(plain, this::untilNothingIsLeft); // this call ends the caching
          }
        });
  }

  private void untilGranted(DistributedLock variant, Runnable then) {
    CompletableFuture<Boolean> granted = lock.call(variant.acquireAsync(), GrantWeight.ALL);
    context.afterwards(
        granted,
        () -> {
          if (granted.join()) {
            then.run();
          } else {
            context.after(RETRY_NANOS, () -> untilGranted(variant, then));
          }
        });
  }

  private void untilNothingIsLeft() {
    boolean isIdle = lock.isEmpty() && catalog.isEmpty() && pool.isEmpty();
    context.then(
        context.client().ephemeralsAsync(),
        paths -> {
          leftBehind = paths;
          settled = isIdle && paths.isEmpty();
          if (!settled) {
            context.after(RETRY_NANOS, this::untilNothingIsLeft);
          }
        },
        failure -> context.after(RETRY_NANOS, this::untilNothingIsLeft));
  }

  @Override
  public String toString() {
    return "turns (%s; %s; %s; znodes %s)".formatted(lock, catalog, pool, leftBehind);
  }
}
