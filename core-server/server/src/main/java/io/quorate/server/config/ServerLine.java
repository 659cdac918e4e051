package io.quorate.server.config;

import org.jspecify.annotations.Nullable;

/**
 * A server as ZooKeeper writes it after {@code server.ID=}: {@code host:2888:3888}, optionally with
 * {@code :observer} or {@code :participant}, and {@code ;address:2181}.
 *
 * @param peer the id, the role and the address for other servers, which has the first port
 * @param electionPort the second port. Quorate only shows it; 0 if there is none
 * @param client the address for clients; null if the line has none
 */
public record ServerLine(PeerAddress peer, int electionPort, @Nullable HostPort client) {
  public static final String EXPECTED =
      "host:2888:3888, with or without :observer or :participant and ;address:2181 behind it";

  private static final String ALL_ADDRESSES = "0.0.0.0";

  /**
   * Parses the text after {@code server.ID=}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ServerLine parse(int id, String text) {
    try {
      int semicolon = text.indexOf(';');
      String client = semicolon < 0 ? "" : text.substring(semicolon + 1).strip();
      String server = (semicolon < 0 ? text : text.substring(0, semicolon)).strip();
      int lastColon = server.lastIndexOf(':');
      String role = server.substring(lastColon + 1);
      boolean observer = role.equalsIgnoreCase("observer");
      if (observer || role.equalsIgnoreCase("participant")) {
        server = server.substring(0, Math.max(0, lastColon));
      }
      int bar = server.indexOf('|'); // further addresses are ignored
      String first = bar < 0 ? server : server.substring(0, bar);
      int secondColon = first.indexOf(':', first.indexOf(':', first.indexOf(']') + 1) + 1);
      String peer = secondColon < 0 ? first : first.substring(0, secondColon);
      return new ServerLine(
          new PeerAddress(id, HostPort.parse(peer), observer),
          secondColon < 0 ? 0 : HostPort.parsePort(first.substring(secondColon + 1).strip()),
          client.isEmpty()
              ? null
              : HostPort.parse(client.contains(":") ? client : ALL_ADDRESSES + ":" + client));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("expected " + EXPECTED + ", found \"" + text + "\"", e);
    }
  }

  public int id() {
    return peer.id();
  }

  /** Returns this server with another role or address for other servers. */
  public ServerLine with(PeerAddress newPeer) {
    return new ServerLine(newPeer, electionPort, client);
  }

  /** Returns the address to which clients connect; null if it is not known. */
  public @Nullable HostPort reachableClient() {
    return client != null && client.isWildcard()
        ? new HostPort(peer.address().host(), client.port())
        : client;
  }

  /** Returns the whole line. */
  @Override
  public String toString() {
    return "server.%d=%s:%d:%s%s"
        .formatted(
            id(),
            peer.address(),
            electionPort,
            peer.observer() ? "observer" : "participant",
            client == null ? "" : ";" + client);
  }
}
