package io.quorate.recipes.queue;

import io.quorate.client.QuorateException;

/** Thrown if a put would exceed the capacity of a queue. Nothing was put. */
public final class QueueFullException extends QuorateException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the description of the failure
   * @param cause the underlying failure
   */
  public QueueFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
