package io.quorate.client;

/** The client was closed before it sent the operation. The operation was not applied. */
public final class ClientClosedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public ClientClosedException(String message) {
    super(message);
  }
}
