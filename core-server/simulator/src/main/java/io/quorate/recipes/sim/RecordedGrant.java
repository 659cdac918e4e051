package io.quorate.recipes.sim;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.internal.Futures;
import java.util.concurrent.CompletableFuture;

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

  /** Whether this and a later grant of the same process may share a token. */
  boolean isReusedBy(RecordedGrant later) {
    return false;
  }

  /** Records that the holder has seen another request in the queue of the lock. */
  void sawWaiter() {
    sawWaiter = true;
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
    return grant.releaseAsync();
  }

  /** Records that other clients may get the grant from now on. */
  void releasing() {
    if (!releasing) {
      releasing = true;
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
