package io.quorate.client;

/**
 * The grant that guards a multi is no longer held, so nothing in the multi was applied.
 *
 * <p>{@link #expected} is the fencing token of the lost grant.
 */
public final class GrantLostException extends OperationException {
  private final long expected;
  private final long found;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param expected the fencing token of the lost grant
   * @param found the czxid of the znode that is now at this path; 0 if there is none
   */
  public GrantLostException(String message, String path, int opIndex, long expected, long found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** {@return the fencing token of the grant that was lost} */
  public long expected() {
    return expected;
  }

  /** {@return the czxid of the znode that is now at this path; 0 if there is none} */
  public long found() {
    return found;
  }
}
