package io.quorate.recipes.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.internal.AbstractGrant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Races of grants. After each one, the lock must be free, and no request may be left. */
public final class LockRaces {
  private static final String PATH = "/lock";
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Stage stage = new Stage();
  private final Quorate own = stage.connect();
  private final Quorate other = stage.connect();
  private final DistributedLock lock = own.lock(PATH);

  // What the holders observe.
  private final AtomicInteger holders = new AtomicInteger();
  private final List<Long> tokens = new CopyOnWriteArrayList<>();

  public LockRaces() throws InterruptedException {}

  public void grantAgainstTimeout() throws Exception {
    Grant first = other.lock(PATH).acquire();
    grantAgainstTimeout(first, tryAcquire());
  }

  /** The result is null after a timeout. */
  private CompletableFuture<Grant> tryAcquire() {
    return lock.tryAcquireAsync(TIMEOUT).thenApply(grant -> grant.orElse(null));
  }

  public void handOverAgainstTimeout() throws Exception {
    Turn turn = turnForTwo(this::tryAcquire);
    grantAgainstTimeout(turn.first, turn.second);
  }

  /** The first grant of a turn, and a call to which its release passes the lock. */
  private record Turn(Grant first, CompletableFuture<Grant> second) {}

  /** A turn serves only the calls that were waiting when it began. */
  private Turn turnForTwo(Supplier<CompletableFuture<Grant>> secondCall) throws Exception {
    Grant blocker = other.lock(PATH).acquire();
    CompletableFuture<Grant> first = lock.acquireAsync();
    CompletableFuture<Grant> second = secondCall.get();
    stage.settle();
    blocker.close();
    return new Turn(stage.await(first), second);
  }

  private void grantAgainstTimeout(Grant first, CompletableFuture<Grant> second) throws Exception {
    stage.settle();

    stage.race(first::close, () -> stage.advance(TIMEOUT));

    try (Grant granted = stage.await(second)) {
      assertThat(granted == null || granted.isHeld()).as("a timeout or a valid grant").isTrue();
    }
    endWithFreeLock();
  }

  public void grantAgainstCancellation() throws Exception {
    Grant first = other.lock(PATH).acquire();
    grantAgainstCancellation(first, lock.acquireAsync());
  }

  public void handOverAgainstCancellation() throws Exception {
    Turn turn = turnForTwo(lock::acquireAsync);
    grantAgainstCancellation(turn.first, turn.second);
  }

  private void grantAgainstCancellation(Grant first, CompletableFuture<Grant> second)
      throws Exception {
    stage.race(
        first::close,
        () -> {
          if (!second.cancel(false)) {
            second.get().close();
          }
        });

    endWithFreeLock();
  }

  public void grantAgainstInterrupt() throws Exception {
    Grant first = lock.acquire();
    CompletableFuture<Thread> waiter = new CompletableFuture<>();

    stage.race(
        first::close,
        () -> waiter.get().interrupt(),
        () -> {
          waiter.complete(Thread.currentThread());
          try {
            lock.acquire().close();
          } catch (InterruptedException e) {
            // The request is withdrawn.
          }
        });

    endWithFreeLock();
  }

  /** An operator deletes the znode while the holder releases it and adds a listener. */
  public void releaseAgainstLoss() throws Exception {
    Turn turn = turnForTwo(lock::acquireAsync);
    Grant first = turn.first;
    List<Boolean> heldAtLoss = new CopyOnWriteArrayList<>();
    String znode = ((AbstractGrant) first).node().path();

    stage.race(
        first::close,
        () -> first.onLost(loss -> heldAtLoss.add(first.isHeld())),
        () -> other.client().deleteAsync(znode).exceptionally(gone -> null).get());

    assertThat(heldAtLoss).hasSizeLessThan(2).doesNotContain(true);
    try (Grant next = stage.await(turn.second)) {
      assertThat(next.fencingToken()).isGreaterThan(first.fencingToken());
    }
    endWithFreeLock();
  }

  /**
   * The process pauses for a session timeout. The next grant stays valid, or reports its loss once.
   * In both cases the client keeps the lock from others until the release.
   */
  public void handOverAgainstSessionLoss() throws Exception {
    Turn turn = turnForTwo(lock::acquireAsync);
    AtomicReference<CompletableFuture<Void>> released = new AtomicReference<>();
    AtomicInteger losses = new AtomicInteger();

    stage.race(
        () -> released.set(turn.first.releaseAsync()), () -> stage.advance(Stage.SESSION_TIMEOUT));

    stage.await(released.get());
    try (Grant next = stage.await(turn.second)) {
      next.onLost(loss -> losses.incrementAndGet());
      assertThat(stage.await(other.lock(PATH).tryAcquireAsync(TIMEOUT.multipliedBy(2))))
          .as("another holder beside %s", next)
          .isEmpty();
      assertThat(losses).as("losses of %s", next).hasValue(next.isHeld() ? 0 : 1);
    }
    stage.await(other.lock(PATH).acquireAsync()).close();
    endWithFreeLock();
  }

  public void turns() throws Exception {
    turns(lock);
  }

  public void cachedTurns() throws Exception {
    turns(own.lock(PATH).cached());
  }

  private void turns(DistributedLock shared) throws Exception {
    Stage.Actor local = () -> work(shared);

    stage.race(
        local,
        local,
        local,
        () -> work(other.lock(PATH)),
        () -> stage.advance(Duration.ofMillis(20)));

    work(other.lock(PATH));
    assertThat(tokens).hasSize(5).isSorted().doesNotHaveDuplicates();
    endWithFreeLock();
  }

  private void work(DistributedLock through) throws InterruptedException {
    try (Grant grant = through.acquire()) {
      assertThat(holders.incrementAndGet()).as("holders").isOne();
      tokens.add(grant.fencingToken());
      holders.decrementAndGet();
    }
  }

  /**
   * Another thread takes the guard of a grant at its release. It must not pass during the next
   * grant.
   */
  public void guardAgainstRelease() throws Exception {
    Turn turn = turnForTwo(lock::acquireAsync);
    CompletableFuture<Op> guard = new CompletableFuture<>();

    stage.race(turn.first::close, () -> guard.complete(turn.first.guard()));

    try (Grant unused = stage.await(turn.second)) {
      assertThatThrownBy(() -> other.client().multi(guard.get()))
          .isInstanceOf(GrantLostException.class);
    }
    endWithFreeLock();
  }

  /** Closing ends each call, and leaves no grant that claims to be held. */
  public void grantAgainstClose() throws Exception {
    Grant first = other.lock(PATH).acquire();
    List<CompletableFuture<Grant>> calls = new CopyOnWriteArrayList<>(List.of(lock.acquireAsync()));

    stage.race(first::close, own.client()::close, () -> calls.add(lock.acquireAsync()));

    for (CompletableFuture<Grant> call : calls) {
      assertThat(stage.await(call.thenApply(Grant::isHeld).exceptionally(closed -> false)))
          .isFalse();
    }
    endWithFreeLock();
  }

  private void endWithFreeLock() throws Exception {
    stage.settle();
    assertThat(own.grants()).isEmpty();
    assertThat(stage.await(other.requestsAsync(PATH))).isEmpty();
    stage.close();
  }
}
