package io.quorate.server.cli.demo;

import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The directories of a developer's ensemble, one for each server. The configuration stays as it was
 * first written, because the data of the servers contains their ports.
 */
final class EnsembleLayout {

  private static final String LOOPBACK = "127.0.0.1";

  /** Differences to the client ports, like those of the defaults 2181, 2888 and 9181. */
  private static final int PEER_PORT_OFFSET = 707;

  private static final int ADMIN_PORT_OFFSET = 7_000;

  private EnsembleLayout() {}

  /** Returns the directories in the order of ids. Writes the configuration in the first run. */
  static List<Path> prepare(Path root, int voters, int observers, int basePort, PrintStream err)
      throws IOException {
    List<Path> directories = new ArrayList<>();
    for (int id = 1; id <= voters + observers; id++) {
      directories.add(root.resolve("server-" + id));
    }
    Path first = directories.get(0).resolve(ServerProcess.CONFIG_FILE);
    if (Files.exists(first)) {
      List<PeerAddress> servers = ConfigParser.read(first).ensemble().servers();
      int observing = (int) servers.stream().filter(PeerAddress::observer).count();
      if (observing != observers || servers.size() != directories.size()) {
        throw new IllegalArgumentException(
            "%s contains another ensemble; use --servers %d --observers %d, or another --dir"
                .formatted(root, servers.size() - observing, observing));
      }
    } else {
      write(directories, voters, basePort, err);
    }
    return directories;
  }

  private static void write(List<Path> directories, int voters, int basePort, PrintStream err)
      throws IOException {
    Set<Integer> taken = new HashSet<>();
    Set<Integer> busy = new TreeSet<>();
    List<PeerAddress> servers = new ArrayList<>();
    List<PeerAddress> clientAddresses = new ArrayList<>();
    List<Integer> adminPorts = new ArrayList<>();
    for (int id = 1; id <= directories.size(); id++) {
      int port = basePort + id - 1;
      clientAddresses.add(new PeerAddress(id, address(port, taken, busy)));
      servers.add(new PeerAddress(id, address(port + PEER_PORT_OFFSET, taken, busy), id > voters));
      adminPorts.add(address(port + ADMIN_PORT_OFFSET, taken, busy).port());
    }
    if (!busy.isEmpty()) {
      err.println("These ports are in use, so the servers take the next free ones: " + busy);
    }
    for (int id = 1; id <= directories.size(); id++) {
      ServerProcess.configure(
          directories.get(id - 1),
          id,
          servers,
          clientAddresses,
          "admin.port = " + adminPorts.get(id - 1));
    }
  }

  /** Returns the wanted port or the next free one, and notes the ports of other programs. */
  private static HostPort address(int wanted, Set<Integer> taken, Set<Integer> busy) {
    for (int port = wanted; port <= HostPort.PORT_MAX; port++) {
      if (!isFree(port)) {
        busy.add(port);
      } else if (taken.add(port)) {
        return new HostPort(LOOPBACK, port);
      }
    }
    throw new CommandFailure(ExitCodes.UNAVAILABLE, "no port from " + wanted + " on is free");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // Like the server, which can use a port whose old connections are still closing.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(LOOPBACK, port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
