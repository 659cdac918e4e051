package io.quorate.server;

import io.quorate.server.node.Node;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lets a background thread read from the node of a server. */
public final class NodeReader {
  private static final long TIMEOUT_SECONDS = 2;

  private NodeReader() {}

  /**
   * Calls a function on the node thread between two commands, and waits for its result or its
   * exception.
   *
   * @param reader takes about a millisecond at most
   * @param ifLate releases a result that comes after the timeout
   * @throws TimeoutException if the node is too busy, or is being closed or rebuilt
   */
  public static <T> T read(QuorateServer server, Function<Node, T> reader, Consumer<T> ifLate)
      throws TimeoutException {
    CompletableFuture<T> answer = new CompletableFuture<>();
    server.post(
        node ->
            node.betweenCommands(
                () -> {
                  try {
                    T result = reader.apply(node);
                    if (!answer.complete(result)) {
                      ifLate.accept(result);
                    }
                  } catch (RuntimeException e) { // must not stop the node
                    answer.completeExceptionally(e);
                  }
                }));
    try {
      return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException timeout) {
        throw timeout;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
