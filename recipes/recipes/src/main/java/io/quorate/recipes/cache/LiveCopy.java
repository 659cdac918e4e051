package io.quorate.recipes.cache;

import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.WaitTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A recipe that keeps znodes in memory and follows their changes.
 *
 * <p>The copy never shows half of a transaction, and never goes back to an older state. While no
 * server answers, it stays unchanged, and {@link #age} grows.
 *
 * <p>Each listener gets its calls one after another. If changes come faster than it handles them,
 * it gets several of them as one.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public interface LiveCopy extends AutoCloseable {
  /** {@return the path of the copied znodes} */
  String path();

  /** {@return the time since this copy was last known to be current} It can be older, not newer. */
  Duration age();

  /**
   * {@return what is wrong now: a znode cannot be read, or has no valid value} Its last valid data
   * stays in use. A lost connection is not a problem, see {@link #age}.
   */
  Optional<QuorateException> problem();

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  LiveCopy onProblem(Consumer<? super QuorateException> listener);

  /**
   * Waits until the data is loaded for the first time.
   *
   * @param timeout the longest time to wait
   * @throws UnavailableException if no server answered in time
   * @throws WaitTimeoutException if a {@link #problem} prevented it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  void await(Duration timeout) throws InterruptedException;

  /** {@return a future that completes when {@link #await} would return} */
  CompletableFuture<Void> awaitAsync();

  /** Stops the updates and the calls of listeners. The last data stays readable. */
  @Override
  void close();
}
