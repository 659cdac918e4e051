package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A request for a {@link RawConnection}.
 *
 * @param headers further lines, each with its line break
 */
public record Call(String method, String target, String headers, String body) {
  public Call header(String name, String value) {
    return new Call(method, target, headers + name + ": " + value + "\r\n", body);
  }

  public Call body(String text) {
    return new Call(method, target, headers, text);
  }

  public byte[] bytes() {
    return "%s %s HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(method, target, headers, body.getBytes(UTF_8).length, body)
        .getBytes(UTF_8);
  }
}
