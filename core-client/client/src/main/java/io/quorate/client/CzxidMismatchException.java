package io.quorate.client;

/** The znode was deleted and created again since the expected czxid. */
public final class CzxidMismatchException extends OperationException {
  private final long expected;
  private final long found;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param expected the czxid that the operation expected
   * @param found the czxid of the current znode
   */
  public CzxidMismatchException(
      String message, String path, int opIndex, long expected, long found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** {@return the czxid that the operation expected} */
  public long expected() {
    return expected;
  }

  /** {@return the czxid of the current znode} */
  public long found() {
    return found;
  }
}
