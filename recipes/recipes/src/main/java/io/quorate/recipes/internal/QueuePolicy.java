package io.quorate.recipes.internal;

import io.quorate.recipes.Contender;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides which request in a queue is granted: the only difference between a lock, a read lock and
 * a semaphore.
 *
 * <p>A grant must stay right when contenders before the own one leave.
 */
@FunctionalInterface
public interface QueuePolicy {
  /**
   * First come, first served, one at a time. The deletion of the only earlier contender grants the
   * request, unless that contender was a writer that may have downgraded.
   */
  QueuePolicy FIRST = of(QueuePolicy::first);

  /**
   * Decides about the own request, now or after it has read or written something. If that fails
   * because another client was faster, the queue is read again.
   *
   * @param own the request's znode
   */
  CompletableFuture<Decision> decide(QueueView queue, Ephemeral own);

  /** The rule of {@link #FIRST}. */
  static Decision first(QueueView queue) {
    Contender before = queue.previous();
    return before == null ? Decision.grant() : Decision.waitFor(before);
  }

  /** Returns a policy that needs only the queue. */
  static QueuePolicy of(Function<QueueView, Decision> rule) {
    return (queue, own) -> CompletableFuture.completedFuture(queue).thenApply(rule);
  }
}
