package io.quorate.recipes.queue;

import io.quorate.client.QuorateException;

/**
 * The application failed with an item. The cause is the exception of the handler, the codec or the
 * executor.
 */
public final class ItemFailedException extends QuorateException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the description of the failure
   * @param cause the underlying failure
   */
  public ItemFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
