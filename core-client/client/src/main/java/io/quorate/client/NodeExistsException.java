package io.quorate.client;

/** A znode with this path already exists. */
public final class NodeExistsException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public NodeExistsException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
