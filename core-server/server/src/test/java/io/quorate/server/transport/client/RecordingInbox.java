package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls that a node would receive. It checks that each connection is opened, receives
 * messages, and is closed once. The test acts as the node, and its calls of a connection run on
 * that connection's event loop.
 */
final class RecordingInbox implements ClientInbox {
  /** One call; the message is null for opened and closed. */
  record Event(
      String kind, ClientConnection connection, @Nullable ClientMessage message, int bytes) {}

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final Map<Long, ClientConnection> connections = new ConcurrentHashMap<>();

  /** Runs while a connection delivers a message. */
  volatile Runnable onReceived = () -> {};

  /** How often a connection has asked the node to go on. */
  final AtomicInteger resumptions = new AtomicInteger();

  private final Executor loop;
  private final Map<Long, String> states = new ConcurrentHashMap<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  /**
   * @param loop runs a task on the event loop, and returns after that
   */
  RecordingInbox(Executor loop) {
    this.loop = loop;
  }

  /** A connection that the test may call on its own thread. */
  private record Remote(ClientConnection connection, Executor loop) implements ClientConnection {
    @Override
    public long id() {
      return connection.id();
    }

    @Override
    public String remoteAddress() {
      return connection.remoteAddress();
    }

    @Override
    public String hostAddress() {
      return connection.hostAddress();
    }

    @Override
    public void taken(int bytes) {
      loop.execute(() -> connection.taken(bytes));
    }

    @Override
    public void send(ServerMessage message) {
      loop.execute(() -> connection.send(message));
    }

    @Override
    public void flush() {
      loop.execute(connection::flush);
    }

    @Override
    public void close() {
      loop.execute(connection::close);
    }
  }

  private void add(String kind, ClientConnection from, @Nullable ClientMessage message, int bytes) {
    ClientConnection connection =
        connections.computeIfAbsent(from.id(), id -> new Remote(from, loop));
    events.add(new Event(kind, connection, message, bytes));
  }

  @Override
  public void resumed(ClientConnection connection) {
    resumptions.incrementAndGet();
  }

  /** Never answers. */
  @Override
  public void ask(Consumer<ServerView> question) {}

  @Override
  public void opened(ClientConnection connection) {
    if (states.put(connection.id(), "open") != null) {
      violations.add("opened twice: " + connection);
    }
    add("opened", connection, null, 0);
  }

  @Override
  public void received(ClientConnection connection, ClientMessage message, int bytes) {
    if (!"open".equals(states.get(connection.id()))) {
      violations.add("received while not open: " + connection);
    }
    onReceived.run();
    add("received", connection, message, bytes);
  }

  @Override
  public void closed(ClientConnection connection) {
    if (!"open".equals(states.put(connection.id(), "closed"))) {
      violations.add("closed while not open: " + connection);
    }
    add("closed", connection, null, 0);
  }

  Event next() {
    try {
      Event event = events.poll(20, TimeUnit.SECONDS);
      assertThat(event).as("next event of the inbox").isNotNull();
      return event;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  ClientConnection nextOpened() {
    Event event = next();
    assertThat(event.kind()).isEqualTo("opened");
    return event.connection();
  }

  ClientMessage nextMessage() {
    Event event = next();
    assertThat(event.kind()).isEqualTo("received");
    event.connection().taken(event.bytes());
    return event.message();
  }

  void expectClosed(ClientConnection connection) {
    Event event = next();
    assertThat(event.kind()).isEqualTo("closed");
    assertThat(event.connection()).isSameAs(connection);
  }

  int pending() {
    return events.size();
  }

  boolean isQuiet() {
    return events.isEmpty();
  }

  long open() {
    return states.values().stream().filter("open"::equals).count();
  }

  void assertLegal() {
    assertThat(violations).isEmpty();
  }
}
