package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Messages of clients that the node has not handled yet.
 *
 * <p>Clients take turns, so a client that sends many requests delays only itself. A client that
 * does not read its answers is skipped until it does. Pings go first, because a session must not
 * expire while its ping waits.
 *
 * <p>The queue has no limit of its own. The transport stops reading from a client while too many of
 * its messages wait here.
 */
final class RequestQueue {
  /** Messages of one client before the next client's. */
  static final int CLIENTS_TURN = 16;

  /**
   * A message, or the end of the connection.
   *
   * @param message null if the connection was closed
   * @param bytes size of the message, for {@link ClientConnection#taken}
   * @param arrivedNanos when it came to this server, on the node's monotonic clock
   */
  record Request(
      ClientConnection connection, @Nullable ClientMessage message, int bytes, long arrivedNanos) {}

  /** The messages of one client, in their order. */
  private static final class Lane {
    private final ClientConnection connection;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private int turnLeft = CLIENTS_TURN;

    /** Whether it waits for {@link #resume}; then it is not in {@link #round}. */
    private boolean isParked;

    Lane(ClientConnection connection) {
      this.connection = connection;
    }
  }

  private final Map<Long, Lane> lanes = new HashMap<>();
  private final ArrayDeque<Request> pings = new ArrayDeque<>();

  /** Lanes with messages that may be handled now, the next one first. */
  private final ArrayDeque<Lane> round = new ArrayDeque<>();

  private final Predicate<ClientConnection> isOverLimit;

  /**
   * @param isOverLimit whether a client is skipped until {@link #resume}, because it is too fast
   */
  RequestQueue(Predicate<ClientConnection> isOverLimit) {
    this.isOverLimit = isOverLimit;
  }

  /** A client connected. */
  void open(ClientConnection connection) {
    lanes.put(connection.id(), new Lane(connection));
  }

  /** Adds a message; ignored if its connection is closed. */
  void add(Request request) {
    Lane lane = lanes.get(request.connection().id());
    if (lane == null) {
      return;
    }
    if (request.message() instanceof ClientMessage.Ping) {
      pings.add(request);
      return;
    }
    if (lane.requests.isEmpty() && !lane.isParked) {
      round.add(lane);
    }
    lane.requests.add(request);
  }

  /** The client is gone. Its messages are still handled, and then the end of the connection. */
  void close(ClientConnection connection) {
    add(new Request(connection, null, 0, 0));
    resume(connection);
    lanes.remove(connection.id());
  }

  /**
   * A client may continue, because it has read answers or is below its limit again.
   *
   * @return whether its messages waited for that
   */
  boolean resume(ClientConnection connection) {
    Lane lane = lanes.get(connection.id());
    if (lane == null || !lane.isParked) {
      return false;
    }
    lane.isParked = false;
    if (lane.requests.isEmpty()) {
      return false;
    }
    round.add(lane);
    return true;
  }

  /** Removes the next message; null if there is none that may be handled now. */
  @Nullable Request next() {
    if (!pings.isEmpty()) {
      return pings.remove();
    }
    for (Lane lane = round.peek(); lane != null; lane = round.peek()) {
      if (!lane.connection.takesMore()
          || (isOverLimit.test(lane.connection) && isOpen(lane.connection))) {
        round.remove();
        lane.turnLeft = CLIENTS_TURN;
        lane.isParked = true;
        continue;
      }
      Request next = lane.requests.remove();
      lane.turnLeft--;
      if (lane.requests.isEmpty() || lane.turnLeft == 0) {
        round.remove();
        lane.turnLeft = CLIENTS_TURN;
        if (!lane.requests.isEmpty()) {
          round.add(lane);
        }
      }
      return next;
    }
    return null;
  }

  /** Whether a connection is open. A closed one is never skipped, as nothing would resume it. */
  boolean isOpen(ClientConnection connection) {
    return lanes.containsKey(connection.id());
  }

  /** Whether no message may be handled now. */
  boolean isEmpty() {
    return pings.isEmpty() && round.isEmpty();
  }
}
