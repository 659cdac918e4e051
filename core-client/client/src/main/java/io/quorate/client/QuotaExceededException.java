package io.quorate.client;

/** The operation would exceed a limit, such as a quota or the number of ephemerals of a session. */
public final class QuotaExceededException extends OperationException {
  private static final long serialVersionUID = 1L;

  private final long limit;
  private final long found;

  public QuotaExceededException(String message, String path, int opIndex, long limit, long found) {
    super(message, path, opIndex);
    this.limit = limit;
    this.found = found;
  }

  /** Returns the limit, in znodes or bytes; 0 if it is unknown. */
  public long limit() {
    return limit;
  }

  /** Returns the value that the operation would lead to; 0 if it is unknown. */
  public long found() {
    return found;
  }
}
