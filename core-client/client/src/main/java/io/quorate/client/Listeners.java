package io.quorate.client;

import io.quorate.client.dispatch.SerialExecutor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The listeners for one kind of event.
 *
 * @param <T> the event
 */
final class Listeners<T> {
  /** A registered listener. The same consumer can be registered several times. */
  private final class Registered {
    private final Consumer<T> consumer;
    private final SerialExecutor executor;
    private volatile boolean closed;

    Registered(Consumer<T> consumer, SerialExecutor executor) {
      this.consumer = consumer;
      this.executor = executor;
    }

    void tell(T what) {
      if (!closed) {
        consumer.accept(what);
      }
    }

    @Override
    public String toString() {
      return event + " listener " + consumer.getClass().getName();
    }
  }

  private final String event;
  final List<Registered> all = new CopyOnWriteArrayList<>();

  /**
   * @param event the name of the method that adds listeners, for the log
   */
  Listeners(String event) {
    this.event = event;
  }

  Subscription add(Consumer<T> consumer, SerialExecutor executor) {
    Registered registered = new Registered(consumer, executor);
    all.add(registered);
    return () -> {
      registered.closed = true;
      all.remove(registered);
    };
  }

  void tell(T what) {
    tell(what, () -> () -> {});
  }

  /**
   * @param calls is asked for a subscription for each listener, which is closed after its call
   */
  void tell(T what, Supplier<Subscription> calls) {
    for (Registered registered : all) {
      Subscription call = calls.get();
      registered.executor.execute(
          registered,
          () -> {
            try (call) {
              registered.tell(what);
            }
          });
    }
  }
}
