package io.quorate.samples.benchmark;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

/** Sends requests on several connections from one thread. */
final class RawLoad {
  private static final long TIMEOUT_MILLIS = 30_000;

  /** Chooses requests. */
  @FunctionalInterface
  interface Requests {
    /** Sends one request, or returns false if there is none left. */
    boolean next(RawConnection connection);
  }

  private RawLoad() {}

  /**
   * Works for about {@code nanos}, or until no request is left.
   *
   * @param servers as {@code host:port}; the connections use them in turn
   * @param inFlight requests without an answer on each connection
   */
  static Measured run(
      List<String> servers, int connections, int inFlight, long nanos, Requests requests)
      throws IOException, InterruptedException {
    List<RawConnection> open = new ArrayList<>();
    try {
      for (int i = 0; i < connections; i++) {
        open.add(RawConnection.open(servers.get(i % servers.size()), inFlight));
      }
      return run(open, nanos, requests);
    } finally {
      for (RawConnection each : open) {
        each.close();
      }
    }
  }

  private static Measured run(List<RawConnection> connections, long nanos, Requests requests)
      throws IOException {
    Recorder recorder = new Recorder();
    try (Selector selector = Selector.open()) {
      long begin = System.nanoTime();
      int busy = 0;
      for (RawConnection each : connections) {
        each.register(selector);
        busy += each.send(requests) ? 1 : 0;
      }
      while (busy > 0) {
        if (selector.select(TIMEOUT_MILLIS) == 0) {
          throw new IOException("no answer for " + TIMEOUT_MILLIS + " ms");
        }
        for (SelectionKey key : selector.selectedKeys()) {
          RawConnection connection = (RawConnection) key.attachment();
          connection.receive(recorder);
          boolean over = System.nanoTime() - begin >= nanos;
          if (!connection.send(over ? nothing -> false : requests)) {
            key.cancel();
            busy--;
          }
        }
        selector.selectedKeys().clear();
      }
      Measured measured = Recorder.together(List.of(recorder), System.nanoTime() - begin);
      // The newest znodes may not have reached every server yet.
      int missing = connections.stream().mapToInt(RawConnection::missing).sum();
      if (missing * 100L > measured.count()) {
        throw new IOException("%d of %d znodes are missing".formatted(missing, measured.count()));
      }
      return measured;
    }
  }
}
