package io.quorate.client;

/** The znode has a different version than the operation expected. */
public final class BadVersionException extends OperationException {
  private static final long serialVersionUID = 1L;

  private final int expected;
  private final int found;

  public BadVersionException(String message, String path, int opIndex, int expected, int found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** Returns the version that the operation expected. */
  public int expected() {
    return expected;
  }

  /** Returns the version of the znode. */
  public int found() {
    return found;
  }
}
