package io.quorate.recipes.internal;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.ZnodeEvent;
import java.time.Duration;
import java.util.function.IntConsumer;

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
  private final IntConsumer whenSeen;
  private volatile Subscription timer = () -> {};
  private volatile boolean closed;

  /**
   * @param whenGone is called once or several times, also shortly after {@link #close}
   * @param whenSeen gets the version of the znode's data, which grows with each write
   */
  OwnZnode(QuorateClient client, Ephemeral znode, Runnable whenGone, IntConsumer whenSeen) {
    this.client = client;
    this.znode = znode;
    this.whenGone = whenGone;
    this.whenSeen = whenSeen;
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
          } else {
            whenSeen.accept(stat.get().version());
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
