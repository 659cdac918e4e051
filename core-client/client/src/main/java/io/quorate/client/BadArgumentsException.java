package io.quorate.client;

/** The server refused an argument: the path or the mode is invalid, or the znode is protected. */
public final class BadArgumentsException extends OperationException {
  private static final long serialVersionUID = 1L;

  public BadArgumentsException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
