package io.quorate.server.console;

import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The time and the memory that one request may use. Clients decide the shape of the tree, so no
 * limit on the length of a list is enough. Used by one thread at a time.
 */
final class Budget {
  /** The admin port closes the connection a second later. */
  static final Duration TIME = Duration.ofSeconds(4);

  private static final long BYTES = 8 << 20;

  private final long endNanos = System.nanoTime() + TIME.toNanos();
  private long bytesLeft = BYTES;

  /**
   * Waits for the ensemble, or throws an {@link HttpProblem}.
   *
   * @param ifLate the message if no answer comes in time
   */
  static <T> T await(CompletableFuture<T> answer, String ifLate) {
    try {
      return answer.get(TIME.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw HttpProblem.of(Objects.requireNonNull(e.getCause()));
    } catch (TimeoutException e) {
      throw HttpProblem.Code.OUTCOME_UNKNOWN.because(ifLate);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw HttpProblem.Code.UNAVAILABLE.because("This server is shutting down.");
    }
  }

  /** Throws an {@link HttpProblem} if the time is over. */
  void checkTime() {
    if (System.nanoTime() - endNanos > 0) {
      throw HttpProblem.Code.LIMIT_REACHED.because(
          "This view takes too long. Use a filter or a smaller subtree.");
    }
  }

  /**
   * Counts names or data that the request keeps. Throws an {@link HttpProblem} if they are too
   * many.
   */
  void spend(long bytes) {
    bytesLeft -= bytes;
    if (bytesLeft < 0) {
      throw HttpProblem.Code.LIMIT_REACHED.because(
          "This view has too much data. Use a filter or a smaller subtree.");
    }
  }
}
