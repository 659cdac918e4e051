package io.quorate.recipes.sim;

import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.lock.DistributedSemaphore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Takes permits and changes their limit. Each call passes another limit to its new semaphore, as
 * during a rolling deployment. At the end, each process must get permits once more.
 */
final class SemaphoreJob implements Job {
  private static final String POOL = "/locks/changing";
  private static final int CALLERS = 3;
  private static final Duration LAST_WAIT = Duration.ofDays(1);

  /** A burst has so many concurrent chains of short uses, and each chain has so many. */
  private static final int BURST = 6;

  private final ClientContext context;
  private final LimitChecker checker;
  private final RandomStream random;
  private int callers = CALLERS;

  SemaphoreJob(ClientContext context, LimitChecker checker) {
    this.context = context;
    this.checker = checker;
    this.random = context.random("permits");
  }

  @Override
  public void begin() {
    for (int i = 0; i < CALLERS; i++) {
      next();
    }
  }

  @Override
  public void settle() {
    // Each caller notices that before its next call.
  }

  @Override
  public boolean isSettled() {
    return callers == 0;
  }

  private void next() {
    context.after(random.between(1, 150) * RandomStream.MILLI, this::call);
  }

  private void call() {
    if (context.isSettling()) {
      ask(1, LAST_WAIT, anyWork(), () -> callers--);
    } else if (random.oneIn(6)) {
      change(anyLimit());
    } else if (random.oneIn(4)) {
      burst();
    } else {
      ask(random.oneIn(4) ? 2 : 1, random.millis(0, 4_000), anyWork(), this::next);
    }
  }

  private long anyWork() {
    return random.between(0, 400) * RandomStream.MILLI;
  }

  /** Short uses share their requests, also with calls that follow a smaller limit. */
  private void burst() {
    AtomicInteger chains = new AtomicInteger(BURST);
    for (int i = 0; i < BURST; i++) {
      chain(
          BURST,
          () -> {
            if (chains.decrementAndGet() == 0) {
              next();
            }
          });
    }
  }

  private void chain(int uses, Runnable atEnd) {
    if (uses == 0 || context.isSettling()) {
      atEnd.run();
    } else {
      long work = random.oneIn(20) ? anyWork() : random.between(0, RandomStream.MILLI / 10);
      ask(1, random.millis(0, 4_000), work, () -> chain(uses - 1, atEnd));
    }
  }

  private int anyLimit() {
    return 1 + random.below(LimitChecker.LIMIT_MAX);
  }

  private DistributedSemaphore pool() {
    return context.recipes().semaphore(POOL, anyLimit());
  }

  private void change(int limit) {
    CompletableFuture<Void> call = pool().setLimitAsync(limit);
    Runnable stored =
        checker.changing(
            context.monitor(), limit, () -> call.isDone() || context.process().isDead());
    context.then(
        call,
        done -> {
          stored.run();
          next();
        },
        failure -> {
          context.failed("setLimit", failure);
          next();
        });
  }

  private void ask(int permits, Duration timeout, long workNanos, Runnable then) {
    long wished = context.monitor().nowNanos();
    LimitChecker.Wish wish = checker.wish(permits);
    CompletableFuture<Grant> asked = pool().withPermits(permits).acquireAsync(timeout);
    context.then(
        asked,
        grant -> {
          GrantWeight share = new GrantWeight(permits, LimitChecker.LIMIT_MAX);
          RecordedGrant held = new RecordedGrant(context, POOL, share, grant, wished);
          checker.granted(context.monitor(), wish, held);
          context.monitor().markIf(held.followsInItsTurn(), Mark.PERMIT_PASSED_ON);
          context.after(workNanos, () -> context.afterwards(held.release(), then));
        },
        failure -> {
          checker.failed(wish);
          if (!(failure instanceof CountMismatchException refused && refused.found() < permits)) {
            context.failed("acquire", failure);
          }
          if (timeout.equals(LAST_WAIT)) {
            next(); // the last call must succeed
          } else {
            then.run();
          }
        });
  }

  @Override
  public String toString() {
    return "permits (" + callers + " left)";
  }
}
