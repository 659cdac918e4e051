package io.quorate.recipes.internal.znodes;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.BadVersionException;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.Deadline;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Retries;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a conditional write until it succeeds, for at most the request timeout.
 *
 * <p>Each attempt reads first, and writes on condition that nothing has changed since. If another
 * client was faster, the next attempt starts after a random pause. If a parent is missing, the next
 * attempt creates it first.
 */
public final class Attempts {
  private static final Duration PAUSE_SHORTEST = Duration.ofMillis(2);
  private static final Duration PAUSE_LONGEST = Duration.ofMillis(200);

  private final QuorateClient client;
  private final String what;
  private final Deadline deadline;
  private String reason = "Earlier writes of this object took the whole time.";
  private String missingParent = ZnodePath.ROOT;
  private @Nullable Throwable unknown;
  private long attemptedNanos;

  /**
   * Starts the request timeout.
   *
   * @param what is written, for messages, such as "config /a"
   */
  public Attempts(QuorateClient client, String what) {
    this.client = client;
    this.what = what;
    this.deadline = Deadline.after(client.requestTimeout(), client.spi()::nanoTime);
  }

  public boolean isOver() {
    return deadline.hasPassed();
  }

  /** Returns a client whose request timeout is the remaining time. */
  public QuorateClient inTime() {
    return client.withRequestTimeout(deadline.remaining().plusMillis(1));
  }

  /**
   * Calls {@code attempt} until it succeeds, or fails for another reason than a faster client or a
   * lost session.
   *
   * @param attempt gets the client of {@link #inTime}
   */
  public <R> CompletableFuture<R> repeat(Function<QuorateClient, CompletableFuture<R>> attempt) {
    return run(attempt, false);
  }

  /**
   * As {@link #repeat}, for a write that has the same effect if it is applied twice. An attempt
   * with an unknown outcome is repeated, too.
   */
  public <R> CompletableFuture<R> repeatIdempotent(
      Function<QuorateClient, CompletableFuture<R>> attempt) {
    return run(attempt, true);
  }

  private <R> CompletableFuture<R> run(
      Function<QuorateClient, CompletableFuture<R>> attempt, boolean idempotent) {
    Retry retry =
        Retries.withBackoff(
            client.spi(),
            this::firstPause,
            PAUSE_LONGEST,
            failure -> onFailure(failure, idempotent));
    CompletableFuture<R> last =
        Retries.run(retry, Retries.whileInSession(client), () -> once(attempt));
    CompletableFuture<R> result = last.exceptionallyCompose(this::failed);
    var unused =
        result.whenComplete(
            (value, failure) -> {
              if (result.isCancelled()) {
                last.cancel(false);
              }
            });
    return result;
  }

  /** Pauses that are shorter than an attempt cannot keep two clients apart. */
  private Duration firstPause() {
    long nanos = 2 * (client.spi().nanoTime() - attemptedNanos);
    return Duration.ofNanos(
        Math.min(Math.max(nanos, PAUSE_SHORTEST.toNanos()), PAUSE_LONGEST.toNanos()));
  }

  private <R> CompletableFuture<R> once(Function<QuorateClient, CompletableFuture<R>> attempt) {
    if (isOver()) {
      throw new UnavailableException(
          "%s was not written within %d ms. %s"
              .formatted(what, client.requestTimeout().toMillis(), reason));
    }
    attemptedNanos = client.spi().nanoTime();
    QuorateClient inTime = inTime();
    return Parents.create(inTime, missingParent).thenCompose(ready -> attempt.apply(inTime));
  }

  /** Records the failure for the next attempt, and returns whether there should be one. */
  private boolean onFailure(Throwable failure, boolean idempotent) {
    if (idempotent && failure instanceof OutcomeUnknownException) {
      unknown = failure;
    } else if (!isTemporary(failure)) {
      return false;
    }
    reason = "The last attempt failed: " + failure.getMessage();
    missingParent =
        failure instanceof NoNodeException absent
            ? ZnodePath.parent(absent.path())
            : ZnodePath.ROOT;
    return true;
  }

  /** An earlier attempt with an unknown outcome may have been applied, so its failure counts. */
  private <R> CompletableFuture<R> failed(Throwable failure) {
    return CompletableFuture.failedFuture(unknown == null ? failure : unknown);
  }

  private static boolean isTemporary(Throwable failure) {
    return failure instanceof BadVersionException
        || failure instanceof CzxidMismatchException
        || failure instanceof NodeExistsException
        || failure instanceof NoNodeException
        || failure instanceof SessionLostException;
  }
}
