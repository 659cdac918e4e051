package io.quorate.server.console;

/** Ends a request with a message for the user. */
final class ApiException extends RuntimeException {
  private final int httpStatus;

  /** For a normal event, such as a znode that is gone. Browsers do not log it as an error. */
  ApiException(String message) {
    this(200, message);
  }

  ApiException(int httpStatus, String message) {
    super(message, null, false, false);
    this.httpStatus = httpStatus;
  }

  int httpStatus() {
    return httpStatus;
  }
}
