package io.quorate.server.embedded;

import io.quorate.server.config.DnsConfig;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of an ensemble, and the ports that belong to them.
 *
 * @param temporary whether {@link #close} deletes them
 */
record EnsembleDirectory(Path path, boolean temporary) {
  static final String LOOPBACK = "127.0.0.1";

  /** For peers, clients and DNS. */
  private static final int PORTS_PER_SERVER = 3;

  /** Opens a directory; null for a temporary one. */
  static EnsembleDirectory open(@Nullable Path given) {
    if (given != null) {
      return new EnsembleDirectory(given, false);
    }
    try {
      return new EnsembleDirectory(Files.createTempDirectory("quorate-ensemble-"), true);
    } catch (IOException e) {
      throw new UncheckedIOException("can't create a temporary directory", e);
    }
  }

  Path ofServer(int id) {
    return path.resolve("server-" + id);
  }

  /**
   * Returns the configuration of each server, with its id, directory and ports. Voters come first.
   */
  List<ServerConfig> configs(ServerConfig base, int voters, int observers) {
    int count = voters + observers;
    List<Integer> ports = ports(PORTS_PER_SERVER * count);
    List<PeerAddress> peers = new ArrayList<>();
    List<PeerAddress> clientAddresses = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      peers.add(new PeerAddress(id, new HostPort(LOOPBACK, ports.get(id - 1)), id > voters));
      HostPort forClients = new HostPort(LOOPBACK, ports.get(count + id - 1));
      clientAddresses.add(new PeerAddress(id, forClients));
    }
    ServerConfig common =
        base.with(
            "ensemble.servers",
            peers,
            "zookeeper.client.addresses",
            count == 1 ? List.of() : clientAddresses);
    List<ServerConfig> configs = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      configs.add(
          common.with(
              "server.id",
              id,
              "data.dir",
              ofServer(id),
              "peer.port",
              ports.get(id - 1),
              "client.port",
              ports.get(count + id - 1),
              "dns.port",
              dnsPort(base.dns(), id, ports.get(2 * count + id - 1))));
    }
    return configs;
  }

  private static String dnsPort(DnsConfig wanted, int id, int free) {
    if (!wanted.isOn() && wanted.services().isEmpty()) {
      return "off";
    }
    return String.valueOf(wanted.port() > 0 ? wanted.port() + id - 1 : free);
  }

  /**
   * Returns free ports, and the same ones at each later start, because the data of the servers
   * contains them.
   */
  List<Integer> ports(int count) {
    Path file = path.resolve("ports");
    try {
      if (Files.exists(file)) {
        List<Integer> ports = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
        if (ports.size() != count) {
          throw new IllegalArgumentException(
              "%s holds an ensemble of %d servers, not of %d"
                  .formatted(path, ports.size() / PORTS_PER_SERVER, count / PORTS_PER_SERVER));
        }
        return ports;
      }
      List<Integer> ports = FreePorts.find(count);
      Files.createDirectories(path);
      Files.write(file, ports.stream().map(String::valueOf).toList());
      return ports;
    } catch (IOException e) {
      throw new UncheckedIOException("can't use " + file, e);
    }
  }

  void close() {
    if (!temporary || !Files.exists(path)) {
      return;
    }
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("can't delete " + path, e);
    }
  }
}
