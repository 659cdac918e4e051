package io.quorate.recipes.lock.internal;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.ClientClosedException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes an ephemeral znode of this client, and repeats that until the znode or its session is
 * gone. A later znode at the same path stays. The aliases of a request are deleted with it.
 */
public final class Removal {
  private static final Logger LOG = LoggerFactory.getLogger(Removal.class);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(200);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(10);

  private final QuorateClient client;
  private final Ephemeral znode;
  private final Runnable whenGone;
  private List<Op> also;

  /** The aliases that the transaction deletes. After a failure, each is deleted separately. */
  private List<Ephemeral> aliases;

  /**
   * @param also what to do in the same transaction, if that is possible
   * @param whenGone is called once
   */
  public Removal(QuorateClient client, Ephemeral znode, List<Op> also, Runnable whenGone) {
    this.client = client;
    this.znode = znode;
    this.also = List.copyOf(also);
    this.aliases = znode.aliases();
    this.whenGone = whenGone;
  }

  /** Sends the deletion before it returns. */
  public void begin() {
    // Nearly every release succeeds at once, and should not pay for building a retry.
    Futures.then(delete(), Runnable::run, this::removeSeparately, failure -> repeat());
  }

  private void repeat() {
    Retry retry = Retries.withBackoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST, failure -> true);
    Futures.then(
        Retries.run(retry, Retries.whileInSession(client), this::delete),
        Runnable::run,
        this::removeSeparately,
        failure -> {});
  }

  /** Returns the aliases that are left. Fails if the znode may still exist. */
  private CompletableFuture<List<Ephemeral>> delete() {
    if (client.sessionId() != znode.sessionId()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<Op> ops = znode.deletion(aliases);
    ops.addAll(also);
    return client
        .multiAsync(ops)
        .thenApplyAsync(
            deleted -> aliases.isEmpty() ? znode.aliases() : List.<Ephemeral>of(),
            client.spi().executor())
        .exceptionallyComposeAsync(
            failure -> onFailure(Futures.unwrap(failure)), client.spi().executor());
  }

  private void removeSeparately(List<Ephemeral> rest) {
    if (rest.isEmpty()) {
      whenGone.run();
    } else {
      Runnable next = () -> removeSeparately(rest.subList(1, rest.size()));
      new Removal(client, rest.get(0), List.of(), next).begin();
    }
  }

  private CompletableFuture<List<Ephemeral>> onFailure(Throwable failure) {
    if (failure instanceof OperationException refused && refused.opIndex() >= 2) {
      if (refused.opIndex() < 2 + aliases.size()) {
        aliases = List.of();
      } else {
        also = List.of();
      }
      return delete();
    } else if (Futures.isGone(failure)) {
      return CompletableFuture.completedFuture(znode.aliases());
    } else if (failure instanceof SessionLostException
        || failure instanceof ClientClosedException
        || (failure instanceof OutcomeUnknownException
            && client.sessionId() != znode.sessionId())) {
      return CompletableFuture.completedFuture(List.of());
    }
    LOG.debug("Deleting {} failed and will be retried: {}", znode.path(), failure.toString());
    return CompletableFuture.failedFuture(failure);
  }
}
