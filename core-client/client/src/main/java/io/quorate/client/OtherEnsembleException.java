package io.quorate.client;

/**
 * The servers belong to another ensemble, which this client must not use. The operation was not
 * applied.
 *
 * <p>The client accepts another ensemble only if its zxids continue above all that the client has
 * seen. Otherwise fencing tokens would decrease. The client keeps trying all its servers. An
 * operator has to act: see "Tokens went back" in {@code docs/operations/runbook.md}.
 */
public final class OtherEnsembleException extends UnavailableException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  public OtherEnsembleException(String message) {
    super(message);
  }
}
