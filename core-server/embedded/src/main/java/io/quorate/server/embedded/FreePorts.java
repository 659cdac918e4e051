package io.quorate.server.embedded;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds ports for servers of a test, which keep them over restarts.
 *
 * <p>The ports lie below the range from which operating systems take the ports of outgoing
 * connections. So no connection can take the port of a server while that server is down. Neither
 * can a server of another JVM that uses this class: each JVM has a block of ports for itself.
 * Thread-safe.
 */
public final class FreePorts {
  private static final int PORT_MIN = 15_000;
  private static final int PORT_MAX_EXCLUSIVE = 32_000;
  private static final int BLOCK_PORTS = 200;
  private static final FreePorts OF_THIS_JVM = claim();

  private final int min;
  private final int maxExclusive;

  /** Stays open as long as the JVM runs, so that other JVMs do not use the block. */
  @SuppressWarnings("UnusedVariable") // an unreferenced socket would be closed
  private final @Nullable ServerSocket claim;

  private int next;

  private FreePorts(int min, int maxExclusive, @Nullable ServerSocket claim) {
    this.min = min;
    this.maxExclusive = maxExclusive;
    this.claim = claim;
    this.next = min;
  }

  /** Begins with a random block. If all are taken, this JVM shares the ports of the others. */
  private static FreePorts claim() {
    int blocks = (PORT_MAX_EXCLUSIVE - PORT_MIN) / BLOCK_PORTS;
    int first = new SplittableRandom().nextInt(blocks);
    for (int i = 0; i < blocks; i++) {
      int port = PORT_MIN + (first + i) % blocks * BLOCK_PORTS;
      ServerSocket claim = listen(port);
      if (claim != null) {
        return new FreePorts(port + 1, port + BLOCK_PORTS, claim);
      }
    }
    return new FreePorts(PORT_MIN, PORT_MAX_EXCLUSIVE, null);
  }

  /**
   * {@return different ports that are free on loopback at this moment}
   *
   * @param count the number of ports
   * @throws IllegalStateException if the block of this JVM has fewer free ports
   */
  public static List<Integer> find(int count) {
    return OF_THIS_JVM.findFree(count);
  }

  private synchronized List<Integer> findFree(int count) {
    List<Integer> found = new ArrayList<>();
    for (int port = min; port < maxExclusive && found.size() < count; port++) {
      if (isFree(next)) {
        found.add(next);
      }
      next = next + 1 < maxExclusive ? next + 1 : min;
    }
    if (found.size() < count) {
      throw new IllegalStateException(
          "no %d free ports between %d and %d".formatted(count, min, maxExclusive));
    }
    return found;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = listen(port)) {
      return socket != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns null if the port is in use. */
  private static @Nullable ServerSocket listen(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      return null;
    }
  }
}
