package io.quorate.client;

/**
 * The server does not understand the request, for example because its version is older.
 *
 * <p>The request was not applied.
 */
public final class ServerRefusedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public ServerRefusedException(String message) {
    super(message);
  }
}
