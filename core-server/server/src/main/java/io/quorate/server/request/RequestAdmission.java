package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UserRole;
import io.quorate.server.serving.ServerState;
import io.quorate.server.status.Shortage;

/**
 * Queues the messages of clients, checks their identity and their limits, and starts each request.
 *
 * <p>Writes are proposed at once. A read waits until all earlier requests of its connection are
 * answered, and then reads the present state.
 */
public final class RequestAdmission {
  private final ServerConfig config;
  private final ServerState server;
  private final NodeClock clock;
  private final Connections connections;
  private final Resources resources;
  private final Confirmations confirmations;
  private final ReadOnlyMode readOnlyMode;
  private final SessionGate gate;
  private final ExpensiveWrites expensive;
  private final WritePath writes;
  private final ReadPath reads;
  private final IdentityLimits identityLimits;
  private final RequestQueue queue;
  private final Replies replies;
  private final GuessLimit guesses;
  private final ClientConfig limits;
  private final Authenticator authenticator;

  /** See {@link #moveClients}. */
  private boolean movesClients;

  RequestAdmission(RequestPath path, Replies replies, GuessLimit guesses) {
    config = path.config;
    server = path.server;
    clock = path.clock;
    connections = path.connections;
    resources = path.resources;
    confirmations = path.confirmations;
    readOnlyMode = path.readOnlyMode;
    gate = path.gate;
    expensive = path.expensive;
    writes = path.writes;
    reads = path.reads;
    identityLimits = path.identityLimits;
    queue = path.queue;
    this.replies = replies;
    this.guesses = guesses;
    limits = config.client();
    authenticator = new Authenticator(config.auth());
  }

  public void opened(ClientConnection client) {
    connections.add(client);
    queue.open(client);
  }

  /**
   * Queues a message for {@link #handleNext}.
   *
   * @param bytes what {@link ClientConnection#taken} is told once the message is handled
   */
  public void received(ClientConnection client, ClientMessage message, int bytes) {
    queue.add(new RequestQueue.Request(client, message, bytes, clock.monotonicNanos()));
  }

  /** A client has read answers; returns whether requests of it waited for that. */
  public boolean resumed(ClientConnection client) {
    return queue.resume(client);
  }

  /** The connection is closed. Earlier messages are still handled, but not answered. */
  public void closed(ClientConnection client) {
    queue.close(client);
  }

  /** Time has passed, so the limits may let waiting requests through. */
  public void tick() {
    identityLimits.tick(queue);
    expensive.tick();
    gate.refuseLateLogins(clock.monotonicNanos());
  }

  /** Whether a message of a client can be handled now. */
  public boolean hasNext() {
    return !queue.isEmpty() && !replies.clientsWait();
  }

  /** Handles the next message of a client; false if there is none, or if clients have to wait. */
  public boolean handleNext() {
    RequestQueue.Request next = replies.clientsWait() ? null : queue.next();
    if (next == null) {
      return false;
    }
    ClientState connection = connections.withId(next.connection().id());
    ClientMessage message = next.message();
    if (message != null) {
      next.connection().taken(next.bytes());
    }
    // Without a session, the client was refused: the rest of what it sent is ignored.
    if (connection != null && message != null && !evadesLimit(next.connection())) {
      handle(connection, next, message);
    } else if (connection != null) {
      connections.gone(connection);
    }
    if (message == null) {
      identityLimits.closed(next.connection());
    }
    return true;
  }

  /** A client must not get around a limit by closing its connection while requests wait. */
  private boolean evadesLimit(ClientConnection client) {
    return !queue.isOpen(client)
        && (identityLimits.isOverdrawn(client)
            || resources.isBusy(client)
            || queue.hasSkippedTheGate());
  }

  private void handle(ClientState connection, RequestQueue.Request request, ClientMessage message) {
    if (connection.phase() == ClientState.Phase.NEW) {
      authenticator.addVerified(connection);
    }
    if (!RequestQueue.overtakes(message)) {
      identityLimits.charge(connection.client(), 1, request.bytes());
    }
    if (message instanceof ClientMessage.StatusQuery query) {
      status(connection, query);
      return;
    }
    connection.arrived(message, request.bytes(), request.arrivedNanos());
    connection.expectsAnswerOf(queue.largeAnswerBytes());
    switch (connection.phase()) {
      case NEW -> enter(connection, message);
      case BOUND -> {
        if (!movesClients) {
          request(connection, message);
        }
      }
      case PROMISED, ENTERING -> {
        ClientState.Promise promise = connection.promise();
        if (promise != null) {
          logIn(connection, promise, message);
        } else if (message.isProbe()) {
          connections.send(connection, ServerMessage.Pong.OF_PROBE);
        } else if (message instanceof ClientMessage.CloseSession) {
          connections.end(connection); // the client does not need a session any more
        } else {
          malformed(connection, "the session is not open yet", message);
        }
      }
      case OVER -> {}
    }
  }

