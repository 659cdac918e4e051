package io.quorate.recipes.config;

import io.quorate.client.QuorateException;

/** The history does not have a release, or lacks data that a request needs. Nothing was stored. */
public final class ReleaseNotFoundException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the cause, for a user
   */
  public ReleaseNotFoundException(String message) {
    super(message);
  }
}
