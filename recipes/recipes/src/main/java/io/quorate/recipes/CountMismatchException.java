package io.quorate.recipes;

import io.quorate.client.QuorateException;

/**
 * Thrown if the count of a latch or the size of a double barrier differs from the stored one, or if
 * a request asks for more permits than a semaphore has. Nothing was changed.
 */
public final class CountMismatchException extends QuorateException {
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
