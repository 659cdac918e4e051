package io.quorate.protocol;

import io.quorate.data.internal.ErrorCode;

/**
 * A frame does not contain a valid message of the native protocol.
 *
 * <p>The receiver ignores the frame, answers with {@link #code()} and closes the connection.
 */
public final class ProtocolException extends Exception {
  private final ErrorCode code;

  /** Creates an exception with the code {@link ErrorCode#MALFORMED}. */
  public ProtocolException(String message) {
    this(ErrorCode.MALFORMED, message);
  }

  public ProtocolException(ErrorCode code, String message) {
    super(message);
    this.code = code;
  }

  /**
   * Returns {@link ErrorCode#UNIMPLEMENTED} if the message seems to be from a newer version, {@link
   * ErrorCode#REQUEST_TOO_LARGE} if it exceeds a limit, and otherwise {@link ErrorCode#MALFORMED}.
   */
  public ErrorCode code() {
    return code;
  }
}
