package io.quorate.recipes.internal.lock;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.ZnodeEvent;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Retries;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Notices when somebody deletes an ephemeral znode of this client or writes to it.
 *
 * <p>It reads the znode and leaves a one-shot watch, which the deletion of the znode uses up. It
 * does not report the end of the session. Thread-safe.
 */
final class OwnZnode implements Subscription {
  private static final Duration RETRY = Duration.ofMillis(200);

  /** Most znodes are gone before this time, and then cost no read and no watch. */
  private static final Duration SOON = Duration.ofMillis(100);

  private final QuorateClient client;
  private final Ephemeral znode;
  private final Runnable whenGone;
  private final CompletableFuture<Void> recalled = new CompletableFuture<>();

  /** How often this client has written to the znode. Any further write is a recall. */
  private volatile AtomicInteger ownWrites = new AtomicInteger();

  /** The data that this client has last written; null if it is unknown. */
  private final AtomicReference<byte @Nullable []> shown;

  private volatile Subscription timer = () -> {};
  private volatile boolean closed;

  /**
   * @param whenGone is called once or several times, also shortly after {@link #close}
   */
  OwnZnode(QuorateClient client, Ephemeral znode, byte @Nullable [] data, Runnable whenGone) {
    this.client = client;
    this.znode = znode;
    this.whenGone = whenGone;
    this.shown = new AtomicReference<>(data);
  }

  /** Continues the work of an earlier object for the same znode. */
  void takeOver(OwnZnode earlier) {
    ownWrites = earlier.ownWrites;
    shown.set(earlier.shown.get());
  }

  /** Completes when another client has written to the znode. */
  CompletableFuture<Void> recalled() {
    return recalled;
  }

  /** Writes data for tools in the background, if it has changed. A failure does no harm. */
  void show(byte[] data) {
    if (!Arrays.equals(shown.get(), data) && client.state() == ConnectionState.CONNECTED) {
      var unused = rewrite(data);
    }
  }

  /** Replaces the data of the znode, which does not count as a recall. */
  CompletableFuture<MultiResult> rewrite(byte[] data) {
    shown.set(data);
    ownWrites.incrementAndGet();
    return client
        .spi()
        .withoutRequestTimeout()
        .multiAsync(znode.guard(), Op.set(znode.path(), data))
        .whenComplete(
            (written, failure) -> {
              if (failure != null) {
                // A recall in the meantime was mistaken for this write.
                ownWrites.decrementAndGet();
                read();
              }
            });
  }

  /** Reads the znode in a moment. */
  void readSoon() {
    schedule(SOON, this::read);
  }

  /** Reads the znode now, and after each event. */
  void read() {
    if (closed) {
      return;
    }
    Retry retry = Retries.withBackoff(client.spi(), RETRY, RETRY, this::shouldRetry);
    Futures.then(
        Retries.run(retry, this::schedule, () -> client.existsAsync(znode.path(), this::onEvent)),
        client.spi().executor(),
        stat -> {
          if (stat.isEmpty() || stat.get().czxid() != znode.czxid()) {
            whenGone.run();
          } else if (stat.get().version() > ownWrites.get()) {
            recalled.complete(null);
          }
        },
        failure -> {});
  }

  private void onEvent(ZnodeEvent event) {
    if (event.type() == ZnodeEvent.Type.DELETED) {
      whenGone.run();
    } else {
      read();
    }
  }

  private boolean shouldRetry(Throwable failure) {
    return !closed && !Futures.isSessionEnd(failure) && !(failure instanceof ClientClosedException);
  }

  private void schedule(Duration delay, Runnable task) {
    timer = client.spi().schedule(delay, task);
  }

  @Override
  public void close() {
    closed = true;
    timer.close();
  }
}
