package io.quorate.recipes.lock;

import io.quorate.client.Children;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.CachedRequests;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RequestNames;
import io.quorate.recipes.internal.ZnodeGrant;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The znode of a cached lock, which backs one {@link CachedGrant} after the other.
 *
 * <p>It watches the children of the lock, because every kind of waiter creates one. After any
 * change, and whenever it could miss a change, it serves no further grant. Guarded by the monitor
 * of the {@link LockCache}.
 */
final class KeptZnode {

  /** How often the client checks whether the lock is idle. */
  static final Duration TICK = Duration.ofSeconds(1);

  /** The client releases a lock that it has not used for this time. */
  static final Duration IDLE_MAX = Duration.ofMinutes(1);

  private final QuorateClient client;
  private final ZnodeGrant znode;
  private final RecipeMeters meters;
  private final Object monitor;
  private final Runnable onChange;

  /** The newest grant. */
  private @Nullable CachedGrant grant;

  /** Whether the newest grant was released and has left the znode to the cache. */
  private boolean idle;

  private long idleSinceNanos;

  /** Whether the servers have set the watch and have reported no waiter. */
  private boolean watching;

  private boolean keeping = true;
  private boolean shownAsIdle;

  /** Whether the last tick found that the lock had been used since the tick before it. */
  private boolean wasUsed;

  private Subscription tick = () -> {};

  /**
   * @param client a view on the I/O thread
   * @param onChange called with the monitor when this may have become ready or spent
   */
  KeptZnode(
      QuorateClient client,
      ZnodeGrant znode,
      RecipeMeters meters,
      Object monitor,
      Runnable onChange) {
    this.client = client;
    this.znode = znode;
    this.meters = meters;
    this.monitor = monitor;
    this.onChange = onChange;
  }

  /** Starts to watch. Call {@link #newGrant} before you release the monitor. */
  void begin() {
    // The deletion of the own znode uses this watch up, so no watch is left behind.
    Futures.then(
        client.childrenAsync(znode.path(), event -> stopKeeping()),
        client.spi().executor(),
        this::onChildren,
        failure -> stopKeeping());
    znode.closeAtEnd(client.onStateChange(state -> stopKeeping()));
    znode.closeAtEnd(() -> client.spi().executor().execute(this::onEnd));
    // Not here, because a listener can be called at once, and the first grant does not exist yet.
    client.spi().executor().execute(this::forwardNotices);
    tick = client.spi().schedule(TICK, this::onTick);
  }

  private void forwardNotices() {
    znode.onLost(loss -> tellGrant(used -> used.lose(loss)));
    znode.onRecall(() -> tellGrant(CachedGrant::recall));
  }

  /** Calls the grant without the monitor, because it calls listeners of the application. */
  private void tellGrant(Consumer<CachedGrant> notice) {
    CachedGrant used;
    synchronized (monitor) {
      used = idle ? null : grant;
      stopKeeping();
    }
    if (used != null) {
      notice.accept(used);
    }
  }

  private void onChildren(Children children) {
    String own = ZnodePath.name(znode.node().path());
    boolean isAlone =
        children.names().contains(own)
            && children.names().stream()
                .allMatch(name -> name.equals(own) || RequestNames.labelOf(name) == null);
    synchronized (monitor) {
      watching = isAlone;
      keeping &= isAlone;
      onChange.run();
    }
  }

  private void onEnd() {
    synchronized (monitor) {
      tick.close();
      if (grant != null) {
        grant.end();
      }
      stopKeeping();
    }
  }

  /** Shows tools whether the lock is idle. A single short use causes no write. */
  private void onTick() {
    synchronized (monitor) {
      Duration unused = Duration.ofNanos(idle ? client.spi().nanoTime() - idleSinceNanos : 0);
      if (unused.compareTo(IDLE_MAX) >= 0 || !znode.isHeld()) {
        stopKeeping();
        return;
      }
      boolean isUsed = unused.compareTo(TICK) < 0;
      boolean isBusy = !idle || (isUsed && wasUsed);
      wasUsed = isUsed;
      if (shownAsIdle ? isBusy : !isUsed) {
        shownAsIdle = !shownAsIdle;
        Futures.then(
            znode.rewrite(CachedRequests.data(client.clientName(), shownAsIdle)),
            client.spi().executor(),
            written -> {},
            failure -> stopKeeping());
      }
      tick = client.spi().schedule(TICK, this::onTick);
    }
  }

  /** Lets the znode go as soon as no grant uses it. */
  void stopKeeping() {
    synchronized (monitor) {
      keeping = false;
      onChange.run();
    }
  }

  private boolean canKeep() {
    return keeping && client.state() == ConnectionState.CONNECTED && znode.isHeld();
  }

  boolean isInUse() {
    return grant != null && !grant.isOver();
  }

  /** Whether it can back a further grant now. */
  boolean isReady() {
    return idle && watching && canKeep();
  }

  /** Whether it is not in use and will never be ready. */
  boolean isSpent() {
    return !isInUse() && !canKeep();
  }

  Grant newGrant() {
    if (grant != null) {
      grant.supersede();
    }
    idle = false;
    grant = new CachedGrant(client, znode, meters, this::takeBack);
    grant.begin();
    return grant;
  }

  /** Ends a grant. Returns whether it has left the znode to the cache. */
  private boolean takeBack(CachedGrant released) {
    synchronized (monitor) {
      if (released.isOver()) {
        return idle || released.isSuperseded();
      }
      released.end();
      boolean kept = canKeep();
      idle = kept;
      keeping = kept;
      idleSinceNanos = client.spi().nanoTime();
      onChange.run();
      return kept;
    }
  }

  /** Sends the deletion of the znode, before any later request of this client. */
  void release() {
    var unused = znode.releaseAsync();
  }
}
