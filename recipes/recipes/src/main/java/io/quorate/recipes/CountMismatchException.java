package io.quorate.recipes;

import io.quorate.client.QuorateException;

/**
 * A semaphore, a latch or a barrier has another number than the caller uses. Nothing was done. All
 * clients of a path must use the same number.
 */
public final class CountMismatchException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final int expected;
  private final int found;

  public CountMismatchException(String message, int expected, int found) {
    super(message);
    this.expected = expected;
    this.found = found;
  }

  /** Returns the number that the caller uses. */
  public int expected() {
    return expected;
  }

  /** Returns the stored number; 0 if the znode stores none. */
  public int found() {
    return found;
  }
}
