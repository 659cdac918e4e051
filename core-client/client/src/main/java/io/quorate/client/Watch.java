package io.quorate.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A persistent watch, which reports changes until it is closed.
 *
 * <p>It survives reconnects and lost sessions. If events may have been missed, the listener
 * receives {@link ZnodeEvent.Type#RESYNC} and should read the znode again.
 *
 * <p>A server that is overloaded can refuse the watch. The client then tries other servers until
 * one accepts it. The watch ends by itself only if no server will ever accept it, see {@link
 * #onEnd}. Thread-safe.
 */
public interface Watch extends AutoCloseable {
  /**
   * Waits until a server has registered the watch for the first time. If you read the znode after
   * that, you miss no change.
   *
   * @throws UnavailableException after the request timeout. The client still registers the watch as
   *     soon as it can
   * @throws QuorateException of any other kind, if the watch has ended
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  default void await() throws InterruptedException {
    QuorateClient.result(awaitAsync());
  }

  /**
   * As {@link #await}, with a future.
   *
   * @return a future that completes on success
   */
  CompletableFuture<Void> awaitAsync();

  /**
   * Calls {@code action} if the watch ends without being closed, because no server accepts it. If
   * it has already ended, the call happens now.
   *
   * <p>The exception contains the reason, which the client also logs as a warning. Several actions
   * run in the order in which they were added.
   *
   * @param action runs on the same executor as the listener
   * @return this watch
   */
  Watch onEnd(Consumer<QuorateException> action);

  /** Ends the watch. A call of the listener that has already started may still be running. */
  @Override
  void close();
}
