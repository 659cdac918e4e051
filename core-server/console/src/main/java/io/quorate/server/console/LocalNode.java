package io.quorate.server.console;

import io.quorate.server.QuorateServer;
import io.quorate.server.request.ServerView;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads from the node of this server, on the node thread. Thread-safe. */
final class LocalNode {
  private static final long TIMEOUT_SECONDS = 2;

  private final QuorateServer server;

  LocalNode(QuorateServer server) {
    this.server = server;
  }

  /** Returns the present state as a user may see it. The caller must close it. */
  ReadableTree tree(User user, Budget budget) {
    return new ReadableTree(ask(view -> view.state().view(), StateView::close), user, budget);
  }

  /** Calls a function that takes about a millisecond at most. */
  <T> T ask(Function<ServerView, T> question) {
    return ask(question, late -> {});
  }

  private <T> T ask(Function<ServerView, T> question, Consumer<T> ifLate) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    server.post(
        node ->
            node.betweenCommands(
                () -> {
                  ServerView view = node.view();
                  try {
                    if (!view.hasState()) {
                      throw HttpProblem.Code.UNAVAILABLE.because(
                          "This server is loading a snapshot. Wait, or use another server.");
                    }
                    T result = question.apply(view);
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
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : HttpProblem.Code.UNAVAILABLE.because(
              "This server is too busy to answer. Wait, or use another server.");
    }
  }
}
