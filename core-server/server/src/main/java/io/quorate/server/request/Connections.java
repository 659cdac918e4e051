package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.status.Observers;
import io.quorate.server.watch.WatchRegistry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The client connections of this server, and their sessions. All loops follow the ids of the
 * connections.
 */
public final class Connections {
  /** Connections that {@link #flush} writes to. Together this takes about a millisecond. */
  private static final int FLUSHED_MAX = 128;

  /** Connections closed between two checks of the time. Each takes some system calls. */
  private static final int LEAVING_PER_SLICE = 8;

  private final WatchRegistry watches;
  private final Observers observers;
  private final int watchesPerSlice;
  private final TreeMap<Long, ClientState> byConnection = new TreeMap<>();
  private final Map<Long, ClientState> bySession = new HashMap<>();

  /**
   * Connections whose opening or attach is proposed and not applied, by tag. An opening remains
   * here if its connection ends, because its session must be closed then.
   */
  private final TreeMap<Long, ClientState> entering = new TreeMap<>();

  private final MessageCounts traffic = new MessageCounts(null);

  /** Connections with messages that are not flushed. */
  private final LinkedHashSet<ClientState> unflushed = new LinkedHashSet<>();

  private final ArrayDeque<Leaving> leaving = new ArrayDeque<>();

  /** A connection to close after its client was told why. */
  private record Leaving(ClientState connection, ErrorCode code, String reason) {}

  Connections(WatchRegistry watches, Observers observers, int watchesPerSlice) {
    this.watches = watches;
    this.observers = observers;
    this.watchesPerSlice = watchesPerSlice;
  }

  void add(ClientConnection connection) {
    byConnection.put(connection.id(), new ClientState(connection, traffic));
  }

  @Nullable ClientState withId(long connectionId) {
    return byConnection.get(connectionId);
  }

  /** The connection of that session, or null. */
  @Nullable ClientState ofSession(long sessionId) {
    return bySession.get(sessionId);
  }

  /** Removes and returns the connection that was proposed with that tag, or null. */
  @Nullable ClientState takeEntering(long tag) {
    return entering.remove(tag);
  }

  /** Forgets openings of closed connections, which are lost with the former leader. */
  void forgetAbandonedOpenings() {
    entering.values().removeIf(connection -> connection.phase() == ClientState.Phase.OVER);
  }

  void enter(ClientState connection, long tag, byte @Nullable [] secret) {
    connection.enter(tag, secret);
    entering.put(tag, connection);
  }

  void bind(ClientState connection, long sessionId, long attachZxid) {
    connection.bind(sessionId, attachZxid);
    observers.forEach(each -> each.connected(connection.caller()));
    bySession.put(sessionId, connection);
  }

  void bindToRead(ClientState connection, long sessionId, long timeoutMillis) {
    connection.bindToRead(sessionId, timeoutMillis);
    observers.forEach(each -> each.connected(connection.caller()));
    bySession.put(sessionId, connection);
  }

  void send(ClientState connection, ServerMessage message) {
    connection.send(message);
    unflushed.add(connection);
  }

  /** Tells the client why, and closes the connection. */
  void refuse(ClientState connection, ErrorCode code, String reason) {
    send(connection, new ServerMessage.Refused(code, reason));
    observers.forEach(
        each ->
            each.refused(connection.caller(), code, reason, connection.client().remoteAddress()));
    end(connection);
  }

  /**
   * Takes the session of a connection away. {@link #leaveSome} tells the client why and closes the
   * connection later, because that takes long for ten thousand.
   */
  void refuseSoon(ClientState connection, ErrorCode code, String reason) {
    unbind(connection);
    connection.leave();
    leaving.add(new Leaving(connection, code, reason));
  }

  /** As {@link #refuseSoon}, for each connection that matches. */
  void refuseAll(Predicate<ClientState> which, ErrorCode code, String reason) {
    for (ClientState connection : all()) {
      if (which.test(connection)) {
        refuseSoon(connection, code, reason);
      }
    }
  }

  /**
   * Refuses every connection that has a session or has asked for one. The connections lose their
   * sessions at once. {@link #leaveSome} tells the clients why, and closes the connections.
   */
  public void refuseSessions(ErrorCode code, String reason) {
    refuseAll(ClientState::hasSession, code, reason);
  }

  /** Refuses and closes all connections, because this server ends. */
  public void closeAll(String reason) {
    refuseAll(
        connection -> connection.phase() != ClientState.Phase.OVER, ErrorCode.CLOSING, reason);
    while (leaveSome()) {
      // Slice by slice.
    }
  }

  /**
   * Closes some refused connections and forgets some of their watches; returns whether there are
   * more.
   */
  public boolean leaveSome() {
    for (int i = 0; i < LEAVING_PER_SLICE; i++) {
      Leaving next = leaving.poll();
      if (next == null) {
        break;
      }
      if (byConnection.get(next.connection.connectionId()) == next.connection) {
        refuse(next.connection, next.code, next.reason);
      }
    }
    return watches.dropSome(watchesPerSlice) || !leaving.isEmpty();
  }

  /** Closes the connection after the queued messages. */
  void end(ClientState connection) {
    forget(connection);
    connection.end();
  }

  /** The connection is closed already. */
  void gone(ClientState connection) {
    forget(connection);
    connection.gone();
  }

  private void forget(ClientState connection) {
    byConnection.remove(connection.connectionId());
    unbind(connection);
    watches.dropConnection(connection.connectionId());
  }

  private void unbind(ClientState connection) {
    if (connection.isBound()) {
      bySession.remove(connection.sessionId(), connection);
    }
    if (connection.phase() == ClientState.Phase.ENTERING && connection.newSecret() == null) {
      entering.remove(connection.tag());
    }
  }

  /** Returns a copy of the list of all connections, so that a loop may close them. */
  List<ClientState> all() {
    return new ArrayList<>(byConnection.values());
  }

  /** Returns up to {@code max} connections with higher ids than this one, in their order. */
  List<ClientState> after(long connectionId, int max) {
    List<ClientState> page = new ArrayList<>();
    for (ClientState connection : byConnection.tailMap(connectionId, false).values()) {
      if (page.size() == max) {
        break;
      }
      page.add(connection);
    }
    return page;
  }

  public int count() {
    return byConnection.size();
  }

  /** Unanswered requests of all connections. */
  long waiting() {
    return byConnection.values().stream().mapToLong(ClientState::requestCount).sum();
  }

  /** Traffic of all connections, including closed ones. */
  MessageCounts traffic() {
    return traffic;
  }

  /** Sends the queued messages of some connections; returns whether there are more. */
  boolean flush() {
    for (int i = 0; i < FLUSHED_MAX && !unflushed.isEmpty(); i++) {
      ClientState connection = unflushed.iterator().next();
      unflushed.remove(connection);
      if (connection.phase() != ClientState.Phase.OVER) {
        connection.client().flush();
      }
    }
    return !unflushed.isEmpty();
  }
}
