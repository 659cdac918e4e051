package io.quorate.recipes.torture;

import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.history.Kind;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Cancels waits at random moments: before, after and exactly at the grant. Confined to the waiting
 * thread.
 */
final class RandomCancellation {
  /** One of this many waits is cancelled. */
  private static final int ONE_IN = 6;

  private static final int SOON_MICROS = 4_000;
  private static final int LATE_MICROS = 200_000;

  /** A blocking call that acquires a grant. */
  interface Acquiring<G> {
    G acquire() throws InterruptedException;
  }

  private final ClientContext context;
  private final SplittableRandom dice;

  RandomCancellation(ClientContext context, SplittableRandom dice) {
    this.context = context;
    this.dice = dice;
  }

  private int micros() {
    return dice.nextInt(dice.nextInt(3) == 0 ? LATE_MICROS : SOON_MICROS);
  }

  /** Waits for the grant, and sometimes interrupts the wait. */
  <G> G await(String what, Acquiring<G> acquiring) throws InterruptedException {
    if (dice.nextInt(ONE_IN) != 0) {
      return acquiring.acquire();
    }
    Thread waiting = Thread.currentThread();
    AtomicBoolean over = new AtomicBoolean();
    CompletableFuture.delayedExecutor(micros(), TimeUnit.MICROSECONDS)
        .execute(
            () -> {
              synchronized (over) {
                if (!over.get()) {
                  waiting.interrupt();
                }
              }
            });
    try {
      return acquiring.acquire();
    } catch (InterruptedException e) {
      throw givenUp(what);
    } finally {
      synchronized (over) {
        over.set(true);
      }
      boolean unused = Thread.interrupted();
    }
  }

  /** Waits for a future with a timeout that is usually too short. */
  <G> G timeOut(String what, CompletableFuture<G> asked) throws InterruptedException {
    try {
      return asked.orTimeout(micros(), TimeUnit.MICROSECONDS).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TimeoutException) {
        throw givenUp(what);
      }
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private WaitTimeoutException givenUp(String what) {
    context.note(Kind.GIVEN_UP, what, 0, 0, "");
    return new WaitTimeoutException("the caller stopped waiting for " + what);
  }
}
