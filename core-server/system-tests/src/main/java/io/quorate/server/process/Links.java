package io.quorate.server.process;

import java.io.IOException;

/** All links between servers, and between servers and groups of clients. */
public interface Links extends AutoCloseable {
  /** Adds links for another group of clients, and returns the group's connect string. */
  String connectClients(int group) throws IOException;

  Link betweenServers(int one, int other);

  Link betweenClientsAndServer(int group, int server);

  /** Whether connections can be ended from outside. */
  boolean canReset();

  @Override
  void close() throws IOException;
}
