package io.quorate.client;

/** The result is too large for one response, and nothing was changed. Read it in pages. */
public final class ResultTooLargeException extends OperationException {
  private static final long serialVersionUID = 1L;

  public ResultTooLargeException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
