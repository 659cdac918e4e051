package io.quorate.client;

import io.quorate.client.connection.SessionIo;

/** Creates clients without sockets, for the console. This is not part of the client's API. */
public final class InProcessClients {
  private InProcessClients() {}

  /** Returns a builder for one client that connects through {@code io}. */
  public static QuorateClientBuilder builder(SessionIo io) {
    return new QuorateClientBuilder("localhost", security -> ClientPlatform.ofJvm(io));
  }
}
