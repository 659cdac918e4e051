package io.quorate.recipes.lock.internal;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a grant that ends once, by a release or by a loss, and calls the listeners. */
public abstract class AbstractGrant implements Grant {
  final QuorateClient client;
  final Ephemeral node;
  final RecipeMeters meters;
  final CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
  final CompletableFuture<Void> recalled = new CompletableFuture<>();

  /** Set when the application gets this grant; null without an observation registry. */
  volatile @Nullable LockObservation observation;

  /** The end of the {@link MinimumHold}; null if there is none. */
  volatile @Nullable Deadline keptUntil;

  /**
   * The application's work under a grant.
   *
   * @param thread the thread that does the work, if there is one
   * @param stop asks work that can move between threads to stop; null without such work
   */
  public record Work(@Nullable Thread thread, @Nullable Runnable stop) {}

  /** Changed only under the monitor of the {@link GrantRegistry}. */
  private volatile Work work = new Work(null, null);

  private final String path;
  private final long token;
  private final AtomicBoolean over = new AtomicBoolean();
  private final Queue<Subscription> untilOver = new ConcurrentLinkedQueue<>();

  /** Whether the owner has called a method that releases this grant. */
  private volatile boolean givenBack;

  /** Whether the application has this grant, or is about to get it. */
  volatile boolean metered;

  /** Keeps the session from the loss until the release, because the work may still run. */
  private volatile @Nullable Subscription keptSession;

  /**
   * @param client a view on the I/O thread
   */
  AbstractGrant(
      QuorateClient client, String path, Ephemeral node, long token, RecipeMeters meters) {
    this.client = client;
    this.path = path;
    this.node = node;
    this.token = token;
    this.meters = meters;
  }

  /** Returns {@link #safeUntil} for a grant that is not over. */
  abstract Deadline deadline();

  /**
   * Gives back what this grant held, after it has ended. Idempotent. The future can complete on the
   * I/O thread.
   */
  abstract CompletableFuture<Void> giveBack();

  /** Counts this grant in the meters, and lists it in the {@link GrantRegistry}, until it ends. */
  final void track() {
    metered = true;
    closeAtEnd(meters.held());
    closeAtEnd(GrantRegistry.of(client).add(this));
  }

  /** Closes something when the grant ends, or now if it is over. */
  public final void closeAtEnd(Subscription subscription) {
    untilOver.add(subscription);
    if (over.get()) {
      closeAll();
    }
  }

  private void closeAll() {
    for (Subscription next = untilOver.poll(); next != null; next = untilOver.poll()) {
      next.close();
    }
  }

  /** Returns whether this call ended the grant. */
  final boolean end() {
    boolean first = over.compareAndSet(false, true);
    if (first) {
      closeAll();
    }
    return first;
  }

  /** Reports the loss of a grant that the caller has just ended. */
  final void reportLoss(GrantLoss.Cause cause, String reason) {
    if (metered) {
      meters.lost();
      keptSession = client.spi().keepSession(node.sessionId());
      if (givenBack) {
        endWork();
      }
    }
    lost.complete(new GrantLoss(path, cause, token, reason));
  }

  final boolean isOver() {
    return over.get();
  }

  /** Releases the grant. The future can complete on the I/O thread. */
  final CompletableFuture<Void> release() {
    givenBack = true;
    end();
    endWork();
    return giveBack();
  }

  /** Notes that no work runs under this grant any more. */
  final void endWork() {
    Subscription kept = keptSession;
    if (kept != null) {
      kept.close();
    }
  }

  @Override
  public final CompletableFuture<Void> releaseAsync() {
    endObservation();
    CompletableFuture<Void> released = release().copy();
    return released.isDone() ? released : Waits.forCaller(client, released, done -> {});
  }

  @Override
  public final void close() {
    endObservation();
    Waits.forEnsemble(client, release());
  }

  private void endObservation() {
    LockObservation observed = observation;
    if (observed != null) {
      observed.end();
    }
  }

  public final Work work() {
    return work;
  }

  public final void assign(@Nullable Thread thread, @Nullable Runnable stop) {
    work = new Work(thread, stop);
  }

  /** Returns a future of the loss that needs no callback thread. It can complete on any thread. */
  public final CompletableFuture<GrantLoss> whenLost() {
    return lost.copy();
  }

  /** Returns the znode whose end is the end of the grant. */
  public final Ephemeral node() {
    return node;
  }

  @Override
  public final String path() {
    return path;
  }

  @Override
  public final String namespace() {
    return client.namespace();
  }

  @Override
  public final long fencingToken() {
    return token;
  }

  @Override
  public final Deadline safeUntil() {
    // Read first, because the client could get a new session after the check.
    Deadline deadline = deadline();
    return isOver() || client.sessionId() != node.sessionId()
        ? Deadline.after(Duration.ZERO, client.spi()::nanoTime)
        : deadline;
  }

  @Override
  public final boolean isHeld() {
    return !safeUntil().hasPassed();
  }

  @Override
  public final boolean confirmHeld() {
    if (isOver()) {
      return false;
    }
    try {
      Waits.uninterrupted(client, toString(), () -> client.multiAsync(List.of(node.guard())));
    } catch (QuorateException e) {
      return false;
    }
    // The grants of one turn share their znode, and the next one begins when this one is over.
    return !isOver();
  }

  @Override
  public final Grant onLost(Consumer<GrantLoss> listener) {
    var unused = lost.thenAccept(loss -> tell("onLost", () -> listener.accept(loss)));
    return this;
  }

  @Override
  public final Grant onRecall(Runnable listener) {
    var unused = recalled.thenRun(() -> tell("onRecall", listener));
    return this;
  }

  /** Calls a listener on an executor of its own, so that it delays no other listener. */
  private void tell(String what, Runnable listener) {
    client.spi().newCallbackExecutor(what + " of " + node.path()).execute(listener);
  }

  @Override
  public Op guard() {
    // The znode can outlive its release, for example until a lost session has expired.
    return givenBack ? node.failingGuard() : node.guard();
  }

  @Override
  public final String toString() {
    return "Grant(%s, token %s, %s)".formatted(node.path(), token, isHeld() ? "held" : "over");
  }
}
