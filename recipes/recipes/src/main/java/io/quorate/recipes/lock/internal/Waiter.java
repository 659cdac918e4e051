package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call in a {@link LocalQueue}, which guards its fields.
 *
 * @param <R> what it asks for
 * @param <G> what it gets
 */
final class Waiter<R, G extends AbstractGrant> {
  /** A view on the I/O thread, with the request timeout of the caller. */
  final QuorateClient client;

  final R request;
  final RecipeMeters meters;
  final Duration timeout;
  final CompletableFuture<G> result = new CompletableFuture<>();

  /** Counts the calls of its queue in the order of their arrival. */
  long ticket;

  /** Whether the timeout has passed. */
  boolean isOverdue;

  /** Whether it has waited for another owner, and not just for the servers. */
  boolean wasBlocked;

  /** Whether the queue has decided its outcome. */
  volatile boolean hasLeft;

  Subscription timer = () -> {};
  Subscription counted = () -> {};

  private final String what;
  private final long begunNanos;

  Waiter(QuorateClient client, String what, R request, RecipeMeters meters, Duration timeout) {
    this.client = client.spi().onIoThread();
    this.what = what;
    this.request = request;
    this.meters = meters;
    this.timeout = Objects.requireNonNull(timeout, "timeout");
    this.isOverdue = !mayWait();
    this.begunNanos = client.spi().nanoTime();
  }

  private boolean mayWait() {
    return timeout.compareTo(Duration.ZERO) > 0;
  }

  private long elapsedNanos() {
    return client.spi().nanoTime() - begunNanos;
  }

  /**
   * Returns how much longer the servers may take to answer.
   *
   * @param progressNanos when they last granted an earlier call of its queue
   */
  Duration timeToAnswer(long progressNanos) {
    long silentNanos = Math.min(elapsedNanos(), client.spi().nanoTime() - progressNanos);
    return client.requestTimeout().minusNanos(silentNanos);
  }

  /** Gives the caller its grant. Releases it if the caller has just given up. */
  void succeed(G grant) {
    end(null);
    if (!result.complete(grant)) {
      var unused = grant.release();
    }
  }

  void fail(Throwable failure) {
    end(failure);
    result.completeExceptionally(failure);
  }

  private void end(@Nullable Throwable failure) {
    timer.close();
    counted.close();
    meters.attempted(failure, elapsedNanos());
  }

  WaitTimeoutException timedOut(String reason) {
    return new WaitTimeoutException(notGranted() + reason);
  }

  UnavailableException unanswered() {
    return client.spi().unavailable(notGranted() + "no server answered in time; ");
  }

  private String notGranted() {
    return "%s was not granted%s to client '%s': "
        .formatted(
            what, mayWait() ? " within " + timeout.toMillis() + " ms" : "", client.clientName());
  }
}
