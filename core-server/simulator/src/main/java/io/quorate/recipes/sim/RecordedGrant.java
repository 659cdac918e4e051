package io.quorate.recipes.sim;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.AbstractGrant;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.LockQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A grant whose events are recorded in the history. The holder writes with its token even after
 * losing it.
 */
final class RecordedGrant {
  /** The znode for guarded writes. */
  static final String GUARDED = "/guarded";

  private final ClientContext context;
  private final String subject;
  private final GrantWeight share;
  private final Grant grant;
  private final @Nullable Ephemeral znode;
  private final long wishedNanos;

  // These two are on the clock of the process.
  private final long grantedNanos;
  private long releasedNanos;

  private boolean releasing;
  private boolean lost;
  private boolean sawWaiter;

  /**
   * @param wishedNanos the true time of the request, or earlier
   */
  RecordedGrant(
      ClientContext context, String subject, GrantWeight share, Grant grant, long wishedNanos) {
    this.context = context;
    this.subject = subject;
    this.share = share;
    this.grant = grant;
    this.znode = grant instanceof AbstractGrant known ? known.node() : null;
    this.wishedNanos = wishedNanos;
    this.grantedNanos = context.process().nanos();
    if (isPromised()) {
      context.monitor().granted(this);
      note(Kind.GRANTED, wishedNanos);
    }
    grant.onLost(
        loss -> {
          lost = true;
          note(Kind.LOST, 0);
          if (loss.cause() == GrantLoss.Cause.SESSION_LOST) {
            context.monitor().lostWithItsSession();
            context.monitor().markIf(isPassedOn(), Mark.SESSION_LOST_IN_TURN);
          }
          store();
          // By then other clients have held the grant.
          context.after(context.client().sessionTimeout().toNanos(), this::writeLate);
        });
  }

  private void writeLate() {
    store();
    if (isExclusive()) {
      var unused = guard(); // it records its own result
    }
  }

  String subject() {
    return subject;
  }

  long token() {
    return grant.fencingToken();
  }

  long wishedNanos() {
    return wishedNanos;
  }

  /** Whether this is not the first grant of its turn. */
  boolean isPassedOn() {
    return isExclusive() && followsInItsTurn();
  }

  boolean followsInItsTurn() {
    return znode != null && token() > znode.czxid();
  }

  boolean sharesZnodeWith(RecordedGrant other) {
    return znode != null && znode.equals(other.znode);
  }

  boolean hasZnodeNamed(String prefix) {
    return znode != null && znode.name().startsWith(prefix);
  }

  /** Whether this was released at least so long after a grant of the same process had begun. */
  boolean wasReleasedAfter(RecordedGrant earlier, long nanos) {
    return releasing && releasedNanos - earlier.grantedNanos >= nanos;
  }

  /** Events arrive before the answer to a later read, so a cache must know each waiter found. */
  CompletableFuture<Void> lookForWaiter() {
    return context
        .client()
        .childrenAsync(subject)
        .thenAccept(children -> sawWaiter = LockQueue.of(children.names()).requests().size() > 1);
  }

  /** Pauses the holder. If that ends the grant, it continues only when it learns of the loss. */
  CompletableFuture<Void> stall() {
    CompletableFuture<Void> told = new CompletableFuture<>();
    grant.onLost(loss -> told.complete(null));
    return context
        .stall()
        .thenCompose(awake -> isPromised() ? CompletableFuture.completedFuture(null) : told);
  }

  boolean hasSeenWaiter() {
    return sawWaiter;
  }

  int program() {
    return context.program();
  }

  boolean isExclusive() {
    return share.weight() == share.capacity();
  }

  /** Whether the holder may assume that its grant is safe at this instant. */
  boolean isPromised() {
    return !releasing && !grant.safeUntil().hasPassed();
  }

  /** Whether the grant was released or its holder was told of the loss. */
  boolean isOver() {
    return releasing || lost;
  }

  /** Like {@link #isOver}, but also true if the process is paused or dead and so cannot be told. */
  boolean knowsItsEnd() {
    return isOver() || !context.process().isAwake() || context.process().isOver();
  }

  void note(Kind kind, long value) {
    context.note(kind, subject, token(), value, share.toString());
  }

  /** Releases the grant. The future never fails. */
  CompletableFuture<Void> release() {
    releasing();
    CompletableFuture<Void> released = grant.releaseAsync();
    if (znode != null && grant.isHeld()) {
      reportAfterRelease("is still held");
    }
    return released;
  }

  /** Like {@link #release}, but takes a guard first and sends it after the release. */
  CompletableFuture<Void> releaseAndKeepGuard() {
    Op guard = grant.guard();
    CompletableFuture<Void> released = release();
    context.afterwards(
        released,
        () -> {
          // The znode of a lost session stays until that expires, but nobody else holds the lock.
          if ((znode != null && context.reliesOn(znode.sessionId()))
              || context.monitor().hasSuccessor(this)) {
            requireRefusal(guard, true);
          }
        });
    return released;
  }

  /** Checks that a new guard of this released grant is refused. */
  void requireEnded() {
    requireRefusal(grant.guard(), false);
  }

  private void requireRefusal(Op guard, boolean wasKept) {
    context.then(
        context.client().multiAsync(guard),
        passed -> reportAfterRelease("has a guard that passes"),
        failure ->
            context
                .monitor()
                .markIf(wasKept && failure instanceof GrantLostException, Mark.KEPT_GUARD_REFUSED));
  }

  private void reportAfterRelease(String what) {
    context
        .monitor()
        .report(
            "R31 ReleaseEndsTheGrant",
            program(),
            "%s, token %d, %s after its release".formatted(subject, token(), what));
  }

  /** Records that other clients may get the grant from now on. */
  void releasing() {
    if (!releasing) {
      releasing = true;
      releasedNanos = context.process().nanos();
      note(Kind.RELEASING, 0);
    }
  }

  private String late() {
    return lost ? Entry.LATE : "";
  }

  /** Sends a write to the external store. It arrives after a short or a long delay. */
  void store() {
    String late = late();
    long sentNanos = context.monitor().nowNanos();
    context.network(
        () -> {
          boolean taken = context.monitor().store(this);
          Kind kind = taken ? (isExclusive() ? Kind.STORED : Kind.COMPARED) : Kind.STORE_REFUSED;
          context.note(kind, subject, token(), sentNanos, late);
        });
  }

  /** Sends a guarded write to the ensemble. The future completes when the outcome is known. */
  CompletableFuture<Void> guard() {
    String late = late();
    return context
        .client()
        .multiAsync(grant.guard(), Op.set(GUARDED, new byte[0]))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                context.note(Kind.GUARDED, subject, token(), done.zxid(), late);
              } else if (Futures.unwrap(failure) instanceof GrantLostException) {
                context.note(Kind.GUARD_REFUSED, subject, token(), 0, late);
              } else {
                context.failed("guarded write", failure);
              }
              return null;
            });
  }
}
