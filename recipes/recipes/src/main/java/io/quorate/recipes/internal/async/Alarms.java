package io.quorate.recipes.internal.async;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The named timers of a machine. Confined to its serial executor.
 *
 * @param <A> the names
 */
public final class Alarms<A extends Enum<A>> {
  private record Pending(Object identity, Subscription timer) {}

  private final QuorateClient client;
  private final Executor executor;
  private final Consumer<A> listener;
  private final Map<A, Pending> pending = new HashMap<>();

  public Alarms(QuorateClient client, Executor executor, Consumer<A> listener) {
    this.client = client;
    this.executor = executor;
    this.listener = listener;
  }

  /** Replaces the earlier time of an alarm, even if that has passed and waits for the executor. */
  public void set(A alarm, Duration delay) {
    clear(alarm);
    Object identity = new Object();
    Runnable ring =
        () -> {
          Pending now = pending.get(alarm);
          if (now != null && now.identity().equals(identity)) {
            pending.remove(alarm);
            listener.accept(alarm);
          }
        };
    pending.put(
        alarm, new Pending(identity, client.spi().schedule(delay, () -> executor.execute(ring))));
  }

  public void clear(A alarm) {
    Pending earlier = pending.remove(alarm);
    if (earlier != null) {
      earlier.timer().close();
    }
  }

  public void clearAll() {
    pending.values().forEach(each -> each.timer().close());
    pending.clear();
  }
}
