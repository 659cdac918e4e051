package io.quorate.samples.tour;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * The ports of one tour: ten consecutive ports, from 2181 or the next ten free ones. This listens
 * at the last one until it is closed, so that another tour takes other ports.
 */
final class Ports implements AutoCloseable {
  private static final int FIRST = 2181;
  private static final int ROW = 10;
  private static final int ROWS_MAX = 100;

  private final int first;
  private final ServerSocket claim;

  private Ports(int first, ServerSocket claim) {
    this.first = first;
    this.claim = claim;
  }

  static Ports claim() throws IOException {
    for (int first = FIRST; first < FIRST + ROWS_MAX * ROW; first += ROW) {
      ServerSocket claim = listen(first + ROW - 1);
      if (claim != null) {
        if (areFree(first, first + ROW - 1)) {
          return new Ports(first, claim);
        }
        claim.close();
      }
    }
    throw new IOException(
        "expected ten consecutive free ports between "
            + FIRST
            + " and "
            + (FIRST + ROWS_MAX * ROW));
  }

  private static boolean areFree(int first, int endExclusive) throws IOException {
    for (int port = first; port < endExclusive; port++) {
      try (ServerSocket socket = listen(port)) {
        if (socket == null) {
          return false;
        }
      }
    }
    return true;
  }

  private static @Nullable ServerSocket listen(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      return null; // busy
    }
  }

  int first() {
    return first;
  }

  int client(int serverId) {
    return first + serverId - 1;
  }

  int peer(int serverId) {
    return first + 4 + serverId;
  }

  @Override
  public void close() throws IOException {
    claim.close();
  }
}