  private void status(ClientState connection, ClientMessage.StatusQuery query) {
    if (config.grants(UserRole.VIEWER, connection.identities())) {
      if (query.serverId().orElse(config.serverId()) == config.serverId()) {
        connections.send(connection, server.status().toMessage(query.xid(), clock));
      } else {
        connection.client().relayStatus(query.xid(), query.serverId().orElseThrow());
      }
    } else {
      connections.refuse(
          connection,
          ErrorCode.NO_AUTH,
          "the status needs the role viewer (auth.viewers), but the client is "
              + connection.identities());
    }
  }

  private void enter(ClientState connection, ClientMessage message) {
    boolean awaitsLogin =
        authenticator.lacksIdentity(connection) && connection.client().speaksZooKeeper();
    if (authenticator.lacksIdentity(connection) && !authenticator.provesIdentityLater(connection)) {
      connections.refuse(connection, ErrorCode.AUTH_FAILED, authenticator.requirement());
    } else if (message.isProbe() && queue.hasWaiting(connection.client())) {
      connections.send(connection, ServerMessage.Pong.OF_PROBE); // it has overtaken the handshake
    } else if (!queue.isOpen(connection.client())) {
      long endNanos = connection.arrivedNanos() + limits.handshakeTimeout().toNanos();
      gate.abandoned(message, () -> clock.monotonicNanos() - endNanos < 0);
      connections.gone(connection);
    } else if (message instanceof ClientMessage.OpenSession open) {
      if (admits(connection, 0)) {
        gate.open(connection, open, awaitsLogin);
      }
    } else if (message instanceof ClientMessage.AttachSession attach) {
      if (admits(connection, attach.sessionId())) {
        gate.attach(connection, attach, awaitsLogin);
      }
    } else {
      malformed(connection, "the first message must open or attach a session", message);
    }
  }

  /** Handles a message of a client whose session is only promised. */
  private void logIn(ClientState connection, ClientState.Promise promise, ClientMessage message) {
    if (message instanceof ClientMessage.Ping && !authenticator.lacksIdentity(connection)) {
      return; // a ping of the frontend, while the client waits for the answer to its login
    }
    if (!belongsToLogin(connection, message)) {
      connections.refuse(connection, ErrorCode.AUTH_FAILED, authenticator.requirement());
    } else if (message instanceof ClientMessage.Ping ping) {
      // An answer would tell the client of an existing session that its timeout has restarted.
      if (promise.opens() != null) {
        replies.pong(connection, ping.pingId());
      }
    } else if (message instanceof ClientMessage.Auth auth
        && !authenticates(connection, auth, promise.sessionId())) {
      return;
    } else if (authenticator.lacksIdentity(connection)) {
      answerNow(connection, message);
    } else {
      // The answer waits for the session, and so do the further requests of the client.
      connection.add(PendingRequest.local(message, connection.identities()), 0);
      if (connection.phase() == ClientState.Phase.PROMISED) {
        gate.enterPromised(connection, promise);
      }
    }
  }

  /** Adds the identity of a message. Returns false if the connection is refused instead. */
  private boolean authenticates(ClientState connection, ClientMessage.Auth auth, long sessionId) {
    if (!guesses.allows(
        connection.client().hostAddress(), auth.credential(), connection.arrivedNanos())) {
      connections.refuse(connection, ErrorCode.OVERLOADED, GuessLimit.EXCEEDED);
      return false;
    }
    authenticator.add(connection, auth);
    return admits(connection, sessionId);
  }

  private void answerNow(ClientState connection, ClientMessage message) {
    replies.reply(
        connection,
        message,
        reads.answer(connection, message, connection.identities()),
        connection.arrivedNanos());
  }

