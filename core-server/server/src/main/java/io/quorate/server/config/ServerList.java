package io.quorate.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code /zookeeper/config}: a {@link ServerLine} for each server, then {@code
 * version=HEX}.
 *
 * @param servers sorted by id
 * @param version the zxid of the change that led to this list; 0 for the founding members
 */
public record ServerList(List<ServerLine> servers, long version) {
  public static final String PATH = "/zookeeper/config";

  private static final int SERVERS_MAX = 255;
  private static final int LINE_CHARS_MAX = 1024;
  private static final String SERVER = "server.";
  private static final Pattern VERSION = Pattern.compile("version=([0-9a-f]{1,16})");

  public ServerList {
    servers = servers.stream().sorted(Comparator.comparingInt(ServerLine::id)).toList();
  }

  /**
   * Parses the content of the znode.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ServerList parse(String text) {
    List<String> lines = items(text, '\n');
    Matcher version = VERSION.matcher(lines.isEmpty() ? "" : lines.get(lines.size() - 1));
    if (!version.matches()) {
      throw new IllegalArgumentException("expected version=HEX in the last line");
    }
    return new ServerList(
        lines.subList(0, lines.size() - 1).stream().map(ServerList::parseLine).toList(),
        Long.parseUnsignedLong(version.group(1), 16));
  }

  /**
   * Splits a text into stripped items, and leaves out the blank ones. Any client can send such a
   * text, so the work is limited to one pass and the size of the largest valid list.
   *
   * @throws IllegalArgumentException if there are too many items, or one is too long
   */
  public static List<String> items(String text, char separator) {
    List<String> items = new ArrayList<>();
    for (int from = 0, count = 0; from < text.length(); count++) {
      int found = text.indexOf(separator, from);
      int to = found < 0 ? text.length() : found;
      if (count > SERVERS_MAX || to - from > LINE_CHARS_MAX) {
        throw new IllegalArgumentException(
            "expected at most %d servers with %d characters each, found more"
                .formatted(SERVERS_MAX, LINE_CHARS_MAX));
      }
      items.add(text.substring(from, to).strip());
      from = to + 1;
    }
    items.removeIf(String::isEmpty);
    return items;
  }

  /**
   * Parses {@code server.ID=...}. As in ZooKeeper, the id is enough before the equals sign.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ServerLine parseLine(String line) {
    int equals = line.indexOf('=');
    if (equals < 0) {
      throw new IllegalArgumentException("expected server.ID=..., found \"" + line + "\"");
    }
    String key = line.substring(0, equals).strip();
    int id = PeerAddress.parseId(key.startsWith(SERVER) ? key.substring(SERVER.length()) : key);
    return ServerLine.parse(id, line.substring(equals + 1));
  }

  /** Returns the server with an id; null if there is none. */
  public @Nullable ServerLine server(int id) {
    return servers.stream().filter(server -> server.id() == id).findFirst().orElse(null);
  }

  /** Returns a copy with this server, which replaces the one with its id. */
  public ServerList with(ServerLine server) {
    return new ServerList(
        Stream.concat(without(server.id()).servers.stream(), Stream.of(server)).toList(), version);
  }

  public ServerList without(int id) {
    return new ServerList(servers.stream().filter(server -> server.id() != id).toList(), version);
  }

  /** Returns the servers as in {@code ensemble.servers}. */
  public List<PeerAddress> peers() {
    return servers.stream().map(ServerLine::peer).toList();
  }

  /**
   * Checks that these servers can form an ensemble.
   *
   * @throws IllegalArgumentException if they cannot
   */
  public ServerList requireValid() {
    List<PeerAddress> peers = peers();
    require(peers.stream().anyMatch(peer -> !peer.observer()), "at least one voter");
    require(peers.size() <= SERVERS_MAX, "at most " + SERVERS_MAX + " servers");
    require(
        peers.stream().map(PeerAddress::id).distinct().count() == peers.size(), "every id once");
    List<HostPort> addresses = peers.stream().map(PeerAddress::address).toList();
    require(Set.copyOf(addresses).size() == addresses.size(), "every address once");
    require(
        peers.stream().noneMatch(peer -> peer.address().port() == 0 || isUnreachableVoter(peer)),
        "a host and a port at which the other servers can connect");
    require(
        isLocal() || addresses.stream().noneMatch(HostPort::isLoopback),
        "loopback addresses for all servers or for none");
    return this;
  }

  /** Returns whether all servers are on one machine. There, 0.0.0.0 works like loopback. */
  public boolean isLocal() {
    List<HostPort> addresses = peers().stream().map(PeerAddress::address).toList();
    return addresses.stream().anyMatch(HostPort::isLoopback)
        && addresses.stream().allMatch(HostPort::isLocal);
  }

  /** ZooKeeper accepts 0.0.0.0 for any server. That is harmless only for an observer. */
  public boolean isUnreachableVoter(PeerAddress peer) {
    return peer.address().isWildcard() && !peer.observer() && !isLocal();
  }

  private void require(boolean condition, String expected) {
    if (!condition) {
      throw new IllegalArgumentException("expected " + expected + ", found " + peers());
    }
  }

  public byte[] toBytes() {
    return toString().getBytes(UTF_8);
  }

  @Override
  public String toString() {
    return servers.stream().map(server -> server + "\n").collect(Collectors.joining())
        + "version="
        + Long.toHexString(version);
  }
}
