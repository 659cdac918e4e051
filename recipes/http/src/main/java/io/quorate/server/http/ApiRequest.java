package io.quorate.server.http;

import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A complete request.
 *
 * @param uri the path and the query, still encoded
 * @param headers by their names in lower case
 * @param age the time since this server has read it from the socket
 * @param left completes when the client no longer waits for the answer
 */
record ApiRequest(
    String method,
    String uri,
    Map<String, String> headers,
    byte[] body,
    User user,
    Supplier<Duration> age,
    CompletableFuture<Void> left) {

  /** Fails if the client may have repeated this request elsewhere, and may have gone on since. */
  void requireCurrent() {
    if (left.isDone()) {
      throw HttpProblem.clientLeft();
    }
  }

  /** Fails if the request has waited so long in this server that it is no sign of life. */
  void requireRecent() {
    if (age.get().compareTo(LocalClients.TIMEOUT) > 0) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "The request has waited more than %d ms in this server, so it cannot renew its lease."
              + " Repeat it.",
          LocalClients.TIMEOUT.toMillis());
    }
  }

  /** Returns a copy that does not keep the body in memory. */
  ApiRequest withoutBody() {
    return new ApiRequest(method, uri, headers, new byte[0], user, age, left);
  }
}
