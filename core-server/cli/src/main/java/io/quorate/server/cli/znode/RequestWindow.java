package io.quorate.server.cli.znode;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps several requests in flight, and handles their results in order. It limits the number and
 * the bytes of the requests, so that neither the client nor a server refuses them.
 */
public final class RequestWindow {
  private static final int REQUESTS_MAX = 256;
  private static final int BYTES_MAX = 4 << 20;

  /** The assumed size of a read, which allows 32 results of any size to wait in memory. */
  public static final int READ_BYTES = BYTES_MAX / 32;

  private final Deque<Request> inFlight = new ArrayDeque<>();
  private long bytes;

  /** Waits for the result of a request and handles it. */
  public interface Completion {
    void run() throws InterruptedException;
  }

  private record Request(int bytes, Completion completion) {}

  /** Adds a request that was sent. Completes the oldest ones while the window is full. */
  public void add(int requestBytes, Completion completion) throws InterruptedException {
    inFlight.add(new Request(requestBytes, completion));
    bytes += requestBytes;
    while (inFlight.size() >= REQUESTS_MAX || bytes >= BYTES_MAX) {
      completeOldest();
    }
  }

  /** Completes all requests. */
  public void drain() throws InterruptedException {
    while (!inFlight.isEmpty()) {
      completeOldest();
    }
  }

  private void completeOldest() throws InterruptedException {
    Request oldest = inFlight.remove();
    bytes -= oldest.bytes();
    oldest.completion().run();
  }
}
