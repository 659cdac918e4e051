package io.quorate.client;

/**
 * The session ended before the operation was sent, or before a read had its response.
 *
 * <p>The operation changed nothing.
 */
public final class SessionLostException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public SessionLostException(String message) {
    super(message);
  }
}
