package io.quorate.server.status;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;

/**
 * Why a server does not take a request that needs memory or disk space.
 *
 * @param code what a refused request is answered with
 * @param expected the limit in bytes: of memory at most, of free disk space at least
 * @param found what there is instead
 * @param logsNothing whether there is not even room to log a refusal: numbered writes wait then
 */
public record Shortage(ErrorCode code, long expected, long found, boolean logsNothing) {
  /** Whether memory is beyond the limit by an eighth: then not even sessions are opened. */
  public boolean isSevere() {
    return code == ErrorCode.OVERLOADED && found > expected + expected / 8;
  }

  /** The answer to a request that is refused for it. */
  public OpResult.Failure refusal() {
    return new OpResult.Failure(code, 0, expected, found);
  }

  /** What is short. */
  public String resource() {
    return code == ErrorCode.INSUFFICIENT_SPACE ? "disk space" : "memory";
  }

  /** For operators, after "refused: ". */
  public String describe() {
    return switch (code) {
      case INSUFFICIENT_SPACE ->
          "a majority of the servers with at least %d bytes of free disk space expected, found %d"
              .formatted(expected, found);
      case SHARE_EXCEEDED ->
          "the server's memory is nearly full; this client may use %d bytes of it, and uses %d"
              .formatted(expected, found);
      default ->
          "the server may use %d bytes of memory for its state and its clients, and uses %d"
              .formatted(expected, found);
    };
  }
}
