package io.quorate.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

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

  private static final Pattern SERVER = Pattern.compile("server\\.([0-9]{1,18})\\s*=(.*)");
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
    List<String> lines = text.strip().lines().toList();
    Matcher version = VERSION.matcher(lines.isEmpty() ? "" : lines.get(lines.size() - 1));
    if (!version.matches()) {
      throw new IllegalArgumentException("expected version=HEX in the last line");
    }
    return new ServerList(
        lines.subList(0, lines.size() - 1).stream().map(ServerList::parseLine).toList(),
        Long.parseUnsignedLong(version.group(1), 16));
  }

  /**
   * Parses {@code server.ID=...}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ServerLine parseLine(String line) {
    Matcher server = SERVER.matcher(line.strip());
    if (!server.matches()) {
      throw new IllegalArgumentException("expected server.ID=..., found \"" + line + "\"");
    }
    return ServerLine.parse(PeerAddress.parseId(server.group(1)), server.group(2));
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
    require(
        peers.stream().map(PeerAddress::id).distinct().count() == peers.size(), "every id once");
    List<HostPort> addresses = peers.stream().map(PeerAddress::address).toList();
    require(Set.copyOf(addresses).size() == addresses.size(), "every address once");
    require(
        addresses.stream().noneMatch(address -> address.port() == 0 || address.isWildcard()),
        "a host and a port at which the other servers can connect");
    require(
        addresses.stream().map(HostPort::isLoopback).distinct().count() == 1,
        "loopback addresses for all servers or for none");
    return this;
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
