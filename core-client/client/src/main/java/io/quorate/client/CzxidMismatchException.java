package io.quorate.client;

/** The znode was deleted and created again since the expected czxid. */
public final class CzxidMismatchException extends OperationException {
  private static final long serialVersionUID = 1L;

  private final long expected;
  private final long found;

  public CzxidMismatchException(
      String message, String path, int opIndex, long expected, long found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** Returns the czxid that the operation expected. */
  public long expected() {
    return expected;
  }

  /** Returns the czxid of the current znode. */
  public long found() {
    return found;
  }
}
