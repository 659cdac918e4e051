package io.quorate.recipes.torture;

import io.quorate.server.faults.SocketThread;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An external store that checks fencing tokens. For each subject, it refuses a write whose token is
 * lower than the highest recorded one. No faults are injected into it.
 */
final class FencedStore implements AutoCloseable {
  private final ServerSocket listener;
  private final ServerSocket ofRivals;
  private final Map<String, Long> greatest = new HashMap<>();
  private long written;
  private final List<Socket> open = new CopyOnWriteArrayList<>();

  FencedStore() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    ofRivals = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    SocketThread.start("store", () -> accept(listener));
    SocketThread.start("store for rivals", () -> accept(ofRivals));
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Writes through this port do not count as progress, so they cannot hide stuck Java clients. */
  int portOfRivals() {
    return ofRivals.getLocalPort();
  }

  private void accept(ServerSocket server) throws IOException {
    while (true) {
      Socket client = server.accept();
      client.setTcpNoDelay(true);
      open.add(client);
      SocketThread.start("store connection", () -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      DataOutputStream out = new DataOutputStream(client.getOutputStream());
      while (true) {
        boolean records = in.readBoolean();
        boolean counts = client.getLocalPort() == port();
        out.writeBoolean(take(in.readUTF(), in.readLong(), records, counts));
      }
    } finally {
      open.remove(client);
    }
  }

  private synchronized boolean take(String subject, long token, boolean records, boolean counts) {
    long known = greatest.getOrDefault(subject, 0L);
    if (token < known) {
      return false;
    }
    if (records) {
      greatest.put(subject, token);
      written += counts ? 1 : 0;
    }
    return true;
  }

  /** The number of tokens of Java clients recorded so far. */
  synchronized long written() {
    return written;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    ofRivals.close();
    for (Socket each : open) {
      each.close();
    }
  }

  /** A client's connection to the store. Calls from several threads are serialized. */
  static final class Access {
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    Access(int port) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      in = new DataInputStream(socket.getInputStream());
      out = new DataOutputStream(socket.getOutputStream());
    }

    /**
     * Returns whether the store accepted the write.
     *
     * @param records whether the store records the token; false for a shared grant
     */
    synchronized boolean write(String subject, long token, boolean records) throws IOException {
      out.writeBoolean(records);
      out.writeUTF(subject);
      out.writeLong(token);
      return in.readBoolean();
    }
  }
}
