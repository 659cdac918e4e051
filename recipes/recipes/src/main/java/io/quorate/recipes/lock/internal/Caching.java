package io.quorate.recipes.lock.internal;

import io.quorate.client.Children;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a {@link Turn} continue while no other client asks for the lock. See
 * docs/adr/0032-cached-locks.md.
 *
 * <p>It watches the children of the lock, because every kind of waiter creates one. It stops after
 * any change, and whenever it could miss a change. Guarded by the monitor of the {@link
 * LocalQueues}.
 */
final class Caching {
  /** The client releases a lock that it has not used for this time. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  private final LocalQueue<?, ?> cohort;
  private final QuorateClient client;
  private final ZnodeGrant znode;
  private boolean on;

  /** Whether the servers have set the watch and have reported no waiter. */
  private boolean watching;

  private long releasedNanos;
  private boolean shownAsIdle;

  /** Whether the last tick found that the lock had been used since the tick before it. */
  private boolean wasUsed;

  Caching(LocalQueue<?, ?> cohort, ZnodeGrant znode) {
    this.cohort = cohort;
    this.client = cohort.client;
    this.znode = znode;
  }

  void begin() {
    on = true;
    onRelease();
    // The next change of the children uses this watch up, usually the deletion of the own znode.
    cohort.after(
        client
            .childrenAsync(cohort.path, event -> cohort.update(this::stop))
            .thenComposeAsync(this::hasNoWaiter, client.spi().executor()),
        isAlone -> {
          watching = isAlone;
          on &= isAlone;
        },
        this::stop);
    znode.closeAtEnd(client.onStateChange(state -> cohort.update(this::stop)));
  }

  private CompletableFuture<Boolean> hasNoWaiter(Children children) {
    LockQueue byNames = LockQueue.of(children.names());
    boolean mayHaveNestedLocks =
        byNames.requests().stream().anyMatch(each -> each.type() == RequestType.UNKNOWN);
    return (mayHaveNestedLocks
            ? LockQueue.read(client, cohort.path)
            : CompletableFuture.completedFuture(byNames))
        .thenApply(queue -> queue.requests().size() == 1 && queue.find(znode.node.name()) != null);
  }

  void stop() {
    on = false;
  }

  /** Returns whether the client keeps the lock after a release. */
  boolean isOn() {
    return on && client.state() == ConnectionState.CONNECTED;
  }

  /** Returns whether no other client waits, and this one will learn of the first. */
  boolean isAlone() {
    return watching && isOn();
  }

  void onRelease() {
    releasedNanos = client.spi().nanoTime();
  }

  /** Returns whether tools should show the lock as idle. A single short use does not change it. */
  boolean onTick(boolean isInUse) {
    Duration unused = Duration.ofNanos(isInUse ? 0 : client.spi().nanoTime() - releasedNanos);
    if (unused.compareTo(IDLE_MAX) >= 0) {
      stop();
    }
    boolean isUsed = unused.compareTo(LocalQueue.TICK) < 0;
    boolean isBusy = isInUse || (isUsed && wasUsed);
    wasUsed = isUsed;
    shownAsIdle = shownAsIdle ? !isBusy : !isUsed;
    return shownAsIdle;
  }
}
