package io.quorate.server.config;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  /** Further addresses of a server follow a bar, and are ignored. */
  private static final Pattern LINE =
      Pattern.compile(
          "(?<peer>(\\[[^]]*]|[^:]+):[ 0-9]+)(:(?<election>[ 0-9]+))?(\\|[^;]*?)?"
              + "(:(?<role>participant|observer))?\\s*(;(?<client>[^;]*))?",
          Pattern.CASE_INSENSITIVE);

  /**
   * Parses the text after {@code server.ID=}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ServerLine parse(int id, String text) {
    Matcher line = LINE.matcher(text.strip());
    if (!line.matches()) {
      throw new IllegalArgumentException("expected " + EXPECTED + ", found \"" + text + "\"");
    }
    boolean observer = "observer".equalsIgnoreCase(line.group("role"));
    String election = Objects.requireNonNullElse(line.group("election"), "0").strip();
    String client = Objects.requireNonNullElse(line.group("client"), "").strip();
    return new ServerLine(
        new PeerAddress(id, HostPort.parse(line.group("peer")), observer),
        HostPort.parsePort(election),
        client.isEmpty()
            ? null
            : HostPort.parse(client.contains(":") ? client : ALL_ADDRESSES + ":" + client));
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
