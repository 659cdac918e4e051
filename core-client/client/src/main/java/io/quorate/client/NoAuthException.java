package io.quorate.client;

/** The client does not have the permission for this operation. */
public final class NoAuthException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public NoAuthException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
