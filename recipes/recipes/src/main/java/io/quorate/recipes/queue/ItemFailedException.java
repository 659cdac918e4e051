package io.quorate.recipes.queue;

import io.quorate.client.QuorateException;

/**
 * The application failed with an item. The cause is the exception of the handler, the codec or the
 * executor.
 */
public final class ItemFailedException extends QuorateException {
  private static final long serialVersionUID = 1L;

  public ItemFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
