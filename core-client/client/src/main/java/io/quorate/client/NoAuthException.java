package io.quorate.client;

/** The client does not have the permission for this operation. */
public final class NoAuthException extends OperationException {
  private static final long serialVersionUID = 1L;

  public NoAuthException(String message, String path, int opIndex) {
    super(message, path, opIndex);
  }
}
