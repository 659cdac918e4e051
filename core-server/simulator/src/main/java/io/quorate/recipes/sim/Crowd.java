package io.quorate.recipes.sim;

import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.Acquirable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The concurrent calls of one process for one path. It checks that they are served in order, and
 * that each one ends in time.
 */
final class Crowd {
  /** The number of waiting calls that have requests for a read-write lock or a semaphore. */
  private static final int WINDOW = 8;

  /** After its timeout, a call may read who holds the lock. */
  private static final int SECONDS_TO_END = 5;

  private final ClientContext context;
  private final RecipeMonitor monitor;
  private final RandomStream random;
  private final String path;
  private int calls;
  private int waiting;
  private int holding;

  /** The number of the call with the newest exclusive grant. */
  private int served;

  Crowd(ClientContext context, String path) {
    this.context = context;
    this.monitor = context.monitor();
    this.random = context.random("crowd " + path);
    this.path = path;
  }

  int waiting() {
    return waiting;
  }

  boolean isEmpty() {
    return waiting + holding == 0;
  }

  /** Makes a call that may time out or be cancelled. The result is that of {@link #call}. */
  CompletableFuture<Boolean> callAtRandom(Acquirable<? extends Grant> lock, GrantWeight share) {
    Duration timeout =
        switch (random.below(8)) {
          case 0 -> Duration.ZERO;
          case 1 -> random.millis(1, 50);
          case 2, 3 -> Waits.ENDLESS;
          default -> random.millis(50, 6_000);
        };
    CompletableFuture<? extends Grant> asked = lock.acquireAsync(timeout);
    if (random.oneIn(6)) {
      context.cancelAtRandom(asked, random);
    }
    if (!timeout.equals(Waits.ENDLESS)) {
      long nanos = Math.max(timeout.toNanos(), context.client().requestTimeout().toNanos());
      context.after(nanos, () -> requireEnd(asked, SECONDS_TO_END));
    }
    return call(asked, share);
  }

  /** Counts single seconds, so that one pause of the process cannot use them all. */
  private void requireEnd(CompletableFuture<?> asked, int seconds) {
    if (asked.isDone()) {
      return;
    }
    if (seconds == 0) {
      monitor.report(
          "R31 CallEnds", context.program(), "a call for " + path + " outlasts its timeout");
    } else {
      context.after(1_000 * RandomStream.MILLI, () -> requireEnd(asked, seconds - 1));
    }
  }

  /** Follows a new call. Completes with true after its release, or with false if it fails. */
  CompletableFuture<Boolean> call(CompletableFuture<? extends Grant> asked, GrantWeight share) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    long wished = monitor.nowNanos();
    long session = context.client().sessionId();
    int number = ++calls;
    boolean isCrowded = ++waiting > WINDOW;
    context.then(
        asked,
        grant -> {
          waiting--;
          monitor.markIf(isCrowded && path.equals(TurnJob.CATALOG), Mark.CROWDED_READ_WRITE_LOCK);
          monitor.markIf(isCrowded && path.equals(TurnJob.POOL), Mark.CROWDED_SEMAPHORE);
          RecordedGrant held = new RecordedGrant(context, path, share, grant, wished);
          // Requests with their own znodes lose their places with the session.
          if (path.equals(TurnJob.LOCK) || session == context.client().sessionId()) {
            requireOrder(held, number);
          }
          work(held, () -> over.complete(true));
        },
        failure -> {
          waiting--;
          boolean inTurn = holding > 0 && path.equals(TurnJob.LOCK);
          monitor.markIf(inTurn && failure instanceof WaitTimeoutException, Mark.TIMEOUT_IN_TURN);
          monitor.markIf(inTurn && asked.isCancelled(), Mark.CANCELLED_IN_TURN);
          context.failed("acquire", failure);
          over.complete(false);
        });
    return over;
  }

  private void requireOrder(RecordedGrant held, int number) {
    if (!held.isPromised()) {
      return;
    }
    if (number < served) {
      monitor.report(
          "R31 CallsKeepTheirOrder",
          context.program(),
          "%s was granted to call %d after call %d".formatted(path, number, served));
    }
    if (held.isExclusive()) {
      served = number;
    }
  }

  /** Only some grants take a guard, because that ends their turn. */
  private void work(RecordedGrant held, Runnable then) {
    holding++;
    held.store();
    int choice = held.isExclusive() ? random.below(32) : -1;
    CompletableFuture<Void> step =
        switch (choice) {
          case 0 -> held.guard();
          case 1, 2 -> held.lookForWaiter();
          case 5 -> held.isPassedOn() ? held.stall() : CompletableFuture.completedFuture(null);
          default -> CompletableFuture.completedFuture(null);
        };
    // Faults hit the long grants, and the medium ones use up the time of a turn.
    long millis = random.oneIn(40) && !context.isSettling() ? 1_000 : random.oneIn(8) ? 20 : 1;
    Runnable release =
        () -> {
          holding--;
          context.afterwards(choice == 3 ? held.releaseAndKeepGuard() : held.release(), then);
          if (choice == 4) {
            held.requireEnded();
          }
        };
    context.afterwards(
        step, () -> context.after(random.between(0, millis * RandomStream.MILLI), release));
  }

  @Override
  public String toString() {
    return "%s: %d wait, %d hold".formatted(path, waiting, holding);
  }
}
