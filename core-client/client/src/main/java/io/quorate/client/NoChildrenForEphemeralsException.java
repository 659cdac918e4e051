package io.quorate.client;

/** The parent is an ephemeral znode, which cannot have children. */
public final class NoChildrenForEphemeralsException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public NoChildrenForEphemeralsException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
