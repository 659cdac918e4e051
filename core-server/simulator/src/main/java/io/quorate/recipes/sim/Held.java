package io.quorate.recipes.sim;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.history.Share;
import io.quorate.recipes.internal.Settled;
import java.util.concurrent.CompletableFuture;

/** A grant whose holder notes what happens to it, and writes with it, also when it is late. */
final class Held {
  /** Written with guards. */
  static final String GUARDED = "/guarded";

  private final ClientContext context;
  private final String subject;
  private final Share share;
  private final Grant grant;
  private boolean releasing;
  private boolean lost;

  /**
   * @param wishedNanos true time at which it was asked for, or before
   */
  Held(ClientContext context, String subject, Share share, Grant grant, long wishedNanos) {
    this.context = context;
    this.subject = subject;
    this.share = share;
    this.grant = grant;
    if (isPromised()) {
      context.judge().granted(this);
      note(Kind.GRANTED, wishedNanos);
    }
    grant.onLost(
        loss -> {
          lost = true;
          note(Kind.LOST, 0);
          if (loss.cause() == GrantLoss.Cause.SESSION_LOST) {
            context.judge().lostWithItsSession();
          }
          store();
          // By then others had their turn.
          context.after(context.client().sessionTimeout().toNanos(), this::writeLate);
        });
  }

  private void writeLate() {
    store();
    if (isExclusive()) {
      var unused = guard(); // notes what comes of it
    }
  }

  String subject() {
    return subject;
  }

  long token() {
    return grant.fencingToken();
  }

  int program() {
    return context.program();
  }

  boolean isExclusive() {
    return share.weight() == share.capacity();
  }

  /** Whether nobody else can have it at this instant, by what its holder could know. */
  boolean isPromised() {
    return !releasing && !grant.safeUntil().hasPassed();
  }

  /** Whether it was given back, or its holder was told of its end. */
  boolean isOver() {
    return releasing || lost;
  }

  /** As above; who stands still or is dead hears nothing. */
  boolean knowsItsEnd() {
    return isOver() || !context.process().isAwake() || context.process().isOver();
  }

  void note(Kind kind, long value) {
    context.note(kind, subject, token(), value, share.toString());
  }

  /** Gives it back; the future never fails. */
  CompletableFuture<Void> release() {
    releasing();
    return grant.releaseAsync();
  }

  /** From now on others may have it. */
  void releasing() {
    if (!releasing) {
      releasing = true;
      note(Kind.RELEASING, 0);
    }
  }

  private String late() {
    return lost ? Entry.LATE : "";
  }

  /** Writes to the store outside, where it arrives a little later, or much. */
  void store() {
    String late = late();
    long sentNanos = context.judge().nowNanos();
    context.network(
        () -> {
          boolean taken = context.judge().store(this);
          Kind kind = taken ? (isExclusive() ? Kind.STORED : Kind.COMPARED) : Kind.STORE_REFUSED;
          context.note(kind, subject, token(), sentNanos, late);
        });
  }

  /** Writes to the ensemble; completes when it is known what came of it. */
  CompletableFuture<Void> guard() {
    String late = late();
    return context
        .client()
        .multiAsync(grant.guard(), Op.set(GUARDED, new byte[0]))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                context.note(Kind.GUARDED, subject, token(), done.zxid(), late);
              } else if (Settled.unwrap(failure) instanceof GrantLostException) {
                context.note(Kind.GUARD_REFUSED, subject, token(), 0, late);
              } else {
                context.failed("guarded write", failure);
              }
              return null;
            });
  }
}
