package io.quorate.server.admin;

import io.quorate.data.Identity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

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
   * @param identities the address of the client, and what its certificate and its login prove
   */
  record Request(
      String method,
      String path,
      Map<String, String> parameters,
      Map<String, String> headers,
      byte[] body,
      List<Identity> identities) {}

  /** Answers a browser. The console checks roles and permissions itself. */
  CompletableFuture<Page> answer(Request request);

  /** Answers a question from the console of another server. */
  CompletableFuture<byte[]> answerPeer(byte[] question);

  @Override
  void close();
}
