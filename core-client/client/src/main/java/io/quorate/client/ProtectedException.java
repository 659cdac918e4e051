package io.quorate.client;

/** A protection, such as a policy of the configuration, refuses this kind of transaction. */
public final class ProtectedException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public ProtectedException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
