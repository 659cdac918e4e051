package io.quorate.recipes;

import io.quorate.client.QuorateException;

/**
 * Thrown if a wait times out although the servers answer. The message says what it waited for, for
 * example who holds the lock. The request was withdrawn.
 *
 * <p>If no server answers, {@link io.quorate.client.UnavailableException} is thrown instead.
 */
public final class WaitTimeoutException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message says what the wait was for
   */
  public WaitTimeoutException(String message) {
    super(message);
  }
}
