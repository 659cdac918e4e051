package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import java.util.function.Consumer;

/** The node, as the sockets of clients see it. Called on the event loop of the node. */
public interface ClientInbox {
  /** A client has connected with a known protocol. */
  void opened(ClientConnection connection);

  /**
   * A message came.
   *
   * @param bytes its length; given back with {@link ClientConnection#taken} once the node handles
   *     it
   */
  void received(ClientConnection connection, ClientMessage message, int bytes);

  /** The client has read answers, so that {@link ClientConnection#takesMore} is true. */
  void resumed(ClientConnection connection);

  /** The connection is closed. The last call for it. */
  void closed(ClientConnection connection);

  /**
   * Calls a short function with a view of this server. The function must not throw. It is never
   * called if the node has ended, so the connection needs a timeout of its own.
   */
  void ask(Consumer<ServerView> question);
}
