package io.quorate.recipes.lock;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A grant that has arrived. Either the application receives it or the library releases it, but
 * never both. Thread-safe.
 */
final class Offer {
  /** The object that the application would receive. */
  final Object value;

  /** Completes when the application has the grant, and fails when the library has released it. */
  final CompletableFuture<Object> outcome = new CompletableFuture<>();

  private final Runnable admit;
  private final Runnable release;
  private final Consumer<Runnable> later;

  // The monitor guards these.
  private int takers;
  private @Nullable RuntimeException refusal;

  /**
   * @param admit records that work begins under the grant, and throws if it must not
   * @param release gives the grant back
   * @param later runs a task after a pause, on a callback thread
   */
  Offer(Object value, Runnable admit, Runnable release, Consumer<Runnable> later) {
    this.value = value;
    this.admit = admit;
    this.release = release;
    this.later = later;
  }

  /**
   * Prevents the release. The caller must then {@link #confirm} or {@link #putBack}.
   *
   * @throws RuntimeException if the grant is released, or the client is closing
   */
  void take() {
    try {
      synchronized (this) {
        if (refusal != null) {
          throw refusal;
        }
        if (takers == 0) {
          admit.run();
        }
        takers++;
      }
    } catch (RuntimeException e) {
      refuse(e);
      throw e;
    }
  }

  void confirm() {
    outcome.complete(value);
  }

  synchronized void putBack() {
    takers--;
  }

  /** Releases the grant, unless the application has taken it. */
  void withdraw() {
    refuse(new CancellationException("The request was withdrawn, because its future has ended."));
  }

  private void refuse(RuntimeException reason) {
    synchronized (this) {
      if (takers > 0 || refusal != null) {
        return;
      }
      refusal = reason;
    }
    release.run();
    outcome.completeExceptionally(reason);
  }

  synchronized boolean isRefused() {
    return refusal != null;
  }

  synchronized boolean isWithdrawn() {
    return refusal instanceof CancellationException;
  }

  /** Runs a task repeatedly while the outcome is open. */
  void whileOpen(Runnable task) {
    if (!outcome.isDone()) {
      task.run();
    }
    if (!outcome.isDone()) {
      later.accept(() -> whileOpen(task));
    }
  }
}
