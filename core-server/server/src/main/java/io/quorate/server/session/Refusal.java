package io.quorate.server.session;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;

/**
 * Ends a command that is refused, before it has changed anything. The state machine catches it and
 * answers the client.
 */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient OpResult.Failure answer;

  /**
   * @param expected the version, czxid or limit that was expected, else 0
   * @param found the value that was found instead, else 0
   */
  public Refusal(ErrorCode code, long expected, long found) {
    super(code.name(), null, false, false); // without a stack trace, because refusals are common
    answer = new OpResult.Failure(code, 0, expected, found);
  }

  /** The answer to the client. */
  public OpResult.Failure answer() {
    return answer;
  }

  /** Refuses with that code unless a condition holds. */
  public static void unless(boolean condition, ErrorCode code) {
    unless(condition, code, 0, 0);
  }

  /** As above; the client also learns which value was expected and which one was found. */
  public static void unless(boolean condition, ErrorCode code, long expected, long found) {
    if (!condition) {
      throw new Refusal(code, expected, found);
    }
  }
}
