package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
 * encrypt them. A client that does not read its answers is skipped until it does. Pings and peeks
 * go first, because a session or a lock must not end while they wait.
 *
 * <p>Expensive writes wait while the server has too much work in flight. Their clients get equal
 * shares of that work, in the same way as of the bytes.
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

  /** A new session counts as so many more bytes, so that attaches and other requests go first. */
  private static final int OPENING_BYTES = 2 << 10;

  private static final Comparator<ClientQueue> EARLIEST = earliest(client -> client.bytes);

  /**
   * A message, or the end of the connection.
   *
   * @param message null if the connection was closed
   * @param bytes size of the message, for {@link ClientConnection#taken}
   * @param arrivedNanos when it came to this server, on the node's monotonic clock
   */
  record Request(
      ClientConnection connection, @Nullable ClientMessage message, int bytes, long arrivedNanos) {}

  /** What one client has used of a resource that all share equally. */
  private static final class Account {
    /** The share at which its handled requests are paid for. */
    private long paid;

    /** The share at which its first request is paid for. */
    private long due;

    private long cost;

    /** Finds out when a request of this cost is due. */
    void weigh(long share, long firstCost) {
      cost = firstCost;
      due = Math.max(share, paid) + cost;
    }

    /** The first request is handled while so many other clients wait. Returns the new share. */
    long pay(long share, int others) {
      paid = due;
      return Math.max(share + cost / (others + 1), due - cost);
    }
  }

  /** The messages of one client, in their order. */
  private static final class ClientQueue {
    private final ClientConnection connection;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    /** The expected size of the answer to the first request. */
    private long answerBytes;

    private final Account bytes = new Account();
    private final Account work = new Account();

    /** Decides between clients that are due together. */
    private long order;

    /** Whether it waits for {@link #resume}; then it is in no queue. */
    private boolean isParked;

    ClientQueue(ClientConnection connection) {
      this.connection = connection;
    }
  }

  private final Map<Long, ClientQueue> clients = new HashMap<>();
  private final ArrayDeque<Request> pings = new ArrayDeque<>();

  /** Clients with messages that may be handled now, by the size of their next answer. */
  private final PriorityQueue<ClientQueue> small = new PriorityQueue<>(EARLIEST);

  private final PriorityQueue<ClientQueue> large = new PriorityQueue<>(EARLIEST);

  /** Connected clients whose next message is an expensive write, whatever its answer's size. */
  private final PriorityQueue<ClientQueue> expensive =
      new PriorityQueue<>(earliest(client -> client.work));

  /** The client whose turn continues. It is in no queue. */
  private @Nullable ClientQueue current;

  private int currentMessages;
  private long currentBytes;

  /** The bytes that a client with waiting requests all the time would have got so far. */
  private long share;

  /** The same for the work of expensive writes. */
  private long workShare;

  private long lastOrder;
  private long turnBytes;
  private long lastAnswerBytes;
  private long lastWork;

  private final Predicate<ClientConnection> isOverLimit;
  private final ToLongFunction<Request> answerBytes;
  private final BooleanSupplier takesLarge;
  private final ToLongFunction<Request> work;
  private final BooleanSupplier takesExpensive;

  /**
   * @param isOverLimit whether a client is skipped until {@link #resume}, because it is too fast
   * @param answerBytes estimates the size of the answer to a request
   * @param takesLarge whether requests with large answers may be handled now
   * @param work estimates the work that a request causes in the state machine
   * @param takesExpensive whether expensive writes may be handled now
   */
  RequestQueue(
      Predicate<ClientConnection> isOverLimit,
      ToLongFunction<Request> answerBytes,
      BooleanSupplier takesLarge,
      ToLongFunction<Request> work,
      BooleanSupplier takesExpensive) {
    this.isOverLimit = isOverLimit;
    this.answerBytes = answerBytes;
    this.takesLarge = takesLarge;
    this.work = work;
    this.takesExpensive = takesExpensive;
  }

  private static Comparator<ClientQueue> earliest(Function<ClientQueue, Account> account) {
    return Comparator.<ClientQueue>comparingLong(client -> account.apply(client).due)
        .thenComparingLong(client -> client.order);
  }

  /** Whether a write with this expected work waits while the server has too much in flight. */
  static boolean isExpensive(long work) {
    return work >= LARGE_BYTES;
  }

  /** A client connected. */
  void open(ClientConnection connection) {
    clients.put(connection.id(), new ClientQueue(connection));
  }

  /** Whether a message keeps a session or a grant alive. No limit delays or counts it. */
  static boolean overtakes(@Nullable ClientMessage message) {
    return message instanceof ClientMessage.Ping || message instanceof ClientMessage.Peek;
  }

  /** Adds a message; ignored if its connection is closed. */
  void add(Request request) {
    ClientQueue client = clients.get(request.connection().id());
    if (client == null) {
      return;
    }
    if (overtakes(request.message())) {
      pings.add(request);
      return;
    }
    client.requests.add(request);
    if (client.requests.size() == 1 && !client.isParked) {
      weigh(client);
      enqueue(client);
    }
  }

  /** Whether a message of the connection, or its end, waits in the order of arrival. */
  boolean hasWaiting(ClientConnection connection) {
    ClientQueue client = clients.get(connection.id());
    return client == null || !client.requests.isEmpty();
  }

  /** The client is gone. Its messages are still handled, and then the end of the connection. */
  void close(ClientConnection connection) {
    add(new Request(connection, null, 0, 0));
    resume(connection);
    ClientQueue client = clients.remove(connection.id());
    if (client != null && isExpensive(client.work.cost) && expensive.remove(client)) {
      enqueue(client); // closed connections must not pile up there
    }
  }

  /**
   * A client may continue, because it has read answers or is below its limit again.
   *
   * @return whether its messages waited for that
   */
  boolean resume(ClientConnection connection) {
    ClientQueue client = clients.get(connection.id());
    if (client == null || !client.isParked) {
      return false;
    }
    client.isParked = false;
    if (client.requests.isEmpty()) {
      return false;
    }
    weigh(client);
    enqueue(client);
    return true;
  }

  /** Finds out when the first request of a client is due. */
  private void weigh(ClientQueue client) {
    Request first = client.requests.element();
    client.answerBytes = answerBytes.applyAsLong(first);
    int opening = first.message() instanceof ClientMessage.OpenSession ? OPENING_BYTES : 0;
    client.bytes.weigh(share, first.bytes() + client.answerBytes + opening);
    client.work.weigh(workShare, work.applyAsLong(first));
  }

  private void enqueue(ClientQueue client) {
    client.order = ++lastOrder;
    (waitsForWork(client) ? expensive : waitsForRoom(client) ? large : small).add(client);
  }

  private boolean waitsForWork(ClientQueue client) {
    return isExpensive(client.work.cost) && isOpen(client.connection);
  }

  private static boolean waitsForRoom(ClientQueue client) {
    return client.answerBytes >= LARGE_BYTES
        && client.requests.element().bytes() <= WAITING_BYTES_MAX;
  }

  /** Removes the next message; null if there is none that may be handled in this turn. */
  @Nullable Request next() {
    lastAnswerBytes = 0;
    lastWork = 0;
    if (!pings.isEmpty()) {
      return pings.remove();
    }
    for (ClientQueue client = nextClient(); client != null; client = nextClient()) {
      if (client.connection.takesMore()
          && !(isOverLimit.test(client.connection) && isOpen(client.connection))) {
        return take(client);
      }
      client.isParked = true;
    }
    return null;
  }

  private @Nullable ClientQueue nextClient() {
    ClientQueue client = current;
    if (client != null) {
      current = null;
      return client;
    }
    currentMessages = 0;
    currentBytes = 0;
    return earlier(earlier(small, large), expensive).poll();
  }

  /** Returns the gated queue if its first client may be handled in this turn, and is due first. */
  private PriorityQueue<ClientQueue> earlier(
      PriorityQueue<ClientQueue> ready, PriorityQueue<ClientQueue> gated) {
    boolean gatedIsNext =
        admitsFirst(gated)
            && (turnBytes < TURN_BYTES_MAX || !waitsForRoom(gated.element()))
            && (ready.isEmpty() || EARLIEST.compare(gated.element(), ready.element()) < 0);
    return gatedIsNext ? gated : ready;
  }

  /** Whether the server has all that the first client of a queue waits for. */
  private boolean admitsFirst(PriorityQueue<ClientQueue> gated) {
    ClientQueue first = gated.peek();
    return first != null
        && (!waitsForRoom(first) || takesLarge.getAsBoolean())
        && (!waitsForWork(first) || takesExpensive.getAsBoolean());
  }

  private Request take(ClientQueue client) {
    share = client.bytes.pay(share, small.size() + large.size());
    lastWork = client.work.cost;
    if (waitsForWork(client)) {
      workShare = client.work.pay(workShare, expensive.size());
    }
    lastAnswerBytes = waitsForRoom(client) ? client.answerBytes : 0;
    turnBytes += client.answerBytes >= LARGE_BYTES ? client.answerBytes : 0;
    currentMessages++;
    currentBytes += client.bytes.cost;
    Request next = client.requests.remove();
    if (!client.requests.isEmpty()) {
      weigh(client);
      if (currentMessages < CLIENTS_TURN
          && currentBytes + client.bytes.cost < LARGE_BYTES
          && !waitsForWork(client)) {
        current = client;
      } else {
        enqueue(client);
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

  /** The expected work of the message that {@link #next} returned. */
  long expectedWork() {
    return lastWork;
  }

  /** For a closed connection: whether that message would have had to wait as an expensive write. */
  boolean hasSkippedTheGate() {
    return isExpensive(lastWork) && !(expensive.isEmpty() && takesExpensive.getAsBoolean());
  }

  /** The node ends its turn, and sends the answers. */
  void endTurn() {
    turnBytes = 0;
  }

  /** Whether a connection is open. A closed one is never skipped, as nothing would resume it. */
  boolean isOpen(ClientConnection connection) {
    return clients.containsKey(connection.id());
  }

  /** Whether no message may be handled in this turn or the next. */
  boolean isEmpty() {
    return pings.isEmpty()
        && current == null
        && small.isEmpty()
        && !admitsFirst(large)
        && !admitsFirst(expensive);
  }
}
