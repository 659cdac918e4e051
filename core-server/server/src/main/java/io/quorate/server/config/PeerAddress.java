package io.quorate.server.config;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server of the ensemble in a configuration: {@code id@host:port}, or {@code
 * id@host:port:observer}.
 *
 * @param id not negative
 * @param address at which its peers reach it
 * @param observer serves clients, but does not vote
 */
public record PeerAddress(int id, HostPort address, boolean observer) {
  private static final String OBSERVER = ":observer";

  public static final String EXPECTED_ID = "a server id from 0 to " + Integer.MAX_VALUE;

  public PeerAddress {
    if (id < 0) {
      throw new IllegalArgumentException("expected " + EXPECTED_ID + ", found " + id);
    }
  }

  /** Parses an id, which may have leading zeros; {@link IllegalArgumentException} otherwise. */
  public static int parseId(String text) {
    if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("expected " + EXPECTED_ID + ", found \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  /** A server that votes. */
  public PeerAddress(int id, HostPort address) {
    this(id, address, false);
  }

  /**
   * Parses {@code id@host:port} with or without {@code :observer}; {@link IllegalArgumentException}
   * otherwise.
   */
  public static PeerAddress parse(String text) {
    int at = text.indexOf('@');
    if (at < 0) {
      throw new IllegalArgumentException("expected id@host:port, found \"" + text + "\"");
    }
    int id = parseId(text.substring(0, at).strip());
    String place = text.substring(at + 1).strip();
    boolean observer = place.endsWith(OBSERVER);
    String address =
        observer ? place.substring(0, place.length() - OBSERVER.length()).strip() : place;
    return new PeerAddress(id, HostPort.parse(address), observer);
  }

  /** Parses several that commas separate; {@link IllegalArgumentException} if one is not legal. */
  static List<PeerAddress> parseAll(String text) {
    return Stream.of(text.split(",", -1)).map(server -> parse(server.strip())).toList();
  }

  /**
   * Returns the servers on a machine. If none has exactly its name, a short name such as {@code n1}
   * matches a long one such as {@code n1.example.com}, and the other way round.
   */
  static List<PeerAddress> onHost(String hostName, List<PeerAddress> servers) {
    String name = hostName.toLowerCase(Locale.ROOT);
    List<PeerAddress> exact = servers.stream().filter(one -> one.host().equals(name)).toList();
    return !exact.isEmpty()
        ? exact
        : servers.stream()
            .filter(one -> !one.host().matches("[0-9.]+"))
            .filter(one -> one.host().startsWith(name + ".") || name.startsWith(one.host() + "."))
            .toList();
  }

  private String host() {
    return address.host().toLowerCase(Locale.ROOT);
  }

  /** A text for {@link #parseAll}. */
  public static String print(List<?> servers) {
    return servers.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return id + "@" + address + (observer ? OBSERVER : "");
  }
}
