package io.quorate.client;

/**
 * A write was sent, but its response did not arrive. It may or may not have taken effect.
 *
 * <p>The session ended, or the request timeout passed. Read the znode to find out.
 */
public final class OutcomeUnknownException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public OutcomeUnknownException(String message) {
    super(message);
  }
}
