package io.quorate.samples.benchmark;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Delays the bytes between servers, as the distance between the zones of a cloud does.
 *
 * <p>A server listens on {@link #NEAR}. The other servers connect to the same port on {@link #FAR},
 * where a relay passes the bytes on after half a round trip. The kernel's netem could do this too,
 * but the kernels of many virtual machines lack it.
 */
final class Network {
  static final String NEAR = "127.0.0.1";
  static final String FAR = "127.0.0.2";
  static final int ROUND_TRIP_MILLIS = 2;

  private static final long ONE_WAY_NANOS = TimeUnit.MILLISECONDS.toNanos(ROUND_TRIP_MILLIS) / 2;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int PINGS = 300;

  /** Bytes on their way. An empty packet ends the stream. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Packet(byte[] bytes, long dueNanos) {}

  @FunctionalInterface
  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final long holdNanos;

  /** Creates a network whose relays hold all bytes for this time. */
  Network(long holdNanos) {
    this.holdNanos = holdNanos;
  }

  /** Returns a network whose round trip includes the time that the relay itself needs. */
  static Network calibrated() throws IOException {
    // A low percentile, so that other work on the machine does not shorten the delay.
    long oneWayNanos = new Network(ONE_WAY_NANOS).pings()[PINGS / 10] / 2;
    return new Network(Math.max(0, ONE_WAY_NANOS - (oneWayNanos - ONE_WAY_NANOS)));
  }

  /** Measures the median round trip of one byte. */
  long roundTripNanos() throws IOException {
    return pings()[PINGS / 2];
  }

  /** Returns the sorted times of some round trips. */
  private long[] pings() throws IOException {
    try (ServerSocket echo = new ServerSocket(0, 1, InetAddress.getByName(NEAR));
        Closeable relay = relay(echo.getLocalPort());
        Socket near = new Socket(FAR, echo.getLocalPort());
        Socket far = echo.accept()) {
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      long[] nanos = new long[PINGS];
      for (int i = 0; i < PINGS; i++) {
        long start = System.nanoTime();
        near.getOutputStream().write(1);
        far.getOutputStream().write(far.getInputStream().read());
        if (near.getInputStream().read() < 0) {
          throw new IOException("the relay closed the connection");
        }
        nanos[i] = System.nanoTime() - start;
      }
      Arrays.sort(nanos);
      return nanos;
    }
  }

  /** Relays connections to this port until the result is closed. */
  Closeable relay(int port) throws IOException {
    ServerSocket listening;
    try {
      listening = new ServerSocket(port, 0, InetAddress.getByName(FAR));
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on %s:%d. On macOS, run \"sudo ifconfig lo0 alias %s\" first"
              .formatted(FAR, port, FAR),
          e);
    }
    start(
        () -> {
          while (true) {
            Socket accepted = listening.accept();
            start(() -> connect(accepted, listening));
          }
        });
    return listening;
  }

  /** Waits for a server that still starts, because the caller cannot be refused any more. */
  private void connect(Socket accepted, ServerSocket listening) throws IOException {
    while (!listening.isClosed()) {
      try {
        Socket server = new Socket(NEAR, listening.getLocalPort());
        pass(accepted, server);
        pass(server, accepted);
        return;
      } catch (IOException e) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
    accepted.close();
  }

  /** Uses two threads, so that bytes that wait do not delay the arrival of the next ones. */
  private void pass(Socket from, Socket to) {
    BlockingQueue<Packet> underWay = new LinkedBlockingQueue<>();
    start(() -> receive(from, underWay));
    start(() -> deliver(underWay, to));
  }

  private void receive(Socket from, BlockingQueue<Packet> underWay) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int read; (read = from.getInputStream().read(buffer)) > 0; ) {
        underWay.add(new Packet(Arrays.copyOf(buffer, read), System.nanoTime() + holdNanos));
      }
    } finally {
      underWay.add(new Packet(new byte[0], 0));
    }
  }

  private static void deliver(BlockingQueue<Packet> underWay, Socket to)
      throws IOException, InterruptedException {
    try (to) {
      to.setTcpNoDelay(true);
      for (Packet next = underWay.take(); next.bytes.length > 0; next = underWay.take()) {
        while (next.dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(next.dueNanos - System.nanoTime());
        }
        to.getOutputStream().write(next.bytes);
      }
    }
  }

  private static void start(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException e) {
                // A socket was closed. The servers notice the end of their connection.
              }
            },
            "relay");
    thread.setDaemon(true);
    thread.start();
  }
}
