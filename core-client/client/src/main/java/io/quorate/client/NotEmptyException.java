package io.quorate.client;

/** The znode to delete has children. */
public final class NotEmptyException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public NotEmptyException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
