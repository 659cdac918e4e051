package io.quorate.client;

/** The request exceeds a size limit. It was not applied. */
public final class RequestTooLargeException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public RequestTooLargeException(String message) {
    super(message);
  }
}
