package io.quorate.recipes.torture;

import io.quorate.client.UnavailableException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.internal.AbstractGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Phaser;

/**
 * Lets several threads ask for one lock at the same time, so that they share turns. The {@link
 * LockJob} and the rivals use the same locks.
 */
final class TurnJob implements Job {
  private static final int THREADS = 5;
  private static final int PAUSE_MILLIS_MAX = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClientContext context;
  private final Phaser rounds = new Phaser(THREADS);
  private final List<Loop> loops = new ArrayList<>();

  TurnJob(ClientContext context) {
    this.context = context;
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom dice = context.dice("turns " + i);
      RandomCancellation cancellation = new RandomCancellation(context, dice.split());
      loops.add(new Loop(context, "turns " + i, () -> step(dice, cancellation)));
    }
  }

  private void step(SplittableRandom dice, RandomCancellation cancellation)
      throws InterruptedException {
    context.spend(rounds.isTerminated() ? 10 : dice.nextInt(PAUSE_MILLIS_MAX));
    int round = rounds.arriveAndAwaitAdvance();
    if (rounds.isTerminated()) {
      return;
    }
    DistributedLock lock =
        round % 2 == 0
            ? context.recipes().lock("/locks/a")
            : context.recipes().lock(LockJob.CACHED_LOCK).cached();
    long wished = System.nanoTime();
    Grant grant;
    try {
      grant = cancellation.await(lock.path(), () -> lock.acquire(TIMEOUT));
    } catch (WaitTimeoutException | UnavailableException e) {
      return;
    }
    Held held = new Held(context, lock.path(), GrantWeight.ALL, grant, wished);
    if (grant instanceof AbstractGrant own && own.fencingToken() > own.node().czxid()) {
      context.note(Kind.PASSED_ON, lock.path(), grant.fencingToken(), 0, "");
    }
    held.store();
    // Only some grants take a guard, because that ends their turn.
    if (dice.nextInt(8) == 0) {
      context.client().join(held.guard());
    }
    held.releasing();
    grant.close();
  }

  @Override
  public void settle() throws InterruptedException {
    rounds.forceTermination();
    for (Loop loop : loops) {
      loop.stop();
    }
  }
}
