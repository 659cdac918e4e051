package io.quorate.recipes.config;

import io.quorate.client.QuorateException;

/** Another change contradicts a condition of a {@link Draft}. Nothing was stored. */
public final class ReleaseConflictException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the cause, for a user
   */
  public ReleaseConflictException(String message) {
    super(message);
  }
}
