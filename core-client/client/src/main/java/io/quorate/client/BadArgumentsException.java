package io.quorate.client;

/** The server refused an argument: the path or the mode is invalid, or the znode is protected. */
public final class BadArgumentsException extends OperationException {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   */
  public BadArgumentsException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
