package io.quorate.server.node;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One real server without sockets, files or threads. It works on the thread of its caller, and its
 * clock stands still. Thread-safe.
 */
public final class MemoryServer {
  private record Link(TestClient connection, Consumer<List<ServerMessage>> client) {}

  private final TestEnsemble ensemble = TestEnsemble.serving(1);
  private final List<Link> links = new ArrayList<>();

  /**
   * Opens a connection, and returns the function that sends messages through it.
   *
   * @param client gets the messages of the server, and must not wait
   */
  public synchronized Consumer<List<ClientMessage>> connect(Consumer<List<ServerMessage>> client) {
    TestClient connection = new TestClient(ensemble, ensemble.server(1));
    links.add(new Link(connection, client));
    return messages -> receive(connection, messages);
  }

  private synchronized void receive(TestClient from, List<ClientMessage> messages) {
    if (!from.isClosed()) {
      messages.forEach(from::post);
    }
    ensemble.settle();
    for (Link link : links) {
      List<ServerMessage> answers = List.copyOf(link.connection().received);
      link.connection().received.clear();
      if (!answers.isEmpty()) {
        link.client().accept(answers);
      }
    }
  }
}
