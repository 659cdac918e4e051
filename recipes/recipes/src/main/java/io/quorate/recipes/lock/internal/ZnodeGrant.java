package io.quorate.recipes.lock.internal;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import java.time.Duration;
import java.util.ArrayList;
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

  /** While this client replaces the znode, its deletion is no loss. */
  private volatile boolean isMoving;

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
    this(client, path, node, node.czxid(), holdUntil, atRelease, meters);
  }

  private ZnodeGrant(
      QuorateClient client,
      String path,
      Ephemeral node,
      long token,
      @Nullable Deadline holdUntil,
      List<Op> atRelease,
      RecipeMeters meters) {
    super(client.spi().onIoThread(), path, node, token, meters);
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
    if (isMoving) {
      return;
    }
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

  /**
   * Replaces the znode by another one, in one transaction. This grant is then over, and the result
   * takes its place, with the same token. If the transaction fails, this grant goes on unless it is
   * lost. The future completes on the I/O thread. Ending it early releases the result.
   *
   * @param thread works under the new grant; null for the owner of this one
   */
  public CompletableFuture<ZnodeGrant> moveTo(String name, byte[] data, @Nullable Thread thread) {
    CompletableFuture<ZnodeGrant> moved = new CompletableFuture<>();
    Ephemeral next = new Ephemeral(ZnodePath.child(path(), name), 0, 0);
    List<Op> ops = new ArrayList<>(List.of(guard(), Op.delete(node.path())));
    ops.add(Op.create(next.path(), data, CreateMode.EPHEMERAL));
    // Aliases have the czxid of their request, so even those that keep their names are replaced.
    node.aliases().forEach(alias -> ops.add(Op.delete(alias.path())));
    next.aliases().forEach(alias -> ops.add(Op.create(alias.path(), data, CreateMode.EPHEMERAL)));
    // From now on, a break of the new znode could go unnoticed.
    Deadline seenUntil = presence.safeUntil();
    isMoving = true;
    Futures.then(
        client.spi().withoutRequestTimeout().multiAsync(ops),
        client.spi().executor(),
        answer -> onMoved(Ephemeral.of(answer.created(2)), seenUntil, thread, moved),
        failure -> {
          isMoving = false;
          presence.read();
          moved.completeExceptionally(failure);
        });
    return moved;
  }

  private void onMoved(
      Ephemeral there,
      Deadline seenUntil,
      @Nullable Thread thread,
      CompletableFuture<ZnodeGrant> moved) {
    long token = fencingToken();
    ZnodeGrant grant = new ZnodeGrant(client, path(), there, token, holdUntil, atRelease, meters);
    grant.presence.limitSafeTime(seenUntil, grant::onUnconfirmed);
    grant.begin();
    GrantRegistry.of(client).continueUnder(grant, this, thread);
    if (!end()) {
      // It was released or lost in the meantime, which did not delete the new znode.
      var unused = grant.release();
      moved.completeExceptionally(
          new GrantLostException(
              node.path() + " was released or lost while it moved", node.path(), 0, token, 0));
      return;
    }
    released.complete(null);
    LockObservation observed = observation;
    if (observed != null) {
      observation = null;
      observed.follow(List.of(grant));
    }
    if (!moved.complete(grant)) {
      // The release can run observation handlers, which must stay off the I/O thread.
      client.spi().newSerialExecutor("the release of " + path()).execute(grant::close);
    }
  }
}
