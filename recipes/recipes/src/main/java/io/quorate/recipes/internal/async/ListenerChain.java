package io.quorate.recipes.internal.async;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The listeners of an event that a recipe waits for. Thread-safe. */
public final class ListenerChain<E> {
  private final List<Consumer<? super E>> listeners = new CopyOnWriteArrayList<>();

  public void add(Consumer<? super E> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /**
   * Calls the listeners in the order in which they were added, even if one of them throws. The
   * result completes after the last one, and fails if one has failed.
   *
   * @param executor runs tasks one after another
   */
  public CompletableFuture<Void> tell(E event, Executor executor) {
    return CompletableFuture.allOf(
        listeners.stream()
            .map(listener -> CompletableFuture.runAsync(() -> listener.accept(event), executor))
            .toArray(CompletableFuture<?>[]::new));
  }
}
