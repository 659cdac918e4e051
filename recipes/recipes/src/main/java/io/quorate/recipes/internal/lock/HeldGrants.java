package io.quorate.recipes.internal.lock;

import io.quorate.client.ClientSpi;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.HeldGrant;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The grants that the application holds, whichever recipe they come from. Thread-safe. */
public final class HeldGrants {
  private final ClientSpi spi;

  /** The value is the time of the grant, in nanoseconds of the spi. */
  private final Map<Grant, Long> held = new ConcurrentHashMap<>();

  private final List<Consumer<GrantLoss>> listeners = new CopyOnWriteArrayList<>();

  private HeldGrants(ClientSpi spi) {
    this.spi = spi;
  }

  public static HeldGrants of(QuorateClient client) {
    return client.spi().shared(HeldGrants.class, () -> new HeldGrants(client.spi()));
  }

  /**
   * Adds a grant until the result is closed.
   *
   * @param lost completes if the grant is lost
   */
  public Subscription add(Grant grant, CompletableFuture<GrantLoss> lost) {
    held.put(grant, spi.nanoTime());
    var unused = lost.thenAccept(loss -> listeners.forEach(listener -> listener.accept(loss)));
    return () -> held.remove(grant);
  }

  /** Returns the grants, the oldest first. */
  public List<HeldGrant> list() {
    long now = spi.nanoTime();
    return held.entrySet().stream()
        .filter(each -> each.getKey().isHeld())
        .map(
            each ->
                new HeldGrant(
                    each.getKey().path(),
                    each.getKey().fencingToken(),
                    Duration.ofNanos(now - each.getValue())))
        .sorted(Comparator.comparing(HeldGrant::heldFor).reversed())
        .toList();
  }

  /** Calls {@code listener} after each loss, one call after the other. */
  public Subscription onLost(Consumer<GrantLoss> listener) {
    Executor executor = spi.newCallbackExecutor("onGrantLost");
    Consumer<GrantLoss> added = loss -> executor.execute(() -> listener.accept(loss));
    listeners.add(added);
    return () -> listeners.remove(added);
  }
}
