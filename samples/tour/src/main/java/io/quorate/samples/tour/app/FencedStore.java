package io.quorate.samples.tour.app;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The thing that a lock protects: a store that knows nothing of Quorate but one rule, and keeps it:
 * <em>a write with a token lower than the highest seen is refused</em>.
 *
 * <p>One line in, one line out, over TCP on loopback: {@code token writer} is answered {@code OK}
 * or {@code REFUSED highest}. Stale writes are counted whether or not the rule is on, so that
 * {@link Mistake#FENCING} shows.
 */
public final class FencedStore {
  private final boolean fencing;
  private final ServerSocket server;
  private long highest;
  private long accepted;
  private long staleTried;
  private long staleTaken;

  /** Listens at a free port until the JVM ends. */
  public FencedStore(boolean fencing) throws IOException {
    this.fencing = fencing;
    this.server = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    inBackground(this::listen, "store");
  }

  private static void inBackground(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
  }

  public int port() {
    return server.getLocalPort();
  }

  private void listen() {
    try {
      while (true) {
        Socket client = server.accept();
        inBackground(() -> serve(client), "store-client");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the store cannot accept connections", e);
    }
  }

  private void serve(Socket client) {
    try (client;
        Line line = new Line(client)) {
      String request = line.read();
      while (request != null) {
        line.write(write(Long.parseLong(request.split(" ", 2)[0])));
        request = line.read();
      }
    } catch (IOException e) {
      // A client that was killed: its connection ends like this.
      return;
    }
  }

  private synchronized String write(long token) {
    boolean stale = token < highest;
    staleTried += stale ? 1 : 0;
    if (stale && fencing) {
      return "REFUSED " + highest;
    }
    highest = Math.max(highest, token);
    accepted++;
    staleTaken += stale ? 1 : 0;
    return "OK";
  }

  public synchronized long accepted() {
    return accepted;
  }

  public synchronized long staleTried() {
    return staleTried;
  }

  public synchronized long staleTaken() {
    return staleTaken;
  }

  /** One end of a connection that speaks in lines. */
  private record Line(BufferedReader in, Writer out) implements AutoCloseable {
    Line(Socket socket) throws IOException {
      this(
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)),
          new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8));
    }

    @Nullable String read() throws IOException {
      return in.readLine();
    }

    void write(String text) throws IOException {
      out.write(text + "\n");
      out.flush();
    }

    @Override
    public void close() throws IOException {
      out.close();
      in.close();
    }
  }

  /** One connection to a store, for one thread. */
  static final class Client implements AutoCloseable {
    private final Line line;

    Client(int port) {
      try {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        line = new Line(socket);
      } catch (IOException e) {
        throw new UncheckedIOException("no store at port " + port, e);
      }
    }

    /** Whether the store took it. */
    boolean write(long token, String writer) {
      try {
        line.write(token + " " + writer);
        return "OK".equals(line.read());
      } catch (IOException e) {
        throw new UncheckedIOException("the store is gone", e);
      }
    }

    @Override
    public void close() {
      try {
        line.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
