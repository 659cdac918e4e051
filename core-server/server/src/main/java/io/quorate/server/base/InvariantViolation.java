package io.quorate.server.base;

/** The server has a bug. Nobody handles this exception except the {@link FaultHandler}. */
public final class InvariantViolation extends RuntimeException {
  public InvariantViolation(String message) {
    super(message);
  }
}
