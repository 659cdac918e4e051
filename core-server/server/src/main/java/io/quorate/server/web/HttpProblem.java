package io.quorate.server.web;

import io.netty.handler.codec.TooLongFrameException;
import io.quorate.server.json.FlatJson;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request has failed. The client gets the problem details of RFC 9457. */
public final class HttpProblem extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(HttpProblem.class);

  /** A detail can quote the request, which can be large. */
  private static final int DETAIL_CHARS_MAX = 2_000;

  /** The kinds of problems, with their HTTP status. */
  public enum Code {
    INVALID_REQUEST(400),
    LOGIN_REQUIRED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    NO_SUCH_ENDPOINT(404),
    METHOD_NOT_ALLOWED(405),
    REQUEST_TIMEOUT(408),
    STILL_WAITING(409),
    NOT_GRANTED(409),
    GRANT_LOST(409),
    REVISION_MISMATCH(409),
    ALREADY_EXISTS(409),
    NOT_EMPTY(409),
    CONFLICT(409),
    NOT_RELEASED(409),
    RELEASE_FAILED(409),
    LEASE_ENDED(410),
    TOO_LARGE(413),
    OTHER_SERVER(421),
    LIMIT_REACHED(429),
    QUEUE_FULL(429),
    INTERNAL_ERROR(500),
    UNAVAILABLE(503),
    OUTCOME_UNKNOWN(504),
    INSUFFICIENT_SPACE(507);

    private final int status;

    Code(int status) {
      this.status = status;
    }

    public HttpProblem because(String detail) {
      return new HttpProblem(this, detail);
    }

    public HttpProblem because(String format, Object first, Object... more) {
      Object[] all = Stream.concat(Stream.of(first), Stream.of(more)).toArray();
      return new HttpProblem(this, String.format(Locale.ROOT, format, all));
    }
  }

  private final Code code;

  private HttpProblem(Code code, String detail) {
    super(detail, null, false, false);
    this.code = code;
  }

  /**
   * Returns the problem with which a request has failed. Any other exception is a fault of the
   * server, so this logs it and returns the status 500.
   */
  public static HttpProblem of(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof HttpProblem problem) {
      return problem;
    }
    LOG.error("The server failed to answer an HTTP request. Please report this error.", failure);
    return Code.INTERNAL_ERROR.because("The request has failed. The log of the server says why.");
  }

  /** Returns the problem for a request that Netty could not decode. */
  public static HttpProblem malformed(Throwable cause) {
    return cause instanceof TooLongFrameException
        ? Code.TOO_LARGE.because(String.valueOf(cause.getMessage()))
        : Code.INVALID_REQUEST.because("Expected a request in HTTP/1.1.");
  }

  /** Returns the problem for plain text at a port that requires TLS. */
  public static HttpProblem unencrypted() {
    return Code.INVALID_REQUEST.because("This port requires TLS. Use https://.");
  }

  /** Ends a request whose client has left. Only the meters show it. */
  public static HttpProblem clientLeft() {
    return Code.REQUEST_TIMEOUT.because("The client has closed the connection.");
  }

  public Code code() {
    return code;
  }

  public Response response() {
    String name = code.name().toLowerCase(Locale.ROOT).replace('_', '-');
    String title = code.name().charAt(0) + name.substring(1).replace('-', ' ');
    String detail = String.valueOf(getMessage());
    if (detail.length() > DETAIL_CHARS_MAX) {
      int half = DETAIL_CHARS_MAX / 2;
      detail = detail.substring(0, half) + "..." + detail.substring(detail.length() - half);
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("type", "urn:quorate:problem:" + name);
    fields.put("title", title);
    fields.put("status", code.status);
    fields.put("detail", detail);
    fields.put("code", name);
    return new Response(code.status, "application/problem+json", FlatJson.of(fields) + "\n");
  }
}
