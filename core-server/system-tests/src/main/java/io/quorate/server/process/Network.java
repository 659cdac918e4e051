package io.quorate.server.process;

import io.quorate.server.faults.SocketThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for all traffic between servers, and between servers and client processes. Each pair has
 * one {@link Wire}.
 *
 * <p>Each server has its own loopback address, on which this proxy listens and forwards. The proxy
 * reads the dialler's id from the first bytes. The package {@code transport.peer} describes them.
 */
public final class Network implements Links {
  /**
   * The offset of the dialler's id, after the preamble, the length, the checksum and the message
   * kind.
   */
  private static final int DIALLER_AT = 4 + 4 + 4 + 1;

  private final ServerProcesses servers;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Map<String, Wire> wires = new TreeMap<>();

  /** Creates the wires between the servers. */
  public Network(ServerProcesses servers) throws IOException {
    this.servers = servers;
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      for (int dialler = id + 1; dialler <= ServerProcesses.SERVERS; dialler++) {
        wires.put(peers(dialler, id), new Wire(peers(dialler, id)));
      }
      int server = id;
      int port = servers.peerPort(id);
      ServerSocket listener = new ServerSocket(port, 50, InetAddress.getByName(peerHost(id)));
      accept(listener, dialler -> onPeer(dialler, server, port));
    }
  }

  /** The address at which the peers of a server connect to it. */
  public static String peerHost(int server) {
    return "127.0.1." + server;
  }

  private static String peers(int dialler, int server) {
    return "servers " + server + "-" + dialler;
  }

  private static String clients(int process, int server) {
    return "clients " + process + "-server " + server;
  }

  /** Handles a new connection. */
  private interface OnConnection {
    void accepted(Socket socket) throws IOException;
  }

  private void accept(ServerSocket listener, OnConnection action) {
    listeners.add(listener);
    SocketThread.start(
        "accept " + listener,
        () -> {
          while (true) {
            Socket socket = listener.accept();
            socket.setTcpNoDelay(true);
            action.accepted(socket);
          }
        });
  }

  private void onPeer(Socket dialler, int server, int port) {
    SocketThread.start(
        "who dials",
        () -> {
          int length = DIALLER_AT + Integer.BYTES;
          byte[] begin = dialler.getInputStream().readNBytes(length);
          Wire wire =
              begin.length == length
                  ? peerWire(ByteBuffer.wrap(begin).getInt(DIALLER_AT), server)
                  : null;
          if (wire == null) {
            dialler.close();
          } else {
            wire.connect(dialler, begin, port);
          }
        });
  }

  private @Nullable Wire peerWire(int dialler, int server) {
    return wires.get(peers(dialler, server));
  }

  @Override
  public String connectClients(int process) throws IOException {
    StringJoiner addresses = new StringJoiner(",");
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      Wire wire = new Wire(clients(process, id));
      wires.put(clients(process, id), wire);
      ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      int port = servers.clientPort(id);
      accept(listener, dialler -> wire.connect(dialler, new byte[0], port));
      addresses.add("127.0.0.1:" + listener.getLocalPort());
    }
    return addresses.toString();
  }

  @Override
  public Wire betweenServers(int one, int other) {
    return wire(peers(Math.max(one, other), Math.min(one, other)));
  }

  @Override
  public Wire betweenClientsAndServer(int process, int server) {
    return wire(clients(process, server));
  }

  @Override
  public boolean canReset() {
    return true;
  }

  private Wire wire(String name) {
    Wire wire = wires.get(name);
    if (wire == null) {
      throw new IllegalArgumentException("no wire " + name + " among " + wires.keySet());
    }
    return wire;
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    wires.values().forEach(Wire::reset);
  }
}
