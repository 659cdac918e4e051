package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.status.Shortage;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens, attaches, moves and ends sessions. Each of these takes effect when its command is applied.
 *
 * <p>ZooKeeper's clients log in only after they have got a session. If a login is required, they
 * get a promise instead, which only this connection knows. {@link #enterPromised} writes it to the
 * log.
 */
final class SessionGate {
  /** No zxid will have these bits. A promised id has 56 random ones below them. */
  private static final long PROMISED_IDS = 0x7FL << 56;

  private final int nodeId;
  private final ServerState server;
  private final AppliedState applied;
  private final Resources resources;
  private final Proposals proposals;
  private final ClientConfig limits;
  private final Connections connections;
  private final RandomSource secrets;
  private final Confirmations confirmations;
  private final ReadOnlyMode readOnlyMode;
  private final SecretHash hash = new SecretHash();
  private long lastTag;

  /** The connections that have got a promise, until {@link #refuseLateLogins} forgets them. */
  private final Set<ClientState> promised = new LinkedHashSet<>();

  /** Sessions whose client disconnected before it got the answer. They have to be closed. */
  private final ArrayDeque<Long> unclaimed = new ArrayDeque<>();

  /** Sessions that their clients have lost, and whose end is proposed. */
  private final TreeSet<Long> ending = new TreeSet<>();

  SessionGate(RequestPath path, RandomSource secrets) {
    nodeId = path.config.serverId();
    limits = path.config.client();
    server = path.server;
    applied = server.applied();
    resources = path.resources;
    proposals = path.proposals;
    connections = path.connections;
    confirmations = path.confirmations;
    readOnlyMode = path.readOnlyMode;
    this.secrets = secrets;
    lastTag = secrets.nextLong();
  }

  /**
   * @param awaitsLogin whether the client only gets a promise
   */
  void open(ClientState connection, ClientMessage.OpenSession request, boolean awaitsLogin) {
    if (!takesSessions()) {
      if (readOnlyMode.welcomes(connection)) {
        readOnlyMode.open(connection, request);
      } else {
        refuseNotServing(connection);
      }
      return;
    }
    // Clients need a session to delete data, so it is refused only if the shortage is severe.
    Shortage memory = resources.shortageForWatches(connection);
    if (memory != null && memory.isSevere()) {
      connections.refuse(connection, memory.code(), "no session is opened: " + memory.describe());
      return;
    }
    if (refusesAsBehind(connection, connection.client().lastZxidBefore())) {
      return;
    }
    Shortage shortage = resources.shortage(connection);
    if (shortage != null && shortage.logsNothing()) {
      openToRead(connection, request);
      return;
    }
    if (refusesAsFull(connection)) {
      return;
    }
    long timeoutMillis = limits.sessionTimeoutMillis(request.timeoutMillis());
    byte[] secret = SecretHash.newSecret(secrets);
    if (awaitsLogin) {
      long id = PROMISED_IDS | (secrets.nextLong() >>> Byte.SIZE);
      var opens = new Command.AttachSession.Promised(timeoutMillis, request.clientName());
      promise(connection, new ClientState.Promise(id, hash.of(secret), timeoutMillis, opens));
      connections.send(
          connection,
          new ServerMessage.SessionOpened(
              id, secret, timeoutMillis, applied.zxid(), limits.writesInFlightMax(), nodeId, 0));
      return;
    }
    long tag = ++lastTag;
    enter(
        connection,
        tag,
        new Command.OpenSession(nodeId, tag, hash.of(secret), timeoutMillis, request.clientName()),
        secret,
        0);
  }

  /**
   * Opens a session that only reads, once this server has applied all that is committed. If the
   * disks have room again before, {@link #leaderLost} refuses the client.
   */
  private void openToRead(ClientState connection, ClientMessage.OpenSession request) {
    connection.enter(0, null);
    confirmations.add(
        new Confirmations.Waiter(
            () -> connection.phase() == ClientState.Phase.ENTERING,
            0,
            () -> readOnlyMode.open(connection, request)));
  }

  /** Whether sessions are accepted. Otherwise the client should try another server. */
  boolean takesSessions() {
    return server.serves() && server.keepsUp() && !server.holdsWrites() && !server.isLeaving();
  }

  /**
   * @param awaitsLogin whether the client only gets a promise
   */
  void attach(ClientState connection, ClientMessage.AttachSession request, boolean awaitsLogin) {
    if (!takesSessions()) {
      if (!readOnlyMode.welcomes(connection) || !readOnlyMode.attach(connection, request)) {
        refuseNotServing(connection);
      }
      return;
    }
    if (request.clusterId() != 0 && request.clusterId() != server.clusterId()) {
      connections.refuse(
          connection,
          ErrorCode.OTHER_ENSEMBLE,
          "the session belongs to the ensemble %x, and this server to %x"
              .formatted(request.clusterId(), server.clusterId()));
      return;
    }
    if (ReadOnlyMode.isOwnSession(request.sessionId())) {
      connections.refuse(
          connection, ErrorCode.SESSION_EXPIRED, "the session was read-only and has ended");
      return;
    }
    Shortage shortage = resources.shortage(connection);
    if (shortage != null && shortage.logsNothing()) {
      connections.refuse(
          connection, shortage.code(), "sessions cannot be attached now: " + shortage.describe());
      return;
    }
    if (refusesAsBehind(connection, request.lastZxid())) {
      return;
    }
    byte[] secretHash = hash.of(request.secret());
    if (awaitsLogin) {
      // The client takes the answer for a restart of its timeout.
      renew(
          request.sessionId(),
          secretHash,
          () -> connection.phase() == ClientState.Phase.NEW,
          () -> promiseExisting(connection, request.sessionId(), secretHash));
      return;
    }
    if (applied.machine().session(request.sessionId()) != null
        && !applied.machine().mayAttach(request.sessionId(), secretHash)) {
      // Refused here, so that the attempt does not restart the timeout of the session.
      connections.refuse(
          connection, ErrorCode.SESSION_SECRET_MISMATCH, "the session could not be attached");
      return;
    }
    proposeAttach(connection, request.sessionId(), secretHash, null);
  }

  private void proposeAttach(
      ClientState connection,
      long id,
      byte[] secretHash,
      Command.AttachSession.@Nullable Promised opens) {
    SessionInfo known = applied.machine().session(id);
    long attachZxid = known == null ? id : known.attachZxid();
    long tag = ++lastTag;
    enter(
        connection,
        tag,
        new Command.AttachSession(nodeId, tag, id, attachZxid, secretHash, opens),
        null,
        id);
  }

  /**
   * Takes the first message of a client that has left meanwhile. An attach only restarts the
   * timeout of its session, because the client may have a newer connection by now.
   *
   * @param isRecent false once a renewal would only keep the locks of a dead client
   */
  void abandoned(ClientMessage first, BooleanSupplier isRecent) {
    if (first instanceof ClientMessage.AttachSession attach && takesSessions()) {
      renew(attach.sessionId(), hash.of(attach.secret()), isRecent, () -> {});
    }
  }

  /**
   * Lets the leader restart the timeout of a session, if the secret is right.
   *
   * @param then runs afterwards. If the secret matches an open session then, it has been renewed
   */
  void renew(long id, byte[] secretHash, BooleanSupplier wanted, Runnable then) {
    Runnable touch =
        () -> {
          if (applied.machine().mayAttach(id, secretHash)) {
            confirmations.add(new Confirmations.Waiter(wanted, id, then));
          } else {
            then.run();
          }
        };
    if (applied.machine().session(id) == null) {
      // Another server may have opened it a moment ago. A sync would wait for pending writes.
      confirmations.add(new Confirmations.Waiter(wanted, Confirmations.NOBODY, touch));
    } else {
      touch.run();
    }
  }

  private void promiseExisting(ClientState connection, long id, byte[] secretHash) {
    SessionInfo info = applied.machine().session(id);
    if (info == null || !applied.machine().mayAttach(id, secretHash)) {
      connections.refuse(
          connection,
          info == null ? ErrorCode.SESSION_EXPIRED : ErrorCode.SESSION_SECRET_MISMATCH,
          "the session could not be attached");
      return;
    }
    promise(connection, new ClientState.Promise(id, secretHash, info.timeoutMillis(), null));
    connections.send(connection, attachedAt(applied.zxid(), info));
  }

  private void promise(ClientState connection, ClientState.Promise promise) {
    connection.promise(promise);
    promised.add(connection);
  }

  /** The client has logged in. It gets {@code SessionAttached} when its session is in the log. */
  void enterPromised(ClientState connection, ClientState.Promise promise) {
    promised.remove(connection);
    Shortage shortage = resources.shortage(connection);
    if (!takesSessions()) {
      refuseNotServing(connection);
    } else if (shortage != null && shortage.logsNothing()) {
      connections.refuse(
          connection, shortage.code(), "sessions cannot be attached now: " + shortage.describe());
    } else {
      proposeAttach(connection, promise.sessionId(), promise.secretHash(), promise.opens());
    }
  }

  /** Closes the connections that have not logged in within the timeout of their session. */
  void refuseLateLogins(long nowNanos) {
    promised.removeIf(
        connection -> {
          ClientState.Promise promise = connection.promise();
          if (promise == null || connection.phase() != ClientState.Phase.PROMISED) {
            return true;
          }
          long waited = TimeUnit.NANOSECONDS.toMillis(nowNanos - connection.firstArrivedNanos());
          boolean isLate =
              waited > Math.max(promise.timeoutMillis(), limits.handshakeTimeout().toMillis());
          if (isLate) {
            connections.refuse(
                connection, ErrorCode.AUTH_FAILED, "the client has not logged in in time");
          }
          return isLate;
        });
  }

  /**
   * A restarted server has room for connections. But if it opened more sessions, the others might
   * not hold them all after the next failure. Admins and the server itself get in.
   */
  private boolean refusesAsFull(ClientState connection) {
    int servers = server.membership().members().size();
    if (servers == 1
        || connection.identities().contains(Authenticator.SUPER)
        || connection.identities().contains(AuthConfig.SERVER)
        || applied.machine().sessions().count() < (long) servers * limits.connectionsMax()) {
      return false;
    }
    connections.refuse(
        connection,
        ErrorCode.OVERLOADED,
        "too many sessions: at most %d for each of the %d servers (client.connections.max)"
            .formatted(limits.connectionsMax(), servers));
    return true;
  }

  private boolean refusesAsBehind(ClientState connection, long lastZxid) {
    if (applied.zxid() >= lastZxid) {
      return false;
    }
    connections.refuse(
        connection,
        ErrorCode.SERVER_BEHIND,
        "this server has applied "
            + Zxid.format(applied.zxid())
            + ", the client has seen "
            + Zxid.format(lastZxid));
    return true;
  }

  private void enter(
      ClientState connection, long tag, Command command, byte @Nullable [] secret, long sessionId) {
    byte[] payload = proposals.encode(command);
    if (payload == null) {
      connections.refuse(
          connection, ErrorCode.REQUEST_TOO_LARGE, "the request exceeds the entry limit");
      return;
    }
    connections.enter(connection, tag, secret);
    proposals.add(payload, sessionId);
  }

  void applied(long zxid, Command.OpenSession command, ApplyResult result) {
    ClientState connection =
        command.origin() == nodeId ? connections.takeEntering(command.tag()) : null;
    if (connection == null) {
      return;
    }
    boolean abandoned = connection.phase() == ClientState.Phase.OVER;
    if (result.answer() instanceof OpResult.Failure failure) {
      if (!abandoned) {
        connections.refuse(connection, failure.code(), "the session could not be opened");
      }
      return;
    }
    if (abandoned) {
      unclaimed.add(zxid);
      closeUnclaimed();
      return;
    }
    byte[] secret =
        Invariant.present(connection.newSecret(), "an attach was applied as an opening");
    connections.bind(connection, zxid, zxid);
    connections.send(
        connection,
        new ServerMessage.SessionOpened(
            zxid,
            secret,
            command.timeoutMillis(),
            zxid,
            limits.writesInFlightMax(),
            nodeId,
            server.clusterId()));
  }

  /** Closes the sessions that no client will ever attach, because none knows their secret. */
  private void closeUnclaimed() {
    while (server.serves() && !unclaimed.isEmpty()) {
      long id = unclaimed.remove();
      proposals.add(new Command.CloseSession(id, id));
    }
  }

  /** Returns the connection that has got the session; null if it is at another server. */
  @Nullable ClientState applied(long zxid, Command.AttachSession command, ApplyResult result) {
    ClientState connection =
        command.origin() == nodeId ? connections.takeEntering(command.tag()) : null;
    if (result.answer() instanceof OpResult.Failure failure) {
      if (connection == null) {
        return null;
      }
      if (failure.code() == ErrorCode.SESSION_MOVED
          && connection.client().isListening()
          && takesSessions()) {
        // The client still waits here, so the attach that came first was an abandoned one.
        proposeAttach(connection, command.sessionId(), command.secretHash(), null);
      } else {
        connections.refuse(connection, failure.code(), "the session could not be attached");
      }
      return null;
    }
    ClientState before = connections.ofSession(command.sessionId());
    if (before != null) {
      connections.refuse(
          before,
          ErrorCode.SESSION_MOVED,
          "the session was attached through server " + command.origin());
    }
    if (connection != null) {
      connections.bind(connection, command.sessionId(), zxid);
      SessionInfo info =
          Invariant.present(
              applied.machine().session(command.sessionId()), "the attached session is not open");
      connections.send(connection, attachedAt(zxid, info));
    }
    return connection;
  }

  private ServerMessage attachedAt(long zxid, SessionInfo info) {
    return new ServerMessage.SessionAttached(
        info.id(),
        info.timeoutMillis(),
        zxid,
        limits.writesInFlightMax(),
        nodeId,
        info.lastNumber());
  }

  /** Lets a session expire that its client has lost, if the secret is right. */
  void endLost(ClientMessage.EndLostSession request) {
    long id = request.sessionId();
    if (applied.machine().mayAttach(id, hash.of(request.secret())) && ending.add(id)) {
      proposeEnd(id);
    }
  }

  /** Returns false if the session has ended already. */
  private boolean proposeEnd(long sessionId) {
    SessionInfo session = applied.machine().session(sessionId);
    if (session != null) {
      proposals.add(new Command.ExpireSession(sessionId, session.attachZxid()));
    }
    return session != null;
  }

  /** The session has expired. Refuses its connection. */
  void expired(Command.ExpireSession command, ApplyResult result) {
    ending.remove(command.sessionId());
    ClientState connection = connections.ofSession(command.sessionId());
    if (connection != null && result.answer() instanceof OpResult.Done) {
      connections.refuse(
          connection, ErrorCode.SESSION_EXPIRED, "the session was silent for its timeout");
    }
  }

  /**
   * The leader is lost, or the disks have room again: nobody knows whether sessions that were being
   * opened or attached will be. Their clients have to try again.
   */
  void leaderLost() {
    String reason =
        server.serves()
            ? "the leader or its disk space has changed meanwhile: try again"
            : whyNotServing();
    connections.refuseAll(
        connection -> connection.phase() == ClientState.Phase.ENTERING,
        ErrorCode.NOT_SERVING,
        reason);
  }

  /** This server serves again, and has applied all entries of the former leader. */
  void servesAgain() {
    closeUnclaimed();
    ending.removeIf(id -> !proposeEnd(id));
    connections.forgetAbandonedOpenings();
  }

  private void refuseNotServing(ClientState connection) {
    connections.refuse(connection, ErrorCode.NOT_SERVING, whyNotServing());
  }

  private String whyNotServing() {
    return "server " + nodeId + ": " + server.whyNoSessions();
  }
}
