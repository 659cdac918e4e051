package io.quorate.recipes.internal.lock;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.Retries;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A grant that lasts as long as an ephemeral znode of this client.
 *
 * <p>It ends once, by a release or by a loss. Listeners run on the callback executor.
 */
public final class ZnodeGrant extends AbstractGrant {
  private static final Duration WAKE_RETRY = Duration.ofSeconds(1);

  private final List<Op> atRelease;
  private final OwnZnode presence;
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean removing = new AtomicBoolean();
  private final @Nullable Deadline holdUntil;

  /**
   * Creates a grant for an existing znode, whose czxid is the fencing token. Call {@link #begin()}
   * before you pass it on.
   *
   * @param path see {@link Grant#path}
   * @param holdUntil the end of the grant, see {@link #holdUntil}; null for no end
   * @param atRelease operations for the transaction that deletes the znode
   */
  public ZnodeGrant(
      QuorateClient client,
      String path,
      Ephemeral node,
      @Nullable Deadline holdUntil,
      List<Op> atRelease,
      RecipeMeters meters) {
    super(client.spi().onIoThread(), path, node, node.czxid(), meters);
    this.holdUntil = holdUntil;
    this.atRelease = List.copyOf(atRelease);
    this.presence = new OwnZnode(this.client, node, null, this::onGone);
    var unused = presence.recalled().thenAccept(recalled::complete);
  }

  /**
   * Returns when a grant has to end here that the ensemble takes back after {@code maxHold}. That
   * is a tenth earlier, like the end of a session, because the ensemble uses the leader's clock.
   */
  public static Deadline holdUntil(QuorateClient client, Duration maxHold) {
    return Deadline.after(maxHold.minus(maxHold.dividedBy(10)), client.spi()::nanoTime);
  }

  /** Starts to notice the end of the grant. */
  public void begin() {
    track();
    watch(presence::readSoon);
  }

  /**
   * Starts to notice the end of a {@link Claim}, which a {@link Break} may have taken away since
   * its creation. So the grant has no safe time until a read has found the znode and watches it.
   *
   * @return completes when the grant can be used, or is lost. It does not fail
   */
  public CompletableFuture<?> beginClaim() {
    CompletableFuture<Boolean> read = new CompletableFuture<>();
    presence.limitSafeTime(Deadline.after(Duration.ZERO, client.spi()::nanoTime), () -> {});
    Runnable confirm =
        () ->
            Futures.then(
                presence.confirm(),
                Runnable::run,
                found -> {
                  presence.whenPassed(this::onUnconfirmed);
                  read.complete(true);
                },
                failure -> read.complete(false));
    track();
    watch(() -> client.spi().executor().execute(confirm));
    return CompletableFuture.anyOf(read, lost);
  }

  /** Starts to notice the end of a request that was just granted. */
  void takeOver(OwnZnode waiting) {
    presence.takeOver(waiting);
    presence.limitSafeTime(waiting.safeUntil(), this::onUnconfirmed);
    watch(presence::readSoon);
  }

  private void watch(Runnable firstRead) {
    closeAtEnd(presence);
    closeAtEnd(client.onSessionLost(this::onSessionLost));
    if (holdUntil != null) {
      closeAtEnd(client.spi().schedule(holdUntil.remaining(), this::onHoldExpired));
    }
    if (client.sessionId() != node.sessionId()) {
      // The session ended before this listened.
      loseSession("it ended while this was granted");
    } else {
      firstRead.run();
    }
  }

  /** See {@link OwnZnode#show}. */
  void show(byte[] data) {
    presence.show(data);
  }

  /** Ends the grant by a transaction of its owner, which deletes the znode. */
  public void endBy(CompletableFuture<?> transaction) {
    removing.set(true);
    end();
    endWork();
    var unused = transaction.whenComplete((done, failure) -> released.complete(null));
  }

  /**
   * Writes to the znode in the background, which wakes the request that watches it. If the write is
   * not permitted, that request waits until the release.
   */
  void wakeNext(byte[] data) {
    if (isOver()) {
      return;
    }
    Retry retry =
        Retries.withBackoff(
            client.spi(),
            WAKE_RETRY,
            WAKE_RETRY,
            failure -> !(failure instanceof OperationException));
    var unused =
        Retries.run(
            retry,
            (pause, task) -> closeAtEnd(client.spi().schedule(pause, task)),
            () -> presence.rewrite(data));
  }

  private void onGone() {
    if (hasExpired()) {
      // The ensemble deletes the znode then. Its event can arrive before the local timer runs.
      onHoldExpired();
    } else {
      lose(GrantLoss.Cause.ZNODE_DELETED, "somebody deleted " + node.path());
      if (!removing.get()) {
        node.aliases().forEach(alias -> new Removal(client, alias, List.of(), () -> {}).begin());
      }
    }
  }

  /** Ends the grant like a lost session, whose znode also stays for a tenth of the timeout. */
  private void onUnconfirmed() {
    if (!isOver()) {
      loseSession("the servers have not confirmed in time that " + node.path() + " still exists");
      Removal removal = new Removal(client, node, List.of(), () -> {});
      client.spi().schedule(client.sessionTimeout().dividedBy(10), removal::begin);
    }
  }

  private void onHoldExpired() {
    lose(GrantLoss.Cause.HOLD_EXPIRED, node.path() + " was held for the longest time allowed");
  }

  private void onSessionLost(SessionLoss loss) {
    if (loss.sessionId() == node.sessionId()) {
      loseSession(loss.reason());
    }
  }

  private void loseSession(String reason) {
    lose(GrantLoss.Cause.SESSION_LOST, "session " + Zxid.format(node.sessionId()) + ": " + reason);
  }

  private void lose(GrantLoss.Cause cause, String reason) {
    if (end()) {
      if (cause != GrantLoss.Cause.HOLD_EXPIRED) {
        released.complete(null);
      }
      reportLoss(cause, reason);
    }
  }

  @Override
  CompletableFuture<Void> giveBack() {
    // After the longest time to hold it, the znode is still there for a moment.
    if (!released.isDone() && removing.compareAndSet(false, true)) {
      Runnable done = () -> released.complete(null);
      new Removal(client, node, atRelease, done).begin();
    }
    return released;
  }

  @Override
  Deadline deadline() {
    return OwnZnode.earlier(presence.safeUntil(), holdUntil);
  }

  /** Returns whether the longest time to hold it has passed. */
  private boolean hasExpired() {
    return holdUntil != null && holdUntil.hasPassed();
  }
}
