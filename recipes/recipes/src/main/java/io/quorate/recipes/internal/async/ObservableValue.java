package io.quorate.recipes.internal.async;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A value with listeners. Each one first gets the present value, and then every change, in order.
 * Thread-safe.
 */
public final class ObservableValue<E> {
  private final Executor callbacks;

  /**
   * Keeps changes and listeners in order. No monitor, because an executor has locks, too: before
   * JDK 24, virtual threads that wait for one inside {@code synchronized} could occupy all
   * carriers.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<Consumer<? super E>> listeners = new ArrayList<>();
  private volatile E value;

  /**
   * @param callbacks a serial executor
   */
  public ObservableValue(Executor callbacks, E value) {
    this.callbacks = callbacks;
    this.value = value;
  }

  public E get() {
    return value;
  }

  public void set(E next) {
    lock.lock();
    try {
      if (!next.equals(value)) {
        value = next;
        listeners.forEach(listener -> callbacks.execute(() -> listener.accept(next)));
      }
    } finally {
      lock.unlock();
    }
  }

  public void listen(Consumer<? super E> listener) {
    Objects.requireNonNull(listener, "listener");
    lock.lock();
    try {
      listeners.add(listener);
      E present = value;
      callbacks.execute(() -> listener.accept(present));
    } finally {
      lock.unlock();
    }
  }
}
