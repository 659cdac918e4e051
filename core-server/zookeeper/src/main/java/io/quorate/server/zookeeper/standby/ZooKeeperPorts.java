package io.quorate.server.zookeeper.standby;

import io.quorate.server.config.HostPort;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.config.RunningZooKeeper;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether ZooKeeper runs, without getting in its way.
 *
 * <p>Only the client ports of this machine matter for safety: ZooKeeper cannot run while this class
 * holds them. The ports of the other servers only tell a restart from the end of the ensemble.
 */
final class ZooKeeperPorts implements AutoCloseable {
  static final String HERE = "on this machine";

  private static final int CONNECT_MILLIS = 500;

  /** ZooKeeper waits for a request, but a proxy without a server behind it closes at once. */
  private static final int SILENCE_MILLIS = 100;

  private final List<HostPort> clientPorts = new ArrayList<>();
  private final List<HostPort> addresses;
  private final HostPort peerPort;

  /** The other ports that the server needs, by their names. */
  private final Map<String, HostPort> others = new TreeMap<>();

  private final List<ServerSocket> held = new ArrayList<>();
  private boolean hasStoppedHere;

  /**
   * @param addresses where ZooKeeper's servers listen as long as they run
   */
  ZooKeeperPorts(ServerConfig config, List<HostPort> addresses, boolean needsAdminPort) {
    String bind = config.client().bind();
    clientPorts.add(new HostPort(bind, config.client().port()));
    if (config.tls().clientPort() >= 0) {
      String tlsBind = Objects.requireNonNullElse(config.tls().clientBind(), bind);
      clientPorts.add(new HostPort(tlsBind, config.tls().clientPort()));
    }
    this.addresses = addresses;
    peerPort = new HostPort(config.ensemble().bind(), config.ensemble().port());
    addOther("admin port", config.admin().bind(), needsAdminPort ? config.admin().port() : 0);
    addOther("metrics port", config.zooKeeper().metricsBind(), config.zooKeeper().metricsPort());
    addOther("DNS port", config.dns().bind(), config.dns().port());
  }

  private void addOther(String name, String bind, int port) {
    if (port > 0) {
      others.put(name, new HostPort(bind, port));
    }
  }

  /**
   * Tries the ports that ZooKeeper does not hold, and describes those that the server could not
   * open.
   *
   * @param running null if ZooKeeper has stopped, or is invisible
   */
  List<String> problems(@Nullable RunningZooKeeper running) {
    List<String> problems = new ArrayList<>();
    Set<Integer> ofZooKeeper = running == null ? Set.of() : running.ports();
    String hint =
        running == null && !hasStoppedHere
            ? ". If ZooKeeper holds it, run this standby as ZooKeeper's user"
            : "";
    others.forEach(
        (name, port) -> {
          try (ServerSocket socket = new ServerSocket()) {
            if (!ofZooKeeper.contains(port.port())) {
              socket.bind(new InetSocketAddress(port.host(), port.port()));
            }
          } catch (IOException e) {
            problems.add(
                "its %s %s cannot be opened: %s%s".formatted(name, port, e.getMessage(), hint));
          }
        });
    // ZooKeeper opens this port whenever it wins an election, so a bind could disturb it.
    if ((running != null || hasStoppedHere)
        && !ofZooKeeper.contains(peerPort.port())
        && answers(peerPort)) {
      problems.add("another program listens at its peer port " + peerPort);
    }
    return problems;
  }

  /** Returns where ZooKeeper runs. Otherwise it holds the client ports, and returns null. */
  @Nullable String holdUnlessRunning() throws IOException {
    // ZooKeeper logs each connection, and could fail to start during a bind. So this binds until
    // ZooKeeper has stopped, and connects until it is back.
    hasStoppedHere = hasStoppedHere ? clientPorts.stream().noneMatch(this::answers) : hold();
    close();
    if (!hasStoppedHere) {
      return HERE;
    }
    String elsewhere = runningElsewhere();
    return elsewhere != null || hold() ? elsewhere : HERE;
  }

  /** Returns where another server of ZooKeeper runs; null if none can be reached. */
  @Nullable String runningElsewhere() {
    return addresses.stream()
        .filter(address -> held.stream().noneMatch(own -> own.getLocalPort() == address.port()))
        .filter(this::answers)
        .findFirst()
        .map(at -> "at " + at)
        .orElse(null);
  }

  /** Opens the client ports; returns false if one is in use. */
  boolean hold() throws IOException {
    for (HostPort port : clientPorts) {
      ServerSocket socket = new ServerSocket();
      held.add(socket);
      try {
        socket.bind(new InetSocketAddress(port.host(), port.port()));
      } catch (BindException e) {
        close();
        if (String.valueOf(e.getMessage()).contains("already in use")) {
          return false;
        }
        throw new IOException("client port " + port + " can't be opened: " + e.getMessage(), e);
      }
    }
    return true;
  }

  private boolean answers(HostPort address) {
    try (Socket socket = new Socket()) {
      socket.connect(
          address.isWildcard()
              ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.port())
              : new InetSocketAddress(address.host(), address.port()),
          CONNECT_MILLIS);
      return staysOpen(socket);
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean staysOpen(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MILLIS);
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException e) {
      return true;
    }
  }

  /** Releases the client ports. They can be held again. */
  @Override
  public void close() throws IOException {
    for (ServerSocket socket : held) {
      socket.close();
    }
    held.clear();
  }
}
