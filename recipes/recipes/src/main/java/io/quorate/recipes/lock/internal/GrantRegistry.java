package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.GrantInfo;
import io.quorate.recipes.GrantLoss;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The grants that the application holds, whichever recipe they come from. Thread-safe. */
public final class GrantRegistry {
  private final ClientSpi spi;

  /** By path, each with its time in nanoseconds of the spi. Guarded by this. */
  private final Map<String, Map<AbstractGrant, Long>> held = new HashMap<>();

  private final List<Consumer<GrantLoss>> listeners = new CopyOnWriteArrayList<>();

  private GrantRegistry(ClientSpi spi) {
    this.spi = spi;
  }

  public static GrantRegistry of(QuorateClient client) {
    return client.spi().shared(GrantRegistry.class, () -> new GrantRegistry(client.spi()));
  }

  /** Adds a grant until the result is closed. */
  Subscription add(AbstractGrant grant) {
    synchronized (this) {
      held.computeIfAbsent(grant.path(), none -> new LinkedHashMap<>(2)).put(grant, spi.nanoTime());
    }
    var unused =
        grant.lost.thenAccept(loss -> listeners.forEach(listener -> listener.accept(loss)));
    return () -> remove(grant);
  }

  private synchronized void remove(AbstractGrant grant) {
    Map<AbstractGrant, Long> atPath = held.get(grant.path());
    if (atPath != null && atPath.remove(grant) != null && atPath.isEmpty()) {
      held.remove(grant.path());
    }
  }

  /** Records that the work under a grant goes on under its replacement. */
  synchronized void continueUnder(
      AbstractGrant next, AbstractGrant former, @Nullable Thread thread) {
    next.assign(thread == null ? former.work().thread() : thread, former.work().stop());
  }

  /** Returns the grants that have not ended. The safe time of some may have passed. */
  public synchronized List<AbstractGrant> all() {
    return held.values().stream().flatMap(atPath -> atPath.keySet().stream()).toList();
  }

  /**
   * Returns whether this thread holds a path through a request with this {@linkplain RequestNames
   * label}.
   */
  public synchronized boolean isHeldByThisThread(String path, String label) {
    return held.getOrDefault(path, Map.of()).keySet().stream()
        .anyMatch(
            it ->
                Thread.currentThread().equals(it.work().thread())
                    && it.node.name().startsWith(label)
                    && it.isHeld());
  }

  /** Returns the grants, the oldest first. */
  public synchronized List<GrantInfo> list() {
    long now = spi.nanoTime();
    return held.values().stream()
        .flatMap(atPath -> atPath.entrySet().stream())
        .filter(each -> each.getKey().isHeld())
        .map(
            each ->
                new GrantInfo(
                    each.getKey().path(),
                    each.getKey().fencingToken(),
                    Duration.ofNanos(now - each.getValue())))
        .sorted(Comparator.comparing(GrantInfo::heldFor).reversed())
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
