package io.quorate.server.http;

import io.quorate.client.AuthFailedException;
import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.GrantLostException;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.OtherEnsembleException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateException;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.ResultTooLargeException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.internal.Futures;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request has failed. The client gets the problem details of RFC 9457. */
final class Problem extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Problem.class);

  /** A detail can quote the request, which can be large. */
  private static final int DETAIL_CHARS_MAX = 2_000;

  /** The kinds of problems, with their HTTP status. */
  enum Code {
    INVALID_REQUEST(400),
    LOGIN_REQUIRED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    NO_SUCH_ENDPOINT(404),
    METHOD_NOT_ALLOWED(405),
    REQUEST_TIMEOUT(408),
    NOT_GRANTED(409),
    GRANT_LOST(409),
    REVISION_MISMATCH(409),
    ALREADY_EXISTS(409),
    NOT_EMPTY(409),
    LEASE_ENDED(410),
    TOO_LARGE(413),
    KEY_REUSED(422),
    LIMIT_REACHED(429),
    INTERNAL_ERROR(500),
    UNAVAILABLE(503),
    OUTCOME_UNKNOWN(504),
    INSUFFICIENT_SPACE(507);

    private final int status;

    Code(int status) {
      this.status = status;
    }

    Problem because(String detail) {
      return new Problem(this, detail);
    }

    Problem because(String format, Object first, Object... more) {
      Object[] all = Stream.concat(Stream.of(first), Stream.of(more)).toArray();
      return new Problem(this, String.format(Locale.ROOT, format, all));
    }
  }

  private static final Map<Class<?>, Code> CODES =
      Map.ofEntries(
          Map.entry(AuthFailedException.class, Code.LOGIN_REQUIRED),
          Map.entry(NoAuthException.class, Code.FORBIDDEN),
          Map.entry(NoNodeException.class, Code.NOT_FOUND),
          Map.entry(GrantLostException.class, Code.GRANT_LOST),
          Map.entry(BadVersionException.class, Code.REVISION_MISMATCH),
          Map.entry(CzxidMismatchException.class, Code.REVISION_MISMATCH),
          Map.entry(NodeExistsException.class, Code.ALREADY_EXISTS),
          Map.entry(NotEmptyException.class, Code.NOT_EMPTY),
          Map.entry(RequestTooLargeException.class, Code.TOO_LARGE),
          Map.entry(ResultTooLargeException.class, Code.TOO_LARGE),
          Map.entry(QuotaExceededException.class, Code.LIMIT_REACHED),
          Map.entry(OverloadedException.class, Code.LIMIT_REACHED),
          Map.entry(UnavailableException.class, Code.UNAVAILABLE),
          Map.entry(OtherEnsembleException.class, Code.UNAVAILABLE),
          Map.entry(SessionLostException.class, Code.UNAVAILABLE),
          Map.entry(ClientClosedException.class, Code.UNAVAILABLE),
          Map.entry(OutcomeUnknownException.class, Code.OUTCOME_UNKNOWN),
          Map.entry(InsufficientSpaceException.class, Code.INSUFFICIENT_SPACE));

  private final Code code;

  record Details(String type, String title, int status, String detail, String code) {}

  private Problem(Code code, String detail) {
    super(detail, null, false, false);
    this.code = code;
  }

  /** Translates the failure of a request. Logs it if it is a mistake of this server. */
  static Problem of(Throwable wrapped) {
    Throwable failure = Futures.unwrap(wrapped);
    if (failure instanceof Problem problem) {
      return problem;
    }
    if (failure instanceof QuorateException || failure instanceof IllegalArgumentException) {
      Code code = CODES.getOrDefault(failure.getClass(), Code.INVALID_REQUEST);
      return code.because(String.valueOf(failure.getMessage()));
    }
    LOG.error("The HTTP API failed to answer a request. Please report this error.", failure);
    return Code.INTERNAL_ERROR.because("The request has failed. The log of the server says why.");
  }

  /** Ends a request whose client has left. Only the meters show it. */
  static Problem clientLeft() {
    return Code.REQUEST_TIMEOUT.because("The client has closed the connection.");
  }

  static boolean is(Code code, Throwable failure) {
    return Futures.unwrap(failure) instanceof Problem problem && problem.code == code;
  }

  Response response() {
    String name = code.name().toLowerCase(Locale.ROOT).replace('_', '-');
    String title = code.name().charAt(0) + name.substring(1).replace('-', ' ');
    String detail = String.valueOf(getMessage());
    if (detail.length() > DETAIL_CHARS_MAX) {
      int half = DETAIL_CHARS_MAX / 2;
      detail = detail.substring(0, half) + "..." + detail.substring(detail.length() - half);
    }
    Details details = new Details("urn:quorate:problem:" + name, title, code.status, detail, name);
    return new Response(code.status, "application/problem+json", HttpJson.write(details));
  }
}
