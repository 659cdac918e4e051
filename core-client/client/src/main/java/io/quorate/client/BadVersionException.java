package io.quorate.client;

/** The znode has a different version than the operation expected. */
public final class BadVersionException extends OperationException {
  private final int expected;
  private final int found;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param expected the version that the operation expected
   * @param found the version of the znode
   */
  public BadVersionException(String message, String path, int opIndex, int expected, int found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** {@return the version that the operation expected} */
  public int expected() {
    return expected;
  }

  /** {@return the version of the znode} */
  public int found() {
    return found;
  }
}
