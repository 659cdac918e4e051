package io.quorate.recipes.sim;

import static io.quorate.recipes.history.Entry.CACHED_LOCK;

import io.quorate.recipes.Grant;
import io.quorate.recipes.history.Share;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.LockQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Two workers take a cached lock in bursts, and sometimes without the cache. At the end each must
 * get the lock once more.
 */
final class CachedLockJob implements Job {

  private static final int WORKERS = 2;

  private final ClientContext context;
  private final Dice dice;
  private final DistributedLock lock;
  private int finished;

  CachedLockJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("cached lock");
    this.lock = context.recipes().lock(CACHED_LOCK);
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
    context.after(dice.between(1, dice.oneIn(4) ? 8_000 : 20) * Dice.MILLI, this::wish);
  }

  private void wish() {
    boolean isLast = context.isSettling();
    Duration patience =
        isLast ? Duration.ofDays(1) : dice.oneIn(8) ? Duration.ZERO : dice.millis(50, 6_000);
    long wished = context.judge().nowNanos();
    CompletableFuture<Grant> asked = (dice.oneIn(12) ? lock : lock.cached()).acquireAsync(patience);
    context.then(
        asked,
        grant -> work(grant, wished, isLast ? () -> finished++ : this::next),
        failure -> {
          context.failed("acquire", failure);
          next();
        });
    if (!isLast && dice.oneIn(8)) {
      context.losePatience(asked, dice);
    }
  }

  private void work(Grant grant, long wished, Runnable then) {
    Held held = new Held(context, CACHED_LOCK, Share.ALL, grant, wished);
    held.store();
    CompletableFuture<Void> step = dice.oneIn(2) ? lookForWaiter(held) : held.guard();
    long nanos = dice.between(1, dice.oneIn(20) ? 2_000 : 20) * Dice.MILLI;
    context.afterwards(step, () -> context.after(nanos, () -> release(held, grant, then)));
  }

  /** Events arrive before the answer to a later read, so the cache must know each such waiter. */
  private CompletableFuture<Void> lookForWaiter(Held held) {
    return context
        .client()
        .childrenAsync(CACHED_LOCK)
        .thenAccept(
            children -> {
              if (children.names().stream().filter(name -> !LockQueue.isAlias(name)).count() > 1) {
                held.sawWaiter();
              }
            });
  }

  private void release(Held held, Grant grant, Runnable then) {
    context.afterwards(held.release(), then);
    if (grant.isHeld()) {
      accuse("is still held after its release");
    }
    if (dice.oneIn(4)) {
      context.then(
          context.client().multiAsync(grant.guard()),
          passed -> accuse("has a guard that passes after its release"),
          failure -> {});
    }
  }

  private void accuse(String what) {
    context.judge().accuse("R31 ReleaseEndsTheGrant", context.program(), CACHED_LOCK + " " + what);
  }

  @Override
  public String toString() {
    return "cached lock (" + (WORKERS - finished) + " left)";
  }
}
