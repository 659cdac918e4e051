package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.LockHolder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The time in which one client holds an exclusive lock or permits at the servers, and passes them
 * among its threads.
 *
 * <p>A turn serves the calls that were waiting when it began, and starts no grant after {@link
 * #LENGTH}. So no other client starves. The turn of a cached lock also continues while no other
 * client asks for the lock.
 *
 * <p>Guarded by the monitor of the {@link LocalQueues}.
 */
final class Turn {
  static final Duration LENGTH = Duration.ofMillis(20);

  /** The grants of a turn share its {@code maxHold}, so a turn takes at most this part of it. */
  private static final int PART_OF_MAX_HOLD = 100;

  private final LocalQueue<?, ?> queue;
  private final ZnodeGrant znode;
  private final Tokens tokens;
  private final Caching caching;
  private final long begunNanos;
  private final long lengthNanos;

  /** The last waiter that the turn serves, unless it is cached. */
  private final long lastTicket;

  private long grants;

  /** Whether the owner of the newest grant has not released it yet. */
  private boolean isTaken;

  /** Whether a grant has given out a guard, which passes as long as the znode exists. */
  private boolean isGuarded;

  private volatile @Nullable TurnGrant newest;
  private volatile boolean over;

  Turn(LocalQueue<?, ?> queue, ZnodeGrant znode, Tokens tokens, Duration maxHold, long lastTicket) {
    this.queue = queue;
    this.znode = znode;
    this.tokens = tokens;
    this.caching = new Caching(queue, znode);
    this.begunNanos = queue.client.spi().nanoTime();
    this.lastTicket = lastTicket;
    long partNanos = maxHold.toNanos() / PART_OF_MAX_HOLD;
    this.lengthNanos = partNanos == 0 ? LENGTH.toNanos() : Math.min(LENGTH.toNanos(), partNanos);
  }

  void begin(boolean isCached) {
    if (isCached) {
      caching.begin();
    }
    queue.queues.defer(
        () -> {
          var unusedLoss = znode.lost.thenRun(this::onNotice);
          var unusedRecall = znode.recalled.thenRun(this::onNotice);
        });
  }

  /** Returns whether a grant holds the lock now. */
  boolean isInUse() {
    return isTaken && !znode.isOver();
  }

  /** Returns whether this waiter can have the next grant now. */
  boolean canServe(Waiter<?, TurnGrant> waiter) {
    if (grants == 0) {
      return znode.isHeld();
    }
    boolean isItsTurn = waiter.ticket <= lastTicket && elapsedNanos() < lengthNanos;
    return mayContinue() && tokens.available() > 0 && (isItsTurn || caching.isAlone());
  }

  /** Returns how many more grants the tokens allow. */
  int remaining() {
    return grants == 0 || mayContinue()
        ? (int) Math.min(tokens.available(), Tokens.RESERVE_MAX)
        : 0;
  }

  /** Returns whether the turn continues although it cannot serve a waiter now. */
  boolean staysCached() {
    return caching.isOn() && mayContinue() && (tokens.available() > 0 || tokens.expectsMore());
  }

  private boolean mayContinue() {
    return !isGuarded && !znode.recalled.isDone() && znode.isHeld();
  }

  TurnGrant nextGrant(QuorateClient owner) {
    TurnGrant grant = new TurnGrant(owner, this, znode, tokens.take());
    newest = grant;
    isTaken = true;
    grants++;
    if (caching.isOn()) {
      tokens.keepAhead(grants());
    }
    queue.queues.defer(this::forwardNotices);
    return grant;
  }

  /** Makes a grant the last one, unless it is released already. Call it without the monitor. */
  void endWith(TurnGrant grant) {
    queue.queues.update(() -> isGuarded |= grant == newest && isTaken);
  }

  /** Passes the lock on, in this process or at the servers. Call it without the monitor. */
  CompletableFuture<Void> takeBack(TurnGrant grant) {
    queue.update(
        () -> {
          if (grant == newest && isTaken) {
            isTaken = false;
            caching.onRelease();
          }
        });
    return over && grant == newest ? znode.release() : CompletableFuture.completedFuture(null);
  }

  /** Sends the release, before any later request of this client. */
  void end() {
    over = true;
    tokens.stop();
    // The owner of an expired grant may still work, so the servers or its release end the znode.
    if (!isTaken) {
      var unused = znode.release();
    }
  }

  private void onNotice() {
    forwardNotices();
    queue.update(() -> {});
  }

  /** Tells the newest grant of a loss or a recall. It can call listeners of the application. */
  private void forwardNotices() {
    TurnGrant grant = newest;
    GrantLoss loss = znode.lost.getNow(null);
    if (grant != null && loss != null && grant.end()) {
      grant.reportLoss(loss.cause(), loss.reason());
    } else if (grant != null && znode.recalled.isDone() && !grant.isOver()) {
      grant.recalled.complete(null);
    }
  }

  /** Returns the number of grants so far, up to the largest reserve of tokens. */
  int grants() {
    return (int) Math.min(grants, Tokens.RESERVE_MAX);
  }

  /** Estimates how many grants fit into a turn, generously, because the speed varies. */
  int capacity() {
    long fitting = isGuarded ? grants() : 2 * grants() * lengthNanos / Math.max(1, elapsedNanos());
    return (int) Math.min(fitting, Tokens.RESERVE_MAX);
  }

  private long elapsedNanos() {
    return queue.client.spi().nanoTime() - begunNanos;
  }

  boolean isCached() {
    return caching.isOn();
  }

  void stopCaching() {
    caching.stop();
  }

  /** Shows tools whether the lock is crowded or idle. */
  void onTick(int waiting) {
    boolean isIdle = caching.onTick(isTaken);
    znode.show(LockHolder.data(queue.client.clientName(), waiting, isIdle));
  }
}
