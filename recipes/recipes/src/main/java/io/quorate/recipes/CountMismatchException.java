package io.quorate.recipes;

import io.quorate.client.QuorateException;

/**
 * Thrown if the caller uses a different limit, count or size than the one stored for a semaphore,
 * latch or barrier. Nothing was changed. All clients of a path must use the same number.
 */
public final class CountMismatchException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final int expected;
  private final int found;

  /**
   * Creates the exception.
   *
   * @param message the description of the failure
   * @param expected the number that the caller uses
   * @param found the stored number; 0 if there is none
   */
  public CountMismatchException(String message, int expected, int found) {
    super(message);
    this.expected = expected;
    this.found = found;
  }

  /** {@return the number that the caller uses} */
  public int expected() {
    return expected;
  }

  /** {@return the stored number; 0 if the znode stores none} */
  public int found() {
    return found;
  }
}
