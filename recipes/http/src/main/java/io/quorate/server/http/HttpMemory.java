package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.server.web.HttpProblem;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the heap for large requests and answers. Small ones always pass, so a flood cannot stop
 * the renewal of a lease.
 */
final class HttpMemory {
  static final int SMALL_BYTES_MAX = 8 << 10;

  /** The heap for one field of a parsed body, and for its copies. */
  private static final int FIELD_BYTES = 200;

  private static final int FIELDS_MAX = 10_000;

  private final long bytesMax;

  /** The connections with large input or a large answer. The oldest one comes first. */
  private final Set<HttpConnection> large = new LinkedHashSet<>();

  private final Map<HttpConnection, Long> inputs = new HashMap<>();
  private final Map<HttpConnection, byte[]> answers = new HashMap<>();

  /** Many polls can send the same array, which counts once. */
  private final IdentityHashMap<byte[], Integer> users = new IdentityHashMap<>();

  private long heldBytes;
  private long runningBytes;

  /** Closing a connection does not free the memory of its request at once. */
  private long abandonedBytes;

  /**
   * @param bytesMax the limit for the input and the answers of all connections. The bodies of
   *     running requests have a separate limit of the same size
   */
  HttpMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Records how many bytes of input a connection holds. This can close other connections. */
  void holdInput(HttpConnection connection, long bytes) {
    long excess = Math.max(0, bytes - SMALL_BYTES_MAX);
    Long before = excess == 0 ? inputs.remove(connection) : inputs.put(connection, excess);
    heldBytes += excess - (before == null ? 0 : before);
    makeRoom(connection);
  }

  /** Sets the answer that a connection sends. */
  void holdAnswer(HttpConnection connection, byte[] body) {
    byte[] before = answers.remove(connection);
    if (before != null
        && users.computeIfPresent(before, (any, n) -> n == 1 ? null : n - 1) == null) {
      heldBytes -= before.length;
    }
    if (body.length > SMALL_BYTES_MAX) {
      answers.put(connection, body);
      heldBytes += users.merge(body, 1, Integer::sum) == 1 ? body.length : 0;
    }
    makeRoom(connection);
  }

  /** Closes the other connections that have been large for the longest time. */
  private void makeRoom(HttpConnection connection) {
    if (!inputs.containsKey(connection) && !answers.containsKey(connection)) {
      large.remove(connection);
      return;
    }
    large.add(connection);
    while (heldBytes > bytesMax && large.size() > 1 && large.contains(connection)) {
      large.stream().filter(other -> !other.equals(connection)).findFirst().orElseThrow().cutOff();
    }
  }

  void release(HttpConnection connection) {
    large.remove(connection);
    Long input = inputs.remove(connection);
    heldBytes -= input == null ? 0 : input;
    holdAnswer(connection, new byte[0]);
  }

  /** Counts a request whose connection has closed, until the request has ended. */
  void abandon(long bytes, CompletableFuture<?> ended) {
    abandonedBytes += bytes;
    var unused = ended.whenComplete((result, failure) -> abandonedBytes -= bytes);
  }

  /** Returns whether a request that takes so much heap may begin. */
  boolean hasRoomFor(long bytes) {
    return bytes <= SMALL_BYTES_MAX || abandonedBytes <= bytesMax;
  }

  static HttpProblem tooManyLarge() {
    return HttpProblem.Code.LIMIT_REACHED.because(
        "Too many large requests are running. Try again.");
  }

  /** Runs a request unless too many large ones are running. */
  <T> CompletableFuture<T> admit(byte[] body, Supplier<CompletableFuture<T>> request) {
    int colons = 0;
    for (byte each : body) {
      colons += each == ':' ? 1 : 0;
    }
    // The text, its tree and its value exist at the same time.
    long needed = 4L * body.length + (long) FIELD_BYTES * Math.min(FIELDS_MAX, colons);
    if (needed <= SMALL_BYTES_MAX) {
      return request.get();
    }
    if (runningBytes > 0 && runningBytes + needed > bytesMax) {
      throw tooManyLarge();
    }
    runningBytes += needed;
    return completedFuture(needed)
        .thenCompose(admitted -> request.get())
        .whenComplete((response, failure) -> runningBytes -= needed);
  }
}
