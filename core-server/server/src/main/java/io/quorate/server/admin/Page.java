package io.quorate.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The answer to a request at the admin port. */
public record Page(int httpStatus, String contentType, byte[] body) {
  /** Creates a page with a body in UTF-8. */
  public Page(int httpStatus, String contentType, String body) {
    this(httpStatus, contentType, body.getBytes(UTF_8));
  }
}
