package io.quorate.client;

import io.quorate.client.dispatch.CallbackDispatcher;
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
public final class ClientFreeze {
  private ClientFreeze() {}

  /**
   * Freezes a client, and returns when its I/O thread and callbacks have stopped.
   *
   * @return close it to let the client continue
   */
  public static Subscription freeze(QuorateClient client) throws InterruptedException {
    return freeze(client, Duration.ofSeconds(10));
  }

  /**
   * Freezes a client.
   *
   * @param patience how long to wait for callbacks that are still running
   * @throws IllegalStateException if a callback takes longer
   */
  public static Subscription freeze(QuorateClient client, Duration patience)
      throws InterruptedException {
    if (!(client instanceof DefaultQuorateClient freezable)) {
      throw new IllegalArgumentException(
          "expected a client from QuorateClient.builder, found " + client);
    }
    CountDownLatch thaw = new CountDownLatch(1);
    ClientCore core = freezable.core;
    // The I/O thread is first, because it lets other callbacks overtake the one that blocks.
    if (!block(core.io::execute, thaw, patience)
        || !block(core.internal, thaw, patience)
        || (core.callbacks != core.internal && !block(core.callbacks, thaw, patience))) {
      thaw.countDown();
      throw new IllegalStateException(
          "a callback of client '%s' is still running after %s"
              .formatted(client.clientName(), patience));
    }
    return thaw::countDown;
  }

  private static boolean block(
      CallbackDispatcher dispatcher, CountDownLatch thaw, Duration patience)
      throws InterruptedException {
    return block(task -> dispatcher.execute("the freeze of a client", task), thaw, patience);
  }

  /** Blocks a thread until {@code thaw}. Returns whether it was blocked in time. */
  private static boolean block(Executor thread, CountDownLatch thaw, Duration patience)
      throws InterruptedException {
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
    return blocked.await(patience.toNanos(), TimeUnit.NANOSECONDS);
  }
}
