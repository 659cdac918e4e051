package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;

/**
 * Serves clients that can only read, because this server cannot write to the log. Only this server
 * knows their sessions. When the log accepts writes again, the server closes these connections, and
 * the clients reconnect.
 *
 * <p>While the disks of a majority are full, every client that opens a session gets such a session.
 * Without a quorum, only clients that have asked for it do, because they may see old data. They can
 * also continue with a session of the ensemble. This mode begins when the server sends its other
 * clients away, so that a short election does not cause it. The server must have been up to date
 * once, because after a start it does not know which entries on its disk are committed.
 */
final class ReadOnlyMode {
  /** Limit of writes in flight for a client that can only read. */
  static final int NO_WRITES = 0;

  private final int nodeId;
  private final ServerState server;
  private final AppliedState applied;
  private final boolean isAllowed;
  private final ClientConfig limits;
  private final Connections connections;
  private final RandomSource secrets;
  private final SecretHash hash = new SecretHash();

  /** Whether this server served since it was started. */
  private boolean served;

  /** Whether the other clients were sent away. */
  private boolean begun;

  ReadOnlyMode(
      ServerConfig config, ServerState server, Connections connections, RandomSource secrets) {
    nodeId = config.serverId();
    limits = config.client();
    isAllowed = config.zooKeeper().readOnlyMode();
    this.server = server;
    applied = server.applied();
    this.connections = connections;
    this.secrets = secrets;
  }

  boolean isOn() {
    return begun && served && isAllowed && server.showsOldState();
  }

  /** The other clients are sent away. */
  void begin() {
    begun = true;
  }

  /** This server serves again, or its disks have room again. */
  void end() {
    served = true;
    begun = false;
    connections.refuseAll(
        ClientState::isReadOnly,
        ErrorCode.NOT_SERVING,
        "this server accepts writes again: reconnect to write");
  }

  boolean welcomes(ClientState connection) {
    return isOn() && connection.client().takesReadOnly(applied.zxid());
  }

  void open(ClientState connection, ClientMessage.OpenSession request) {
    long timeoutMillis = limits.sessionTimeoutMillis(request.timeoutMillis());
    long id = localId();
    byte[] secret = SecretHash.newSecret(secrets);
    connections.bindToRead(connection, id, timeoutMillis);
    connections.send(
        connection,
        new ServerMessage.SessionOpened(
            id, secret, timeoutMillis, applied.zxid(), writesMax(), nodeId, 0));
  }

  private long localId() {
    long id = 0;
    while (id == 0 || connections.ofSession(id) != null) {
      id = Zxid.of(0, secrets.nextLong() & Zxid.COUNTER_MAX);
    }
    return id;
  }

  /** Whether only one server knew the session: no entry of the log has such a zxid. */
  static boolean isOwnSession(long id) {
    return Zxid.epoch(id) == 0;
  }

  /** With full disks, the client may send writes, so that it gets the reason of their refusal. */
  private int writesMax() {
    return server.serves() ? limits.writesInFlightMax() : NO_WRITES;
  }

  /** Returns false if this server does not know that the session belongs to the client. */
  boolean attach(ClientState connection, ClientMessage.AttachSession request) {
    long id = request.sessionId();
    SessionInfo info = applied.machine().session(id);
    if (info == null || !applied.machine().mayAttach(id, hash.of(request.secret()))) {
      return false;
    }
    ClientState before = connections.ofSession(id);
    if (before != null) {
      connections.refuse(
          before, ErrorCode.SESSION_MOVED, "the client continued with another connection");
    }
    connections.bindToRead(connection, id, info.timeoutMillis());
    connections.send(
        connection,
        new ServerMessage.SessionAttached(
            id, info.timeoutMillis(), applied.zxid(), NO_WRITES, nodeId, info.lastNumber()));
    return true;
  }

  /** Answers or refuses requests that need a session in the log; returns false for the others. */
  boolean answer(ClientState connection, ClientMessage message) {
    if (message instanceof ClientMessage.CloseSession close) {
      // A session of the ensemble continues until its timeout, because it cannot be ended now.
      connections.send(
          connection, new ServerMessage.Response(close.xid(), applied.zxid(), new OpResult.Done()));
      connections.end(connection);
    } else if (server.serves() || !welcomes(connection)) {
      return false; // the disks are full, but the server has a quorum and can answer
    } else if (message instanceof ClientMessage.Ping ping) {
      connections.send(
          connection,
          new ServerMessage.Pong(ping.pingId(), applied.zxid(), applied.machine().logTimeMillis()));
    } else if (message instanceof ClientMessage.Write
        || message instanceof ClientMessage.Sync
        || message instanceof ClientMessage.OpenSession
        || message instanceof ClientMessage.AttachSession
        || (message instanceof ClientMessage.Read read && read.linearizable())) {
      connections.refuse(
          connection, ErrorCode.MALFORMED, "without a quorum, this connection can only read");
    } else {
      return false;
    }
    return true;
  }
}
