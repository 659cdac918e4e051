package io.quorate.server.base;

/** The server has a bug. Nobody handles this exception except the {@link FaultHandler}. */
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvariantViolation(String message) {
    super(message);
  }
}
