package io.quorate.client;

/**
 * The grant that guards a multi is no longer held, so nothing in the multi was applied.
 *
 * <p>{@link #expected} is the fencing token of the lost grant.
 */
public final class GrantLostException extends OperationException {
  private static final long serialVersionUID = 1L;

  private final long expected;
  private final long found;

  public GrantLostException(String message, String path, int opIndex, long expected, long found) {
    super(message, path, opIndex);
    this.expected = expected;
    this.found = found;
  }

  /** Returns the fencing token of the grant that was lost. */
  public long expected() {
    return expected;
  }

  /** Returns the czxid of the znode that is now at this path; 0 if there is none. */
  public long found() {
    return found;
  }
}
