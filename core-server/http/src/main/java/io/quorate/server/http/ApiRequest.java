package io.quorate.server.http;

import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A complete request.
 *
 * @param uri the path and the query, still encoded
 * @param headers by their names in lower case
 * @param arrivedNanos when this server had read it, which is after the client has sent it
 * @param left completes when the client no longer waits for the answer
 * @param paused whether a {@linkplain Pauses pause} of this server has delayed the request
 * @param events sends a stream in place of an answer; null unless the client accepts one
 */
record ApiRequest(
    String method,
    String uri,
    Map<String, String> headers,
    byte[] body,
    User user,
    long arrivedNanos,
    CompletableFuture<Void> left,
    BooleanSupplier paused,
    @Nullable Events events) {

  /** Fails if the client may have repeated this request elsewhere, and may have gone on since. */
  void requireCurrent() {
    if (left.isDone()) {
      throw HttpProblem.clientLeft();
    }
    if (paused.getAsBoolean()) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "This server has been paused, so the request may be outdated. Repeat it.");
    }
  }

  /** Returns a copy that does not keep the body in memory. */
  ApiRequest withoutBody() {
    return new ApiRequest(
        method, uri, headers, new byte[0], user, arrivedNanos, left, paused, events);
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
