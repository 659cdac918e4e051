package io.quorate.server.http;

/** A complete answer of the API. */
public record Response(int status, String contentType, byte[] body) {
  static Response ok(byte[] json) {
    return new Response(200, "application/json", json);
  }
}
