package io.quorate.server.http;

import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A complete request.
 *
 * @param uri the path and the query, still encoded
 * @param headers by their names in lower case
 * @param age the time since this server has read it from the socket
 * @param left completes when the client no longer waits for the answer
 * @param events sends a stream in place of an answer; null unless the client accepts one
 */
record ApiRequest(
    String method,
    String uri,
    Map<String, String> headers,
    byte[] body,
    User user,
    Supplier<Duration> age,
    CompletableFuture<Void> left,
    @Nullable Events events) {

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
    return new ApiRequest(method, uri, headers, new byte[0], user, age, left, events);
  }

  /** A stream of server-sent events. The answer of the request ends it. */
  interface Events {
    /**
     * Sends {@code head}, {@code data} and an empty line. The first two must end a line.
     *
     * @param sent runs when the next event may follow; never if the client has left
     */
    void send(String head, byte[] data, Runnable sent);
  }
}
