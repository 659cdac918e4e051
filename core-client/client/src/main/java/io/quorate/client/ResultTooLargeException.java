package io.quorate.client;

/** The result is too large for one response, and nothing was changed. Read it in pages. */
public final class ResultTooLargeException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public ResultTooLargeException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
