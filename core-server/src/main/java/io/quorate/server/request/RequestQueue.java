package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Messages of clients that the node has not handled yet.
 *
 * <p>Clients get equal shares of the bytes of requests and answers (fair queuing). Each client's
 * next request is due when its share has paid for it, so small requests overtake large ones. A
 * client that sends many or large requests therefore delays only itself.
 *
 * <p>Large answers also have a limit for each turn of the node, because the turn has to copy and
 * encrypt them. A client that does not read its answers is skipped until it does. Pings go first,
 * because a session must not expire while its ping waits.
 *
 * <p>The queue has no limit of its own. The transport stops reading from a client while too many of
 * its messages wait here.
 */
final class RequestQueue {
  /** Messages of one client before the next client's. */
  static final int CLIENTS_TURN = 16;

  /** An answer of this size is large. The turn of a client also ends after so many bytes. */
  static final int LARGE_BYTES = 16 << 10;

  /** Large answers in one turn of the node. */
  private static final long TURN_BYTES_MAX = 1 << 20;

  /** A larger request never waits for a turn with room, because it occupies memory itself. */
  private static final int WAITING_BYTES_MAX = 128 << 10;

  private static final Comparator<Lane> EARLIEST =
      Comparator.<Lane>comparingLong(lane -> lane.due).thenComparingLong(lane -> lane.order);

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

    /** The expected size of the answer to the first request. */
    private long answerBytes;

    /** The {@link #share} at which its handled requests are paid for. */
    private long paid;

    /** The {@link #share} at which its first request is paid for. */
    private long due;

    /** Decides between lanes that are due together. */
    private long order;

    /** Whether it waits for {@link #resume}; then it is in no queue. */
    private boolean isParked;

    Lane(ClientConnection connection) {
      this.connection = connection;
    }
  }

  private final Map<Long, Lane> lanes = new HashMap<>();
  private final ArrayDeque<Request> pings = new ArrayDeque<>();

  /** Lanes with messages that may be handled now, by the size of their next answer. */
  private final PriorityQueue<Lane> small = new PriorityQueue<>(EARLIEST);

  private final PriorityQueue<Lane> large = new PriorityQueue<>(EARLIEST);

  /** The lane whose turn continues. It is in no queue. */
  private @Nullable Lane current;

  private int currentMessages;
  private long currentBytes;

  /** The bytes that a client with waiting requests all the time would have got so far. */
  private long share;

  private long lastOrder;
  private long turnBytes;
  private long lastAnswerBytes;

  private final Predicate<ClientConnection> isOverLimit;
  private final ToLongFunction<Request> answerBytes;
  private final BooleanSupplier takesLarge;

  /**
   * @param isOverLimit whether a client is skipped until {@link #resume}, because it is too fast
   * @param answerBytes estimates the size of the answer to a request
   * @param takesLarge whether requests with large answers may be handled now
   */
  RequestQueue(
      Predicate<ClientConnection> isOverLimit,
      ToLongFunction<Request> answerBytes,
      BooleanSupplier takesLarge) {
    this.isOverLimit = isOverLimit;
    this.answerBytes = answerBytes;
    this.takesLarge = takesLarge;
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
    lane.requests.add(request);
    if (lane.requests.size() == 1 && !lane.isParked) {
      weigh(lane);
      enqueue(lane);
    }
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
    weigh(lane);
    enqueue(lane);
    return true;
  }

  /** Finds out when the first request of a lane is due. */
  private void weigh(Lane lane) {
    lane.answerBytes = answerBytes.applyAsLong(lane.requests.element());
    lane.due = Math.max(share, lane.paid) + cost(lane);
  }

  private static long cost(Lane lane) {
    return lane.requests.element().bytes() + lane.answerBytes;
  }

  private void enqueue(Lane lane) {
    lane.order = ++lastOrder;
    (waitsForRoom(lane) ? large : small).add(lane);
  }

  private static boolean waitsForRoom(Lane lane) {
    return lane.answerBytes >= LARGE_BYTES && lane.requests.element().bytes() <= WAITING_BYTES_MAX;
  }

  /** Removes the next message; null if there is none that may be handled in this turn. */
  @Nullable Request next() {
    lastAnswerBytes = 0;
    if (!pings.isEmpty()) {
      return pings.remove();
    }
    for (Lane lane = nextLane(); lane != null; lane = nextLane()) {
      if (lane.connection.takesMore()
          && !(isOverLimit.test(lane.connection) && isOpen(lane.connection))) {
        return take(lane);
      }
      lane.isParked = true;
    }
    return null;
  }

  private @Nullable Lane nextLane() {
    Lane lane = current;
    if (lane != null) {
      current = null;
      return lane;
    }
    currentMessages = 0;
    currentBytes = 0;
    boolean largeIsNext =
        !large.isEmpty()
            && turnBytes < TURN_BYTES_MAX
            && takesLarge.getAsBoolean()
            && (small.isEmpty() || EARLIEST.compare(large.element(), small.element()) < 0);
    return (largeIsNext ? large : small).poll();
  }

  private Request take(Lane lane) {
    long cost = cost(lane);
    share = Math.max(share + cost / (small.size() + large.size() + 1), lane.due - cost);
    lane.paid = lane.due;
    lastAnswerBytes = waitsForRoom(lane) ? lane.answerBytes : 0;
    turnBytes += lane.answerBytes >= LARGE_BYTES ? lane.answerBytes : 0;
    currentMessages++;
    currentBytes += cost;
    Request next = lane.requests.remove();
    if (!lane.requests.isEmpty()) {
      weigh(lane);
      if (currentMessages < CLIENTS_TURN && currentBytes + cost(lane) < LARGE_BYTES) {
        current = lane;
      } else {
        enqueue(lane);
      }
    }
    return next;
  }

  /**
   * The expected size of the answer to the message that {@link #next} returned; 0 unless large. It
   * is also 0 for a request that cannot wait for room, because such requests could keep all room.
   */
  long largeAnswerBytes() {
    return lastAnswerBytes;
  }

  /** The node ends its turn, and sends the answers. */
  void endTurn() {
    turnBytes = 0;
  }

  /** Whether a connection is open. A closed one is never skipped, as nothing would resume it. */
  boolean isOpen(ClientConnection connection) {
    return lanes.containsKey(connection.id());
  }

  /** Whether no message may be handled in this turn or the next. */
  boolean isEmpty() {
    return pings.isEmpty()
        && current == null
        && small.isEmpty()
        && (large.isEmpty() || !takesLarge.getAsBoolean());
  }
}
