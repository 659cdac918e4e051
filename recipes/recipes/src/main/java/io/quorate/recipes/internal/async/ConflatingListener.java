package io.quorate.recipes.internal.async;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls one listener with each event. While the listener is busy, the events that wait are merged
 * into one. So a slow listener needs little memory, and always hears of the last event.
 */
public final class ConflatingListener<E> {
  private final Executor executor;
  private final Consumer<? super E> listener;
  private final BiFunction<E, E, @Nullable E> merge;

  /** Guarded by this. */
  private @Nullable E waiting;

  /** Confined to the executor. */
  private @Nullable Throwable failure;

  /**
   * @param executor runs tasks one after another
   * @param merge makes one event of an earlier and a later one; null if they cancel each other
   */
  public ConflatingListener(
      Executor executor, Consumer<? super E> listener, BiFunction<E, E, @Nullable E> merge) {
    this.executor = executor;
    this.listener = listener;
    this.merge = merge;
  }

  public void offer(E event) {
    synchronized (this) {
      E earlier = waiting;
      waiting = earlier == null ? event : merge.apply(earlier, event);
      if (earlier != null) {
        return;
      }
    }
    executor.execute(this::tell);
  }

  /** Completes when the listener has heard all events so far, and fails if the last call threw. */
  public CompletableFuture<Void> returned() {
    return CompletableFuture.runAsync(
        () -> {
          if (failure != null) {
            throw new CompletionException(failure);
          }
        },
        executor);
  }

  private void tell() {
    E event;
    synchronized (this) {
      event = waiting;
      waiting = null;
    }
    if (event != null) {
      try {
        failure = null;
        listener.accept(event);
      } catch (RuntimeException | Error e) {
        failure = e;
        throw e;
      }
    }
  }
}
