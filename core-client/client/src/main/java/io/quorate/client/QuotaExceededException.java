package io.quorate.client;

/** The operation would exceed a limit, such as a quota or the number of ephemerals of a session. */
public final class QuotaExceededException extends OperationException {
  private final long limit;
  private final long found;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param path the path of the znode
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param limit the limit, in znodes or bytes; 0 if it is unknown
   * @param found the value that the operation would lead to; 0 if it is unknown
   */
  public QuotaExceededException(String message, String path, int opIndex, long limit, long found) {
    super(message, path, opIndex);
    this.limit = limit;
    this.found = found;
  }

  /** {@return the limit, in znodes or bytes; 0 if it is unknown} */
  public long limit() {
    return limit;
  }

  /** {@return the value that the operation would lead to; 0 if it is unknown} */
  public long found() {
    return found;
  }
}
