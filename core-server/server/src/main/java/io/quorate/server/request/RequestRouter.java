package io.quorate.server.request;

import io.quorate.data.Acl;
import io.quorate.data.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.access.Access;
import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UserRole;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Caller;
import io.quorate.server.statemachine.Command;
import io.quorate.server.status.Observers;
import io.quorate.server.status.ServerState;
import io.quorate.server.status.Shortage;
import io.quorate.server.watch.ChangeHistory;
import io.quorate.server.watch.WatchRegistry;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests of clients and answers them.
 *
 * <p>Requests of a connection are answered in the order of their arrival. Writes are proposed at
 * once. Reads wait until everything before them is answered, and then read the present state. The
 * events of an entry are sent before any reply that shows its change. Messages are only queued;
 * {@link #flush} sends them once a turn.
 */
public final class RequestRouter {
  /** Connections closed between two checks of the time. Each takes some system calls. */
  private static final int LEAVING_PER_SLICE = 8;

  /** The events of one entry may use this part of the memory budget, up to a maximum. */
  private static final int FIRINGS_PART = 16;

  private static final long FIRING_BYTES_MAX = 64L << 20;

  private final ServerConfig config;
  private final ServerState server;
  private final Resources resources;
  private final Proposals proposals;
  private final NodeClock clock;
  private final ClientConfig limits;
  private final Observers observers;
  private final WatchRegistry watches;
  private final Connections connections;
  private final FanOut fanOut;
  private final ChangeHistory history;
  private final Confirmations confirmations;
  private final ReadOnlyMode readOnlyMode;
  private final SessionGate gate;
  private final ConfigZnode configZnode;
  private final ExpensiveWrites expensive;
  private final WritePath writes;
  private final ReadPath reads;
  private final Resumptions resumptions;
  private final Authenticator authenticator;
  private final IdentityLimits identityLimits;
  private final GuessLimit guesses;

  private final int sliceWork;

  /** Size of the state after the last entry. */
  private long stateBytes;

  /** Messages of clients that are not handled yet. */
  private final RequestQueue queue;

  /** The newest entry, while its answer waits for the events; null if none does. */
  private @Nullable Applied unanswered;

  private record Applied(long zxid, Command command, ApplyResult result, long startNanos) {}

  /** When the leader was lost, on the node's monotonic clock; meaningful while {@link #lost}. */
  private long lostAtNanos;

  private boolean lost;

  /** See {@link #moveClients}. */
  private boolean movesClients;

  /**
   * @param proposals where commands for the log are put
   * @param secrets secure in production: session secrets are drawn from it
   */
  public RequestRouter(
      ServerConfig config,
      ServerState server,
      Proposals proposals,
      RandomSource secrets,
      NodeClock clock,
      Observers observers) {
    this.config = config;
    this.server = server;
    this.proposals = proposals;
    this.clock = clock;
    this.observers = observers;
    limits = config.client();
    sliceWork = config.watches().sliceWork();
    long firingBytesMax = Math.min(FIRING_BYTES_MAX, config.memoryBudgetBytes() / FIRINGS_PART);
    watches = new WatchRegistry(firingBytesMax / WatchRegistry.FIRING_BYTES, this::mayRead);
    connections = new Connections(watches, observers);
    resources = new Resources(config, server, connections, watches);
    fanOut = new FanOut(connections, watches, observers);
    history =
        new ChangeHistory(config.watches().historyChangesMax(), config.watches().historyBytesMax());
    confirmations = new Confirmations(secrets.nextLong() >>> 1);
    readOnlyMode = new ReadOnlyMode(config, server, connections, secrets);
    gate =
        new SessionGate(
            config,
            server,
            resources,
            proposals,
            connections,
            secrets,
            confirmations,
            readOnlyMode);
    configZnode = new ConfigZnode(config, server);
    expensive = new ExpensiveWrites(server, clock);
    writes =
        new WritePath(config, server, resources, proposals, connections, configZnode, expensive);
    authenticator = new Authenticator(config.auth());
    guesses = new GuessLimit(secrets);
    identityLimits = new IdentityLimits(config.auth(), server, clock);
    queue =
        new RequestQueue(
            client -> identityLimits.holdsBack(client) || isBusy(client),
            this::answerBytes,
            resources::takesLargeAnswers,
            this::expectedWork,
            expensive::takesMore);
    resumptions = new Resumptions(server, connections, watches, history, this::mayRead);
    reads = new ReadPath(configZnode, server, resources, connections, watches, resumptions);
  }

  // --- clients -----------------------------------------------------------------------------------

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

  private long answerBytes(RequestQueue.Request request) {
    ClientMessage message = request.message();
    return message == null || !request.connection().isListening() ? 0 : reads.answerBytes(message);
  }

  private long expectedWork(RequestQueue.Request request) {
    if (!(request.message() instanceof ClientMessage.Write write)) {
      return 0;
    }
    ClientState connection = connections.withId(request.connection().id());
    return connection == null ? 0 : writes.expectedWork(connection, write.op());
  }

  /** Whether no request may be handled or answered now. */
  private boolean clientsWait() {
    return !resumptions.isEmpty() || hidesNewestEntry();
  }

  /**
   * Whether the newest entry is applied in part, or not all of its events are sent. No reply may
   * show the entry before.
   */
  private boolean hidesNewestEntry() {
    return fanOut.isOpen() || server.isApplying();
  }

  /** Whether a message of a client can be handled now. */
  public boolean hasNext() {
    return !queue.isEmpty() && !clientsWait();
  }

  /** Handles the next message of a client; false if there is none, or if clients have to wait. */
  public boolean handleNext() {
    RequestQueue.Request next = clientsWait() ? null : queue.next();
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
        && (identityLimits.isOverdrawn(client) || isBusy(client) || queue.hasSkippedTheGate());
  }

  private boolean isBusy(ClientConnection client) {
    ClientState connection = connections.withId(client.id());
    return connection != null && resources.isBusy(connection);
  }

  private void handle(ClientState connection, RequestQueue.Request request, ClientMessage message) {
    if (connection.phase() == ClientState.Phase.NEW) {
      authenticator.addVerified(connection);
    }
    if (!(message instanceof ClientMessage.Ping)) {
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
      case ENTERING -> {
        if (message instanceof ClientMessage.CloseSession) {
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
    if (authenticator.lacksIdentity(connection) && !authenticator.provesIdentityLater(connection)) {
      connections.refuse(connection, ErrorCode.AUTH_FAILED, authenticator.requirement());
    } else if (message instanceof ClientMessage.OpenSession open) {
      if (admits(connection, 0)) {
        gate.open(connection, open);
      }
    } else if (message instanceof ClientMessage.AttachSession attach) {
      if (admits(connection, attach.sessionId())) {
        gate.attach(connection, attach);
      }
    } else {
      malformed(connection, "the first message must open or attach a session", message);
    }
  }

  /** Refuses the connection if its identity has too many sessions. */
  private boolean admits(ClientState connection, long sessionId) {
    String refusal = identityLimits.admit(connection, sessionId);
    if (refusal != null) {
      connections.refuse(connection, ErrorCode.OVERLOADED, refusal);
    }
    return refusal == null;
  }

  /** Whether a message can be part of a login, and neither shows nor changes a znode. */
  private boolean belongsToLogin(ClientState connection, ClientMessage message) {
    boolean inTime =
        connection.arrivedNanos() - connection.firstArrivedNanos()
            < limits.handshakeTimeout().toNanos();
    return message instanceof ClientMessage.Auth
        || message instanceof ClientMessage.RemoveWatch
        || (message instanceof ClientMessage.Ping && inTime);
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
      drain(connection);
    } else if (message instanceof ClientMessage.Ping ping) {
      confirmations.add(
          new Confirmations.Waiter(
              connection::isBound, connection.sessionId(), () -> pong(connection, ping.pingId())));
    } else if (message instanceof ClientMessage.CloseSession close) {
      writes.close(connection, close);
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
    if (message instanceof ClientMessage.Auth auth) {
      if (!guesses.allows(
          connection.client().hostAddress(), auth.credential(), connection.arrivedNanos())) {
        connections.refuse(connection, ErrorCode.OVERLOADED, GuessLimit.EXCEEDED);
        return;
      }
      // Takes effect for the following requests at once, but is answered in its order.
      authenticator.add(connection, auth);
      if (!admits(connection, connection.sessionId())) {
        return;
      }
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
                drain(connection);
              }));
    } else if (connection.oldest() == null && !(message instanceof ClientMessage.ResumeWatches)) {
      reply(
          connection,
          message,
          reads.answer(connection, message, connection.identities()),
          connection.arrivedNanos());
    } else {
      connection.add(PendingRequest.local(message, connection.identities()), 0);
      drain(connection);
    }
  }

  private void reply(
      ClientState connection,
      ClientMessage request,
      ServerMessage.Response answer,
      long arrivedNanos) {
    connections.send(connection, answer);
    connection.traffic().countReply(arrivedNanos, clock.monotonicNanos(), answer.zxid());
    identityLimits.chargeReply(connection.client(), answer.result());
    Caller caller = connection.caller();
    observers.forEach(each -> each.answered(caller, request, answer.result(), arrivedNanos));
  }

  private void pong(ClientState connection, long pingId) {
    connections.send(
        connection,
        new ServerMessage.Pong(pingId, server.appliedZxid(), server.state().logTimeMillis()));
    observers.forEach(each -> each.ponged());
  }

  private void malformed(ClientState connection, String why, ClientMessage found) {
    connections.refuse(
        connection, ErrorCode.MALFORMED, why + ", found " + found.getClass().getSimpleName());
  }

  // --- log ---------------------------------------------------------------------------------------

  /**
   * An entry was applied. Sends its events, then the reply that it completes, then the reads that
   * waited for this reply. If the entry has events, {@link #fanOutSome} does all this in slices.
   *
   * @param startNanos when the server began to apply the command
   */
  public void applied(long zxid, Command command, ApplyResult result, long startNanos) {
    noteGrowth(command);
    if (command.kind() == Command.Kind.EXPIRE_SESSION) {
      // Before the events: the expired client hears of its end, not of its deleted ephemerals.
      gate.expired((Command.ExpireSession) command, result);
    }
    if (!result.changes().isEmpty()) {
      history.add(zxid, result.changes());
      fanOut.begin(zxid, result.changes());
    }
    unanswered = new Applied(zxid, command, result, startNanos);
    answerUnlessWaiting();
  }

  /** Counts growth of the state for the client that caused it, because clients have shares. */
  private void noteGrowth(Command command) {
    long before = stateBytes;
    stateBytes = server.state().stateBytes();
    ClientState writer =
        command instanceof Command.Write write ? connections.ofSession(write.sessionId()) : null;
    if (writer != null) {
      writer.stateGrew(stateBytes - before);
    }
  }

  private void answerUnlessWaiting() {
    Applied newest = unanswered;
    if (newest != null && !hidesNewestEntry()) {
      unanswered = null;
      answer(newest.zxid, newest.command, newest.result, newest.startNanos);
    }
  }

  private void answer(long zxid, Command command, ApplyResult result, long startNanos) {
    ClientState answered = null;
    switch (command.kind()) {
      case OPEN_SESSION -> gate.applied(zxid, (Command.OpenSession) command, result);
      case ATTACH_SESSION -> gate.applied(zxid, (Command.AttachSession) command, result);
      case SWEEP, RAISE_VERSION, CLOSE_ROOT, EXPIRE_SESSION -> {
        // No client waits for it, or the client was told before the events.
      }
      case CLOSE_SESSION -> answered = writes.applied(zxid, (Command.CloseSession) command, result);
      case WRITE -> {
        Command.Write write = (Command.Write) command;
        answered =
            writes.applied(
                write.sessionId(), write.attachZxid(), write.number(), result, startNanos);
      }
      case REFUSED_WRITE -> {
        Command.RefusedWrite write = (Command.RefusedWrite) command;
        answered =
            writes.applied(
                write.sessionId(), write.attachZxid(), write.number(), result, startNanos);
      }
    }
    if (answered != null) {
      drain(answered);
    }
  }

  /**
   * Sends a slice of the events of the last entry, or of the answer to a client that resumes its
   * watches. Returns whether there is more. The next entry must not be applied before.
   */
  public boolean fanOutSome() {
    if (!resumptions.isEmpty()) {
      ClientState resumed = resumptions.step(sliceWork);
      if (resumed != null) {
        drain(resumed);
      }
    } else if (fanOut.isOpen()) {
      fanOut.step(sliceWork);
      answerUnlessWaiting();
    }
    return fanOut.isOpen() || !resumptions.isEmpty();
  }

  /** The state is about to be replaced. No connection has a session. */
  public void stateLoading() {
    fanOut.abandon();
    resumptions.abandon();
    unanswered = null;
  }

  /** The state was replaced by one with that last entry. No connection has a session. */
  public void stateLoaded(long zxid) {
    history.restart(zxid);
    stateBytes = server.state().stateBytes();
  }

  /** Whether a client may read a znode, by its present identities (W5). */
  private boolean mayRead(long connectionId, List<Acl> acl) {
    if (acl == Acl.OPEN) {
      return true; // most znodes, by far
    }
    ClientState connection = connections.withId(connectionId);
    return connection != null && Access.allows(acl, Acl.READ, connection.identities());
  }

  /** Everything up to {@code zxid} is applied. Settles the requests that have waited for it. */
  public void appliedUpTo(long zxid) {
    if (!clientsWait()) {
      confirmations.applied(zxid);
    }
  }

  /** Sends the answers that are ready, beginning with the oldest request. */
  private void drain(ClientState connection) {
    while (connection.isBound()) {
      PendingRequest oldest = connection.oldest();
      if (oldest == null) {
        return;
      }
      ServerMessage.Response answer = oldest.answer();
      if (answer == null) {
        if (oldest.payload() != null || !oldest.isIndexed()) {
          return;
        }
        if (oldest.message() instanceof ClientMessage.ResumeWatches) {
          answer = reads.resume(connection, oldest);
          if (answer == null) {
            return;
          }
        } else {
          answer = reads.answerLate(connection, oldest);
        }
      }
      connection.removeOldest();
      if (oldest.work() > 0) {
        queue.resume(connection.client());
      }
      reply(connection, oldest.message(), answer, oldest.arrivedNanos());
      if (oldest.message() instanceof ClientMessage.CloseSession) {
        connections.end(connection);
      }
    }
  }

  // --- leader ------------------------------------------------------------------------------------

  /** Runs an action when all writes acknowledged so far are applied here, if it is still wanted. */
  public void sync(BooleanSupplier wanted, Runnable action) {
    confirmations.add(new Confirmations.Waiter(wanted, 0, action));
  }

  /** Returns the quorum round to request in this turn; null if none is needed. */
  public Confirmations.@Nullable Batch nextConfirmation() {
    return confirmations.next();
  }

  public void confirmed(long token, long zxid) {
    confirmations.confirmed(token, zxid);
  }

  /**
   * Proposes all unanswered commands and quorum rounds again, because they may be lost: the leader
   * has changed, or did not accept them. If this server does not serve, they wait.
   */
  public void proposeAgain() {
    proposals.take();
    gate.leaderLost();
    confirmations.askAgain();
    expensive.recount(connections);
    if (server.serves()) {
      lost = false;
      readOnlyMode.end();
      gate.servesAgain();
      writes.proposeAgain();
    } else if (!lost) {
      lost = true;
      lostAtNanos = clock.monotonicNanos();
    }
  }

  /** Time has passed. After a while without a leader, sends the clients to other servers. */
  public void tick() {
    long nowNanos = clock.monotonicNanos();
    identityLimits.tick(queue);
    expensive.tick();
    if (lost && nowNanos - lostAtNanos >= limits.suspendAfterNanos()) {
      readOnlyMode.begin();
      if (connections.count() > 0) {
        sendAway(nowNanos);
      }
    }
    Shortage shortage = lost ? null : shortage();
    if (shortage != null && shortage.logsNothing()) {
      giveUpWrites(nowNanos);
    }
  }

  /** Answers writes that full disks have stopped for too long. Their outcome is unknown. */
  private void giveUpWrites(long nowNanos) {
    for (ClientState connection : connections.all()) {
      PendingRequest oldest = connection.isBound() ? connection.oldest() : null;
      while (oldest != null
          && oldest.payload() != null
          && nowNanos - oldest.arrivedNanos() >= limits.suspendAfterNanos()) {
        writes.giveUp(oldest);
        drain(connection);
        oldest = connection.oldest();
      }
    }
  }

  private void sendAway(long nowNanos) {
    String reason = "this server has not served for a while: " + server.whyNotServing();
    connections.refuseAll(
        connection -> connection.isSilentReader(nowNanos),
        ErrorCode.SESSION_EXPIRED,
        "the session was silent for its timeout");
    connections.refuseAll(
        connection ->
            hasSession(connection)
                && !(connection.isReadOnly() && readOnlyMode.welcomes(connection)),
        ErrorCode.NOT_SERVING,
        reason);
  }

  /** Whether the connection has a session, or has asked for one. */
  private static boolean hasSession(ClientState connection) {
    return connection.isBound() || connection.phase() == ClientState.Phase.ENTERING;
  }

  /**
   * Refuses every connection that has a session or has asked for one. The connections lose their
   * sessions at once. {@link #leaveSome} tells the clients why, and closes the connections.
   */
  public void refuseSessions(ErrorCode code, String reason) {
    connections.refuseAll(RequestRouter::hasSession, code, reason);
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
    return connections.all().stream().noneMatch(RequestRouter::hasSession);
  }

  /** Closes some of the refused connections; returns whether there are more. */
  public boolean leaveSome() {
    return connections.leaveSome(LEAVING_PER_SLICE, sliceWork);
  }

  /** Refuses and closes all connections, because this server ends. */
  public void close(String reason) {
    connections.refuseAll(
        connection -> connection.phase() != ClientState.Phase.OVER, ErrorCode.CLOSING, reason);
    while (leaveSome()) {
      // Slice by slice.
    }
  }

  // --- node --------------------------------------------------------------------------------------

  /** Sends the queued messages of some connections; returns whether there are more. */
  public boolean flush() {
    queue.endTurn();
    reads.endTurn();
    return connections.flush();
  }

  /** Returns a view of this server, which is valid during this call of the node. */
  public ServerView view() {
    return new ServerView(
        server, configZnode, connections, watches, proposals, readOnlyMode.isOn(), clock);
  }

  public ConfigZnode configZnode() {
    return configZnode;
  }

  /** Returns how much old data the open views of the state may keep alive at the moment. */
  public long viewBytesMax() {
    return resources.viewBytesMax();
  }

  public int connectionCount() {
    return connections.count();
  }

  public int watchCount() {
    return watches.count();
  }

  /** The reason why writes that need space are refused; null if they are accepted. */
  public @Nullable Shortage shortage() {
    return resources.shortage(null);
  }
}