  /** Refuses the connection if its identity has too many sessions. */
  private boolean admits(ClientState connection, long sessionId) {
    String refusal = identityLimits.admit(connection, sessionId);
    if (refusal != null) {
      connections.refuse(connection, ErrorCode.OVERLOADED, refusal);
    }
    return refusal == null;
  }

  /** Whether a message can be part of a login or overtake it. These touch no znode of others. */
  private boolean belongsToLogin(ClientState connection, ClientMessage message) {
    boolean inTime =
        connection.arrivedNanos() - connection.firstArrivedNanos()
            < limits.handshakeTimeout().toNanos();
    return message instanceof ClientMessage.Auth
        || message instanceof ClientMessage.RemoveWatch
        || (RequestQueue.overtakes(message) && inTime);
  }

  private void request(ClientState connection, ClientMessage message) {
    if (authenticator.lacksIdentity(connection) && !belongsToLogin(connection, message)) {
      connections.refuse(connection, ErrorCode.AUTH_FAILED, authenticator.requirement());
    } else if (connection.isClosing()) {
      malformed(connection, "the session is being closed", message);
    } else if (connection.requestCount() >= limits.pendingRequestsMax()) {
      connections.refuse(
          connection,
          ErrorCode.OVERLOADED,
          "more than %d requests of this connection are unanswered"
              .formatted(limits.pendingRequestsMax()));
    } else if (connection.isReadOnly() && readOnlyMode.answer(connection, message)) {
      return;
    } else if (message instanceof ClientMessage.Write write) {
      writes.write(connection, write, queue.expectedWork());
      replies.drain(connection);
    } else if (message.isProbe()) {
      connections.send(connection, ServerMessage.Pong.OF_PROBE);
    } else if (message instanceof ClientMessage.Ping ping) {
      confirmations.add(
          new Confirmations.Waiter(
              connection::isBound,
              connection.sessionId(),
              () -> replies.pong(connection, ping.pingId())));
    } else if (message instanceof ClientMessage.Peek peek) {
      connections.send(connection, reads.peek(connection, peek));
    } else if (message instanceof ClientMessage.CloseSession close) {
      writes.close(connection, close);
    } else if (message instanceof ClientMessage.EndLostSession end) {
      gate.endLost(end);
    } else if (message instanceof ClientMessage.OpenSession
        || message instanceof ClientMessage.AttachSession) {
      malformed(connection, "this connection has a session already", message);
    } else {
      read(connection, message);
    }
  }

  private void read(ClientState connection, ClientMessage message) {
    Shortage crowded =
        connection.oldest() == null ? null : resources.shortageForWaiting(connection);
    if (crowded != null) {
      reads.refuse(connection, message, crowded);
      return;
    }
    // Takes effect for the following requests at once, but is answered in its order.
    if (message instanceof ClientMessage.Auth auth
        && !authenticates(connection, auth, connection.sessionId())) {
      return;
    }
    boolean needsIndex =
        message instanceof ClientMessage.Sync
            || (message instanceof ClientMessage.Read read && read.linearizable());
    if (needsIndex) {
      PendingRequest pending = PendingRequest.indexed(message, connection.identities());
      connection.add(pending, 0);
      confirmations.add(
          new Confirmations.Waiter(
              connection::isBound,
              0,
              () -> {
                pending.setIndexed();
                replies.drain(connection);
              }));
    } else if (connection.oldest() == null && !(message instanceof ClientMessage.ResumeWatches)) {
      answerNow(connection, message);
    } else {
      connection.add(PendingRequest.local(message, connection.identities()), 0);
      replies.drain(connection);
    }
  }

  private void malformed(ClientState connection, String why, ClientMessage found) {
    connections.refuse(
        connection, ErrorCode.MALFORMED, why + ", found " + found.getClass().getSimpleName());
  }

  /**
   * Refuses each session that has all its answers, so that its client continues at another server.
   * From the first call on, new requests are dropped. A client that cannot repeat a write therefore
   * gets the result of each write that takes effect.
   *
   * @return whether no session is left
   */
  public boolean moveClients() {
    movesClients = true;
    connections.refuseAll(
        connection -> connection.isBound() && connection.requestCount() == 0,
        ErrorCode.CLOSING,
        "server " + config.serverId() + " is shutting down");
    return connections.all().stream().noneMatch(ClientState::hasSession);
  }
}
