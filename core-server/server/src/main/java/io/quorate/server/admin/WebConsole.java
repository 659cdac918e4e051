package io.quorate.server.admin;

import io.quorate.server.security.Proof;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The console, as a server sees it. It lives in a module above the recipes. The server calls it on
 * event loops, so no method may block.
 */
public interface WebConsole extends AutoCloseable {
  /**
   * A request for {@code /}, or for a path below {@code /console/}.
   *
   * @param parameters of the query, decoded
   * @param headers by their names in lower case
   * @param login what the header {@code Authorization} has proved; null without that header
   */
  record Request(
      String method,
      String path,
      Map<String, String> parameters,
      Map<String, String> headers,
      byte[] body,
      User user,
      @Nullable Proof login) {}

  /**
   * Answers a browser. The console checks roles and permissions itself. It refuses a request with
   * an {@link HttpProblem}, at once or through the future.
   */
  CompletableFuture<Response> answer(Request request);

  /** Answers a question from the console of another server. */
  CompletableFuture<byte[]> answerPeer(byte[] question);

  @Override
  void close();
}
