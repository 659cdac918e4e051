package io.quorate.server.adversary;

import io.quorate.server.http.Call;
import io.quorate.server.http.Operation;
import io.quorate.server.http.RawConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Hostile HTTP connections to one server. They read only when they are told to. */
final class HttpCrowd implements AutoCloseable {
  private static final Operation SYNC = Operation.of("getZnode");

  private final int port;
  private final List<RawConnection> connections = new ArrayList<>();

  HttpCrowd(int port) {
    this.port = port;
  }

  /**
   * Returns the bytes of a request. With a proxy header, the server takes the attacker for another
   * user than the bystanders, although all have the same address.
   */
  static byte[] bytesOf(Call call) {
    return call.header("Via", "1.1 adversary").bytes();
  }

  /** Opens connections that never read, and sends bytes on each of them. */
  void send(int count, IntFunction<byte[]> bytes) {
    send(count, bytes, /* reads= */ false);
  }

  private void send(int count, IntFunction<byte[]> bytes, boolean reads) {
    for (int i = 0; i < count; i++) {
      RawConnection connection = open(reads);
      connections.add(connection);
      try {
        connection.send(bytes.apply(i));
      } catch (IOException e) {
        // The server may close a hostile connection.
      }
    }
  }

  private RawConnection open(boolean reads) {
    try {
      Socket socket = new Socket();
      if (!reads) {
        // This keeps unread answers in the server. A reader would stall with such a buffer:
        // its window can stay below one segment, and Linux then waits up to two minutes.
        socket.setReceiveBufferSize(4 << 10);
      }
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return new RawConnection(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends bytes on new connections. Then reads answers from each, unless the server closes it. */
  void sendAndRead(int count, byte[] bytes, int answers) {
    sendAndRead(count, bytes, answers, answer -> {});
  }

  void sendAndRead(int count, byte[] bytes, int answers, Consumer<RawConnection.Answer> each) {
    int first = connections.size();
    send(count, i -> bytes, /* reads= */ true);
    for (RawConnection connection : connections.subList(first, connections.size())) {
      try {
        for (int i = 0; i < answers; i++) {
          RawConnection.Answer answer = connection.read();
          if (answer.status() == 500) {
            throw new AssertionError("The server has failed: " + answer);
          }
          each.accept(answer);
        }
      } catch (SocketTimeoutException e) {
        throw new AssertionError("The server at port " + port + " does not answer.", e);
      } catch (IOException e) {
        // The server may close a hostile connection.
      }
    }
  }

  /** Sends a request that prepares an attack, and returns its answer. */
  RawConnection.Answer ask(Call call) {
    try (RawConnection connection = new RawConnection(port)) {
      return connection.ask(call);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends ordinary requests for a while, during which the server works on those of the crowd. */
  void linger(int requestsMin, int millisMin) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMin);
    Call call = SYNC.with(Map.of("path", Arena.ROOT));
    try (RawConnection connection = new RawConnection(port)) {
      for (int i = 0; i < requestsMin || System.nanoTime() - endNanos < 0; i++) {
        connection.send(call.bytes());
        var unused = connection.read().text("path");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Resets all connections. The crowd can then open new ones. */
  @Override
  public void close() {
    try {
      for (RawConnection connection : connections) {
        connection.abort();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    connections.clear();
  }
}
