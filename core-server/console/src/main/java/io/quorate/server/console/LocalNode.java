package io.quorate.server.console;

import io.quorate.server.NodeReader;
import io.quorate.server.QuorateServer;
import io.quorate.server.request.ServerView;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads from the node of this server, on the node thread. Thread-safe. */
final class LocalNode {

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
    try {
      return NodeReader.read(server, node -> question.apply(withState(node.view())), ifLate);
    } catch (TimeoutException e) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "This server is too busy to answer. Wait, or use another server.");
    }
  }

  private static ServerView withState(ServerView view) {
    if (!view.hasState()) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "This server is loading a snapshot. Wait, or use another server.");
    }
    return view;
  }
}
