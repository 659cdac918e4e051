package io.quorate.client;

/**
 * A majority of the servers has too little disk space left. The write was not applied.
 *
 * <p>Reads still work, and so do deletes while some space is left. An operator has to free disk
 * space.
 */
public final class InsufficientSpaceException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public InsufficientSpaceException(String message) {
    super(message);
  }
}
