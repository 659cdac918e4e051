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
 * A store outside of the ensemble that knows of it only the tokens: for each subject it refuses
 * whoever comes with a lower one than the greatest that it recorded. No fault is done to it.
 */
final class FencedStore implements AutoCloseable {
  private final ServerSocket listener;
  private final Map<String, Long> greatest = new HashMap<>();
  private long written;
  private final List<Socket> open = new CopyOnWriteArrayList<>();

  FencedStore() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    SocketThread.start("store", this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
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
        out.writeBoolean(take(in.readUTF(), in.readLong(), records));
      }
    } finally {
      open.remove(client);
    }
  }

  private synchronized boolean take(String subject, long token, boolean records) {
    long known = greatest.getOrDefault(subject, 0L);
    if (token < known) {
      return false;
    }
    if (records) {
      greatest.put(subject, token);
      written++;
    }
    return true;
  }

  /** How many tokens it recorded so far. */
  synchronized long written() {
    return written;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket each : open) {
      each.close();
    }
  }

  /** A client's way to the store. Any thread, one at a time. */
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
     * Whether the store took it.
     *
     * @param records whether the token counts from now on; false for a grant that others share
     */
    synchronized boolean write(String subject, long token, boolean records) throws IOException {
      out.writeBoolean(records);
      out.writeUTF(subject);
      out.writeLong(token);
      return in.readBoolean();
    }
  }
}
