package io.quorate.recipes.sim;

import io.quorate.recipes.Grant;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.lock.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Two workers take a cached lock in bursts, and sometimes without the cache. At the end each must
 * get the lock once more.
 */
final class CachedLockJob implements Job {

  private static final String CACHED_LOCK = "/locks/cached";
  private static final int WORKERS = 2;

  private final ClientContext context;
  private final RandomStream random;
  private final DistributedLock lock;
  private final DistributedLock cached;
  private int finished;

  CachedLockJob(ClientContext context) {
    this.context = context;
    this.random = context.random("cached lock");
    this.lock = context.recipes().lock(CACHED_LOCK);
    this.cached = context.recipes().lock(CACHED_LOCK).cached();
  }

  @Override
  public void begin() {
    for (int i = 0; i < WORKERS; i++) {
      next();
    }
  }

  @Override
  public void settle() {
    // The next request of each worker notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return finished == WORKERS;
  }

  private void next() {
    // The long pauses let the holder become idle.
    context.after(random.between(1, random.oneIn(4) ? 8_000 : 20) * RandomStream.MILLI, this::wish);
  }

  private void wish() {
    boolean isLast = context.isSettling();
    Duration timeout =
        isLast ? Duration.ofDays(1) : random.oneIn(8) ? Duration.ZERO : random.millis(50, 6_000);
    long wished = context.monitor().nowNanos();
    CompletableFuture<Grant> asked = (random.oneIn(12) ? lock : cached).acquireAsync(timeout);
    context.then(
        asked,
        grant -> work(grant, wished, isLast ? () -> finished++ : this::next),
        failure -> {
          context.failed("acquire", failure);
          next();
        });
    if (!isLast && random.oneIn(8)) {
      context.cancelAtRandom(asked, random);
    }
  }

  private void work(Grant grant, long wished, Runnable then) {
    RecordedGrant held = new RecordedGrant(context, CACHED_LOCK, GrantWeight.ALL, grant, wished);
    held.store();
    CompletableFuture<Void> step = random.oneIn(6) ? held.guard() : held.lookForWaiter();
    long nanos = random.between(1, random.oneIn(20) ? 2_000 : 20) * RandomStream.MILLI;
    context.afterwards(step, () -> context.after(nanos, () -> release(held, then)));
  }

  private void release(RecordedGrant held, Runnable then) {
    context.afterwards(held.release(), then);
    if (random.oneIn(4)) {
      held.requireEnded();
    }
  }

  @Override
  public String toString() {
    return "cached lock (" + (WORKERS - finished) + " left)";
  }
}
