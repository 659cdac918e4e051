package io.quorate.client;

/** A policy covers the value, so only a rollout, a rollback or a forced release changes it. */
public final class RolloutRequiredException extends OperationException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public RolloutRequiredException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
