package io.quorate.client;

/**
 * No server answered in time. The operation was not applied.
 *
 * <p>The message names each server and the result of the last attempt to reach it.
 */
public sealed class UnavailableException extends QuorateException permits OtherEnsembleException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public UnavailableException(String message) {
    super(message);
  }
}
