package io.quorate.client;

/** The znode does not exist, or the parent of the znode to create. */
public final class NoNodeException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public NoNodeException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
