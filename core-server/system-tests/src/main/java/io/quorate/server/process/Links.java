package io.quorate.server.process;

import java.io.IOException;

/** All that goes between servers, and between servers and groups of clients. */
public interface Links extends AutoCloseable {
  /** Between the servers and one more group of clients; returns what that connects to. */
  String connectClients(int group) throws IOException;

  Link betweenServers(int one, int other);

  Link betweenClientsAndServer(int group, int server);

  /** Whether connections can be ended from outside. */
  boolean canReset();

  @Override
  void close() throws IOException;
}
