package io.quorate.client;

/**
 * The server or this client has reached a limit. The operation was not applied. Try again later.
 */
public final class OverloadedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public OverloadedException(String message) {
    super(message);
  }
}
