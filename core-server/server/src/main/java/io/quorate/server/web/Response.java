package io.quorate.server.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;

/** A complete HTTP response. */
public record Response(int status, String contentType, byte[] body) {
  /** Creates a response with a body in UTF-8. */
  public Response(int status, String contentType, String body) {
    this(status, contentType, body.getBytes(UTF_8));
  }

  public static Response ok(byte[] json) {
    return new Response(200, "application/json", json);
  }

  /** Returns the status line and the headers. */
  public HttpResponse head(boolean keepsAlive) {
    HttpResponse head = headOf(status, contentType, keepsAlive);
    HttpUtil.setContentLength(head, body.length);
    return head;
  }

  /** Returns the status line and the headers for a body of unknown length. */
  public static HttpResponse headOf(int status, String contentType, boolean keepsAlive) {
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    HttpHeaders headers =
        head.headers()
            .set(HttpHeaderNames.CONTENT_TYPE, contentType)
            .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
            .set("x-content-type-options", "nosniff")
            .set(
                HttpHeaderNames.CONNECTION,
                keepsAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
    if (head.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
      headers.set(HttpHeaderNames.WWW_AUTHENTICATE, List.of("Basic realm=\"quorate\"", "Bearer"));
    } else if (head.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
      headers.set(HttpHeaderNames.RETRY_AFTER, 1);
    }
    return head;
  }
}
