package io.quorate.server.embedded;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Freezes a client in a test, like a long pause of its JVM.
 *
 * <p>The I/O thread and the callbacks of the client stop while clocks continue. Other threads are
 * not affected.
 */
final class ClientFreeze {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

  private ClientFreeze() {}

  /**
   * Freezes a client, and returns when its I/O thread and callbacks have stopped.
   *
   * @param client a client from {@link QuorateClient#builder}
   * @return a subscription; close it to let the client continue
   * @throws IllegalStateException if a callback is still running after 10 s
   * @throws IllegalArgumentException if the client has another origin
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  static Subscription freeze(QuorateClient client) throws InterruptedException {
    CountDownLatch thaw = new CountDownLatch(1);
    // The I/O thread is first, because it lets other callbacks overtake the one that blocks.
    for (Executor thread : client.spi().allExecutors("the freeze of a client")) {
      if (!block(thread, thaw)) {
        thaw.countDown();
        throw new IllegalStateException(
            "a callback of client '%s' is still running after %s"
                .formatted(client.clientName(), WAIT_TIMEOUT));
      }
    }
    return thaw::countDown;
  }

  /** Blocks a thread until {@code thaw}. Returns whether it was blocked in time. */
  private static boolean block(Executor thread, CountDownLatch thaw) throws InterruptedException {
    CountDownLatch blocked = new CountDownLatch(1);
    thread.execute(
        () -> {
          blocked.countDown();
          try {
            thaw.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    return blocked.await(WAIT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
  }
}
