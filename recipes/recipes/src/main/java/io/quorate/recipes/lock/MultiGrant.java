package io.quorate.recipes.lock;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Several locks that are held together. Each of them has its own token. Thread-safe. */
public final class MultiGrant implements AutoCloseable {
  private final List<Grant> grants;

  MultiGrant(List<Grant> grants) {
    this.grants = List.copyOf(grants);
  }

  /** {@return the grants of the locks, in the order of their paths} */
  public List<Grant> grants() {
    return grants;
  }

  /**
   * {@return operations for your multi, which fails unless all locks are held}
   *
   * @param ops your operations, which follow the guards
   */
  public List<Op> guards(Op... ops) {
    List<Op> all = new ArrayList<>();
    grants.forEach(grant -> all.add(grant.guard()));
    all.addAll(List.of(ops));
    return all;
  }

  /** {@return the time until which no other client can have any of the locks} */
  public Deadline safeUntil() {
    return grants.stream()
        .map(Grant::safeUntil)
        .min(Comparator.comparing(Deadline::remaining))
        .orElseThrow();
  }

  /** {@return whether all locks are held, as far as this process can know} */
  public boolean isHeld() {
    return grants.stream().allMatch(Grant::isHeld);
  }

  /**
   * Adds a listener for the loss of a lock; see {@link Grant#onLost}.
   *
   * @param listener called once, when the first lock is lost
   * @return this
   */
  public MultiGrant onLost(Consumer<GrantLoss> listener) {
    AtomicBoolean told = new AtomicBoolean();
    Consumer<GrantLoss> once =
        loss -> {
          if (!told.getAndSet(true)) {
            listener.accept(loss);
          }
        };
    grants.forEach(grant -> grant.onLost(once));
    return this;
  }

  /**
   * Releases all locks. Idempotent.
   *
   * @return a future as from {@link Grant#releaseAsync}, which never fails
   */
  public CompletableFuture<Void> releaseAsync() {
    return CompletableFuture.allOf(
        grants.stream().map(Grant::releaseAsync).toArray(CompletableFuture<?>[]::new));
  }

  /** Releases all locks, and waits like {@link Grant#close}. */
  @Override
  public void close() {
    // Sends all releases before it waits for the first one.
    var unused = releaseAsync();
    grants.forEach(Grant::close);
  }

  @Override
  public String toString() {
    return "MultiGrant" + grants;
  }
}
