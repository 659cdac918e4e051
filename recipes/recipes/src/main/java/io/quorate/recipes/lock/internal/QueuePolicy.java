package io.quorate.recipes.lock.internal;

import io.quorate.client.ZnodeEvent;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells one {@link Acquisition} whether it is granted. It runs on the I/O thread.
 *
 * <p>A grant must stay right when earlier requests leave.
 */
@FunctionalInterface
public interface QueuePolicy {
  /**
   * Decides about the own request, now or after a write. If that write fails because another client
   * was faster, the queue is read again.
   *
   * @param listing contains the own request and its aliases
   */
  CompletableFuture<Decision> decide(QueueListing listing, Ephemeral own);

  /** Returns whether {@link #decide} respects the {@link Extent} of a listing. */
  default boolean acceptsParts(Ephemeral own) {
    return false;
  }

  /**
   * Decides from a change of the awaited znode alone.
   *
   * @return null if the decision needs the queue
   */
  default @Nullable Decision decideAfter(ZnodeEvent change, Ephemeral own) {
    return null;
  }

  /**
   * Checks whether the last decision to wait is still right, now that its watch is set.
   *
   * @return false if the queue has to be read again
   */
  default CompletableFuture<Boolean> confirmWait() {
    return CompletableFuture.completedFuture(false);
  }
}
