package io.quorate.recipes.torture;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Grant;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A grant whose events are recorded in the history. The holder writes with its token even after
 * losing it, to test fencing. Thread-safe.
 */
final class Held {
  /** The parent of the znodes for guarded writes, one for each subject. */
  static final String GUARDED = "/guarded";

  private final ClientContext context;
  private final String subject;
  private final GrantWeight share;
  private final Grant grant;
  private volatile boolean lost;

  /**
   * @param wishedNanos the time of the request or earlier; 0 if unknown
   */
  Held(ClientContext context, String subject, GrantWeight share, Grant grant, long wishedNanos) {
    this.context = context;
    this.subject = subject;
    this.share = share;
    this.grant = grant;
    long nowNanos = System.nanoTime();
    // A thread that was paused after the grant must not claim the time of the next holder.
    if (!grant.safeUntil().hasPassed()) {
      long token = grant.fencingToken();
      String text = share.toString();
      context
          .history()
          .write(
              new Entry(nowNanos, context.name(), Kind.GRANTED, subject, token, wishedNanos, text));
    }
    promised();
    grant.onLost(
        loss -> {
          lost = true;
          note(Kind.LOST, 0);
          writeLate();
          // By then the ensemble has expired the session too, and other clients have held the
          // grant.
          context.client().spi().schedule(context.client().sessionTimeout(), this::writeLate);
        });
  }

  private void writeLate() {
    store();
    if (share.equals(GrantWeight.ALL)) {
      var unused = guard(); // it records its own result
    }
  }

  private void note(Kind kind, long value) {
    context.note(kind, subject, grant.fencingToken(), value, share.toString());
  }

  /** Records the time until which the grant is guaranteed to be exclusive. */
  void promised() {
    // In this order, a pause between the two readings cannot extend the promise.
    long nowNanos = System.nanoTime();
    Duration left = grant.safeUntil().remaining();
    if (!left.isZero()) {
      note(Kind.SAFE_UNTIL, nowNanos + left.toNanos());
    }
  }

  /** Call this before releasing the grant. */
  void releasing() {
    note(Kind.RELEASING, 0);
  }

  private String late() {
    return lost ? Entry.LATE : "";
  }

  /** Writes to the external store and returns whether it accepted the write. */
  boolean store() {
    boolean records = share.weight() == share.capacity();
    String late = late();
    long sentNanos = System.nanoTime();
    boolean taken;
    try {
      taken = context.store().write(subject, grant.fencingToken(), records);
    } catch (IOException e) {
      throw new UncheckedIOException("the store is gone: the run is over", e);
    }
    Kind kind = taken ? (records ? Kind.STORED : Kind.COMPARED) : Kind.STORE_REFUSED;
    context.note(kind, subject, grant.fencingToken(), sentNanos, late);
    return taken;
  }

  /** Writes to a znode with a guard; the future never fails. */
  CompletableFuture<Boolean> guard() {
    String late = late();
    byte[] data = context.name().getBytes(StandardCharsets.UTF_8);
    return context
        .client()
        .multiAsync(grant.guard(), Op.set(guarded(subject), data))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                context.note(Kind.GUARDED, subject, grant.fencingToken(), done.zxid(), late);
                return true;
              }
              if (failure instanceof GrantLostException
                  || (failure instanceof CompletionException
                      && failure.getCause() instanceof GrantLostException)) {
                context.note(Kind.GUARD_REFUSED, subject, grant.fencingToken(), 0, late);
              } else {
                context.failed("guarded write", failure);
              }
              return false;
            });
  }

  static String guarded(String subject) {
    if (subject.startsWith(PartitionJob.PATH + "/")) {
      return GUARDED + PartitionJob.PATH;
    }
    return ZnodePath.child(GUARDED, subject.substring(1).replace('/', '-'));
  }
}
