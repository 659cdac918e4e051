package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the heap for large bodies. Small ones always pass, so a flood cannot stop the renewal of a
 * lease.
 */
final class HttpMemory {
  static final int SMALL_BYTES_MAX = 16 << 10;

  private final long bytesMax;

  /** The body that each connection receives or sends. The oldest one comes first. */
  private final Map<HttpConnection, byte[]> inTransit = new LinkedHashMap<>();

  /** Many followers can send the same array, which counts once. */
  private final IdentityHashMap<byte[], Integer> users = new IdentityHashMap<>();

  private long transitBytes;
  private long runningBytes;

  /**
   * @param bytesMax for bodies in transit, and again for those of running requests
   */
  HttpMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Sets the body of a connection. Makes room by closing those that have been slow the longest. */
  void hold(HttpConnection connection, byte[] body) {
    release(connection);
    if (body.length <= SMALL_BYTES_MAX) {
      return;
    }
    transitBytes += users.merge(body, 1, Integer::sum) == 1 ? body.length : 0;
    while (transitBytes > bytesMax && !inTransit.isEmpty()) {
      HttpConnection slowest = inTransit.keySet().iterator().next();
      release(slowest);
      slowest.cutOff();
    }
    inTransit.put(connection, body);
  }

  void release(HttpConnection connection) {
    byte[] body = inTransit.remove(connection);
    if (body != null && users.computeIfPresent(body, (any, n) -> n == 1 ? null : n - 1) == null) {
      transitBytes -= body.length;
    }
  }

  /** Runs a request unless too many large ones are running. */
  CompletableFuture<Response> admit(int bytes, Supplier<CompletableFuture<Response>> request) {
    if (bytes <= SMALL_BYTES_MAX) {
      return request.get();
    }
    // The text, its tree and its value exist at the same time.
    long needed = 4L * bytes;
    if (runningBytes > 0 && runningBytes + needed > bytesMax) {
      throw Problem.Code.LIMIT_REACHED.because("Too many large requests are running. Try again.");
    }
    runningBytes += needed;
    return completedFuture(bytes)
        .thenCompose(admitted -> request.get())
        .whenComplete((response, failure) -> runningBytes -= needed);
  }
}
