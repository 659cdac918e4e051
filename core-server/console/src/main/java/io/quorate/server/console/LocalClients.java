package io.quorate.server.console;

import io.quorate.client.ClientSpi;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.server.QuorateServer;
import java.util.concurrent.atomic.AtomicLong;

/** Creates clients that reach the node of this server through a {@link LocalIo}. Thread-safe. */
final class LocalClients {
  private final QuorateServer server;

  /** Negative, so that no id equals that of a socket. */
  private final AtomicLong lastConnectionId = new AtomicLong();

  LocalClients(QuorateServer server) {
    this.server = server;
  }

  /** Returns a builder for one client. */
  QuorateClientBuilder builder(User user) {
    LocalIo io = new LocalIo(server, user, lastConnectionId::decrementAndGet);
    return ClientSpi.builder("localhost", security -> ClientPlatform.ofJvm(io));
  }
}
