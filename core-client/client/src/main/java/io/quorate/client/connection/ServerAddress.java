package io.quorate.client.connection;

import io.netty.util.NetUtil;
import io.quorate.data.internal.Addresses;
import java.util.List;
import java.util.stream.Stream;

/**
 * The address of a server's client port.
 *
 * @param host a host name, or a literal address without brackets
 * @param port 1 to 65535
 */
public record ServerAddress(String host, int port) {
  /** The port if an address does not name one. */
  public static final int PORT_DEFAULT = 2181;

  private static final int PORT_MAX = 65_535;

  /** Parses a list such as {@code "host:port,[::1]:port,host"}, and drops duplicates. */
  public static List<ServerAddress> parseList(String text) {
    return Stream.of(text.split(",", -1)).map(part -> parse(part.strip())).distinct().toList();
  }

  /** Parses {@code "host:port"} or {@code "[ipv6]:port"}. The port is optional. */
  public static ServerAddress parse(String text) {
    int bracket = text.lastIndexOf(']');
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon > bracket && (bracket > 0 || text.indexOf(':') == colon);
    String host = hasPort ? text.substring(0, colon) : text;
    if (bracket > 0 && host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    int port = hasPort ? port(text.substring(colon + 1), text) : PORT_DEFAULT;
    if (!isHost(host)) {
      throw new IllegalArgumentException(
          "expected servers as host:port,host:port, found '" + text + "'");
    }
    return new ServerAddress(host, port);
  }

  /** Finds typing mistakes at once, which otherwise fail only after a lookup. */
  private static boolean isHost(String host) {
    if (host.indexOf(':') >= 0) {
      return NetUtil.isValidIpV6Address(host);
    }
    return !host.isEmpty()
        && host.chars().allMatch(c -> Character.isLetterOrDigit(c) || "-._".indexOf(c) >= 0);
  }

  private static int port(String digits, String text) {
    int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : 0;
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("expected a port from 1 to 65535, found '" + text + "'");
    }
    return port;
  }

  @Override
  public String toString() {
    return Addresses.format(host, port);
  }
}
