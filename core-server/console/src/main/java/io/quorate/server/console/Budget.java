package io.quorate.server.console;

import io.quorate.server.web.HttpProblem;
import java.time.Duration;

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
