package io.quorate.recipes.queue.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lets a framework divert or refuse the puts that are made inside its transactions. */
@FunctionalInterface
public interface PutInterceptor {
  /**
   * Runs on the thread that calls the put, and may throw.
   *
   * @param guards the guard of the put, if it has one
   * @return the ids of the items; null if the queue shall put them itself
   */
  @Nullable CompletableFuture<List<String>> intercept(
      QueueCore queue, List<NewItem> items, List<Op> guards);

  /** Runs when the application creates a handle, which it may later use for puts. */
  default void onHandle() {}

  /** The interceptor of one client. */
  final class Holder {
    private volatile PutInterceptor interceptor = (queue, items, guards) -> null;

    public static Holder of(QuorateClient client) {
      return client.spi().shared(Holder.class, Holder::new);
    }

    public PutInterceptor get() {
      return interceptor;
    }

    public void set(PutInterceptor next) {
      interceptor = next;
    }
  }
}
