package io.quorate.client.session;

import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.client.session.SessionOutput.Refusal;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session with the ensemble: connects, opens the session, moves it to another server when
 * the connection fails, and replaces it when it is lost.
 *
 * <pre>
 *           retry time              up                    opened, attached
 *   IDLE ---------------> CONNECTING ------> HANDSHAKE ---------------------> UP
 *    ^                        |                  |                             |
 *    +------------------------+------------------+-----------------------------+
 *                   failed, refused, timed out, or session lost
 * </pre>
 *
 * <p>This class decides what each input means for the session. {@link RequestPipeline} handles the
 * requests of callers, {@link SessionWatches} the events, {@link ServerLink} the connection, {@link
 * SafeDeadline} the pings and {@link SilenceDetector} the probes.
 *
 * <p><b>Safety.</b> Each step checks the safe deadline first. Once it has passed, the session is
 * lost, whatever arrives later.
 *
 * <p>Times are nanoseconds of one monotonic clock that starts near 0. Confined to one thread.
 */
public final class SessionMachine {
  private static final long MILLI = 1_000_000L;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long TIMEOUT_MILLIS_MAX = 1L << 40;
  private static final String CLIENT_CLOSED = "the client is closed";

  /** The client gives up its session after this number of unreadable requests in a row. */
  private static final int UNREADABLE_MAX = 2;

  /** How long a closing client waits for servers that are unreachable or do not answer. */
  public static final long CLOSE_TIMEOUT_NANOS = 2_000 * MILLI;

  private final SessionConfig config;
  private final ServerLink link;
  private final SafeDeadline safe;
  private final SilenceDetector silence = new SilenceDetector();
  private final SessionWatches watches = new SessionWatches();
  private final OutgoingRequests queue = new OutgoingRequests();
  private final LostSessions lost = new LostSessions();
  private final RequestPipeline requests;
  private List<SessionOutput> out = new ArrayList<>();

  /** The highest zxid received in any session. The client uses no server that is below it. */
  private long lastZxid;

  /** The ensemble of the last session; 0 if unknown. */
  private long clusterId;

  /** The ensemble that was last reported as refused; null if a session was opened since. */
  private @Nullable Long refusedClusterId;

  // ---- session; the other fields are meaningful while sessionId is not 0
  private long sessionId;
  private byte[] secret = {};

  /** Whether the client has ended the session, and waits for the confirmation. */
  private boolean released;

  private int unreadable;
  private SessionState state = SessionState.SUSPENDED;

  /** The zxid of the last response on this connection. Later reads must not be older. */
  private long lastResponseZxid;

  private long contactNanos;

  // ---- end of the client
  private boolean closing;
  private long closeDeadline = NEVER;
  private boolean ended;

  /**
   * @param random random bits for the order of the servers and the backoff
   */
  public SessionMachine(SessionConfig config, LongSupplier random) {
    this.config = config;
    this.link = new ServerLink(config, random);
    this.safe = new SafeDeadline(config.timeoutMillis() * MILLI);
    this.contactNanos = safe.contactNanos();
    // Not out::add, because each step has a new list.
    this.requests =
        new RequestPipeline(
            queue, link.rotation, watches, config.credentials(), output -> out.add(output));
  }

  /** Handles one input and returns what to do, in order. The first input must be a tick. */
  public List<SessionOutput> step(SessionInput input, long nowNanos) {
    out = new ArrayList<>();
    if (hasSession() && nowNanos >= safe.untilNanos()) {
      lose("no contact confirmed by the ensemble for 9/10 of the session timeout", nowNanos);
    }
    handle(input, nowNanos);
    if (link.isUp() && !requests.isRestoringWatches()) {
      contactNanos = safe.contactNanos();
    }
    if (!ended) {
      advance(nowNanos);
    }
    return out;
  }

  /** Returns when the next tick is due; {@link Long#MAX_VALUE} for never. */
  public long nextTickNanos() {
    if (ended) {
      return NEVER;
    }
    long next = Math.min(queue.earliestDeadline(), closeDeadline());
    if (hasSession()) {
      next = Math.min(next, safe.untilNanos());
    }
    return switch (link.stage()) {
      case IDLE -> Math.min(next, link.retryAtNanos());
      case CONNECTING -> Math.min(next, link.attemptDeadline());
      case HANDSHAKE -> Math.min(Math.min(next, silence.nextCheckNanos()), link.attemptDeadline());
      case UP ->
          Math.min(
              Math.min(next, silence.nextCheckNanos()),
              Math.min(safe.nextPingNanos(), safe.silenceNanos()));
    };
  }

  public SessionState state() {
    return state;
  }

  /** Returns the id of the session; 0 if there is none. */
  public long sessionId() {
    return sessionId;
  }

  /** Returns until when the ensemble keeps the session; a time in the past if there is none. */
  public long safeUntilNanos() {
    return safe.untilNanos();
  }

  /**
   * Returns when the client sent the newest confirmed ping, write or attach. It counts only after
   * the watches are restored, so the events of all earlier changes have arrived.
   */
  public long contactNanos() {
    return contactNanos;
  }

  /** Returns the part of a session timeout that a client may rely on. */
  public static long safeSpan(long timeoutNanos) {
    return SafeDeadline.span(timeoutNanos);
  }

  /** Whether there is a session that the client has not ended. */
  private boolean hasSession() {
    return sessionId != 0 && !released;
  }

  // ---- inputs -----------------------------------------------------------------------------------

  private void handle(SessionInput input, long now) {
    if (input instanceof SessionInput.Received received) {
      if (received.connection() == link.number()) {
        silence.heard();
        received(received.message(), now);
      }
    } else if (input instanceof SessionInput.Submit submit) {
      if (closing) {
        out.add(
            new SessionOutput.Complete(
                submit.handle(), new SessionOutput.Unanswered(Reason.CLOSED, CLIENT_CLOSED)));
      } else if (submit.request() instanceof SessionRequest.Peek peek) {
        requests.peek(peek, submit.handle(), link.isUp());
      } else {
        requests.submit(submit, now);
      }
    } else if (input instanceof SessionInput.Connected connected) {
      if (connected.connection() == link.number() && link.stage() == ServerLink.Stage.CONNECTING) {
        startHandshake(now);
      }
    } else if (input instanceof SessionInput.Disconnected disconnected) {
      if (disconnected.connection() == link.number() && !link.isIdle()) {
        if (link.isUp()) {
          silence.expectCrowd();
        }
        connectionFailed(disconnected.cause(), null, now);
      }
    } else if (input instanceof SessionInput.Unread) {
      silence.heard();
    } else if (input instanceof SessionInput.Unused unused) {
      lost.unused(unused.sessionId());
    } else if (input instanceof SessionInput.Close close) {
      if (ended) {
        out.add(new SessionOutput.Closed());
      } else if (!closing) {
        closing = true;
        closeDeadline = close.deadlineNanos();
      }
    }
  }

  /** Does what is due at this time. */
  private void advance(long now) {
    requests.failExpired(now);
    if (now >= closeDeadline() || (closing && sessionId == 0 && !queue.hasWaitingCallers())) {
      end(now);
      return;
    }
    if (link.stage() == ServerLink.Stage.CONNECTING && link.checkTimeout(now)) {
      timedOut("no connection in time", now);
    } else if (link.stage() == ServerLink.Stage.HANDSHAKE && link.checkTimeout(now)) {
      timedOut("no response to the handshake in time", now);
    } else if (link.isUp() && now >= safe.silenceNanos()) {
      timedOut("no response to a ping in time", now);
    }
    if (link.isUp()) {
      if (now >= safe.nextPingNanos()) {
        ping(now);
      }
      if (!released) {
        sendRequests(now);
      }
      checkSilence(now);
    } else if (link.stage() == ServerLink.Stage.HANDSHAKE) {
      probeOrLeave(true, 0, now);
    }
    if (link.isIdle() && now >= link.retryAtNanos()) {
      link.connect(now, safe.timeoutNanos());
      out.add(new SessionOutput.Connect(link.number(), link.server()));
    }
  }

  private void checkSilence(long now) {
    if (released || (queue.inFlight() == 0 && !safe.awaitsPong())) {
      silence.caughtUp();
      return;
    }
    probeOrLeave(queue.inFlight() > 0, queue.bytesInFlight(), now);
  }

  private void probeOrLeave(boolean isUrgent, long bytesInFlight, long now) {
    switch (silence.check(now, safe.timeoutNanos(), bytesInFlight, isUrgent)) {
      case PROBE -> send(new ClientMessage.Ping(ClientMessage.Ping.PROBE, queue.confirmedUpTo()));
      case LEAVE -> timedOut("no response to a probe in time", now);
      case WAIT -> {}
    }
  }

  /** Sends the waiting requests. If the client is closing, ends the session after them. */
  private void sendRequests(long now) {
    lost.sendDue(now, this::send);
    requests.sendWaiting(now);
    if (closing && queue.queued() == 0) {
      release(CLIENT_CLOSED, now);
      requests.send(new SessionRequest.CloseSession(), now);
    }
  }

  // ---- connection -------------------------------------------------------------------------------

  private void startHandshake(long now) {
    link.startHandshake(
        now, safe.timeoutNanos(), hasSession() ? safe.untilNanos() - now : safe.timeoutNanos());
    silence.connectionUp(now, link.connectNanos());
    send(
        sessionId != 0
            ? new ClientMessage.AttachSession(sessionId, secret, lastZxid, clusterId)
            : new ClientMessage.OpenSession(config.timeoutMillis(), config.clientName()));
  }

  private void send(ClientMessage message) {
    out.add(new SessionOutput.Send(message));
  }

  /** Closes the connection to a server that cannot serve the session, and tries the next one. */
  private void leaveServer(String cause, long now) {
    disconnect();
    connectionFailed(cause, null, now);
  }

  private void timedOut(String cause, long now) {
    link.avoidServer(now, safe.timeoutNanos());
    leaveServer(cause, now);
  }

  private void serverFault(String fault, long now) {
    leaveServer("server fault: " + fault, now);
  }

  /** Closes the connection, and a session that the server may just have opened on it. */
  private void disconnect() {
    if (link.stage() == ServerLink.Stage.HANDSHAKE && sessionId == 0) {
      send(new ClientMessage.CloseSession(1));
    }
    out.add(new SessionOutput.Disconnect());
  }

  private void connectionFailed(String cause, @Nullable Refusal refusal, long now) {
    link.failed(cause, refusal, now);
    connectionLost();
    out.add(
        new SessionOutput.ConnectionFailed(
            link.rotation.describe(), link.rotation.rounds() > 0, link.rotation.areAllForeign()));
    if (state == SessionState.CONNECTED) {
      changeState(SessionState.SUSPENDED, link.server() + ": " + cause);
    }
  }

  private void connectionLost() {
    safe.connectionLost();
    lost.connectionLost();
    requests.connectionLost();
  }

  private void received(ServerMessage message, long now) {
    if (message instanceof ServerMessage.Pong pong && pong.pingId() == ClientMessage.Ping.PROBE) {
      silence.probeAnswered();
    } else if (link.isUp()) {
      if (message instanceof ServerMessage.Response response) {
        answered(response, now);
      } else if (message instanceof ServerMessage.Events events) {
        fired(events, now);
      } else if (message instanceof ServerMessage.Pong pong) {
        ponged(pong, now);
      } else if (message instanceof ServerMessage.Refused refused) {
        refusedWhileUp(refused, now);
      } else {
        serverFault("it answered the handshake twice", now);
      }
    } else if (link.stage() == ServerLink.Stage.HANDSHAKE) {
      if (message instanceof ServerMessage.SessionOpened opened && sessionId == 0) {
        opened(opened, now);
      } else if (message instanceof ServerMessage.SessionAttached attached
          && sessionId != 0
          && attached.sessionId() == sessionId) {
        attached(attached, now);
      } else if (message instanceof ServerMessage.Refused refused) {
        refusedAtHandshake(refused, now);
      } else {
        serverFault("it answered the handshake with " + message.getClass().getSimpleName(), now);
      }
    }
  }

  private void refusedAtHandshake(ServerMessage.Refused refused, long now) {
    String cause = refused.code() + ": " + refused.reason();
    boolean over =
        refused.code() == ErrorCode.SESSION_EXPIRED
            || refused.code() == ErrorCode.SESSION_SECRET_MISMATCH;
    if (over && sessionId != 0) {
      lose(cause, now);
    } else {
      out.add(new SessionOutput.Disconnect());
      if (sessionId == 0 && refused.retryMillis() > 0) {
        long waitMillis = Math.min(refused.retryMillis(), ServerMessage.Refused.RETRY_MILLIS_MAX);
        link.rotation.busy(link.server(), now + waitMillis * MILLI);
      }
      connectionFailed(cause, new Refusal(link.server(), refused.code(), refused.reason()), now);
      if (sessionId != 0 && link.rotation.areAllForeign()) {
        lose(cause, now);
      }
    }
  }

  private void refusedWhileUp(ServerMessage.Refused refused, long now) {
    String cause = refused.code() + ": " + refused.reason();
    switch (refused.code()) {
      case SESSION_EXPIRED, SESSION_SECRET_MISMATCH -> lose(cause, now);
      case MALFORMED, UNIMPLEMENTED, REQUEST_TOO_LARGE -> {
        // The server does not say which request it means. Sent again, it would block all others.
        unreadable++;
        if (unreadable >= UNREADABLE_MAX) {
          String advice =
              refused.code() == ErrorCode.UNIMPLEMENTED ? ". " + ErrorCode.UPGRADE_ADVICE : "";
          lose("the servers cannot read a request of this client: " + cause + advice, now);
        } else {
          leaveServer(cause, now);
        }
      }
      case CLOSING -> {
        silence.expectCrowd();
        leaveServer(cause, now);
      }
      default -> leaveServer(cause, now);
    }
  }

  private void opened(ServerMessage.SessionOpened opened, long now) {
    if (opened.zxid() < lastZxid) {
      refuseEnsemble(opened, now);
      return;
    }
    long timeoutNanos = Math.min(opened.timeoutMillis(), TIMEOUT_MILLIS_MAX) * MILLI;
    if (now >= link.handshakeSentNanos() + SafeDeadline.span(timeoutNanos)) {
      leaveServer("it opened the session too late", now);
      return;
    }
    if (clusterId != 0 && opened.clusterId() != 0 && opened.clusterId() != clusterId) {
      out.add(
          new SessionOutput.OtherEnsemble(
              "has moved from the ensemble %x to the ensemble %x at %s. This is expected only after a restore or the loss of all disks. Make sure that the first ensemble has stopped."
                  .formatted(clusterId, opened.clusterId(), link.server())));
    }
    clusterId = opened.clusterId();
    refusedClusterId = null;
    sessionId = opened.sessionId();
    secret = opened.secret();
    released = false;
    unreadable = 0;
    safe.begin(timeoutNanos, link.handshakeSentNanos());
    connectionUp(opened.zxid(), now);
    out.add(new SessionOutput.SessionBegan(sessionId, timeoutNanos / MILLI, clusterId));
    changeState(SessionState.CONNECTED, link.server());
    requests.sessionOpened(opened, now);
  }

  /** A session begins with a new entry of the log, so a lower zxid proves another history. */
  private void refuseEnsemble(ServerMessage.SessionOpened opened, long now) {
    String reason =
        "the ensemble %x is at zxid %s, but this client has seen %s in the ensemble %x. Fencing tokens would decrease from %d to %d. Check the connect string, and see \"Tokens went back\" in docs/operations/runbook.md."
            .formatted(
                opened.clusterId(),
                Zxid.format(opened.zxid()),
                Zxid.format(lastZxid),
                clusterId,
                lastZxid,
                opened.zxid());
    if (refusedClusterId == null || refusedClusterId != opened.clusterId()) {
      refusedClusterId = opened.clusterId();
      out.add(new SessionOutput.OtherEnsemble("refuses " + link.server() + ": " + reason));
    }
    disconnect();
    connectionFailed(reason, new Refusal(link.server(), ErrorCode.OTHER_ENSEMBLE, reason), now);
    if (link.rotation.areAllForeign()) {
      requests.failWaiting(now);
    }
  }

  private void attached(ServerMessage.SessionAttached attached, long now) {
    if (attached.zxid() < lastZxid) {
      serverFault("it is behind the last zxid that this client has seen", now);
      return;
    }
    connectionUp(attached.zxid(), now);
    if (!released) {
      changeState(SessionState.CONNECTED, link.server());
    }
    requests.sessionAttached(attached, now);
    // An attach passes through the log, like a write. But if no server takes the watches, attaches
    // alone must not keep a session in which nothing works.
    if (contactNanos == safe.contactNanos()) {
      safe.extend(link.handshakeSentNanos());
    }
  }

  private void connectionUp(long zxid, long now) {
    link.up(now);
    silence.connectionUp(now, link.connectNanos());
    safe.connectionUp(now);
    lastZxid = zxid;
    lastResponseZxid = zxid;
  }

  // ---- messages of a server that serves the session ---------------------------------------------

  private void ping(long now) {
    safe.pingSent(now);
    // No message may follow CloseSession. Its own response is then due in place of a pong.
    if (!released) {
      send(new ClientMessage.Ping(now, queue.confirmedUpTo()));
    }
  }

  private void ponged(ServerMessage.Pong pong, long now) {
    advanceTo(pong.zxid());
    if (safe.ponged(pong.pingId())) {
      silence.ponged(pong.pingId(), now);
      lost.ponged(pong.pingId());
      serverWasUseful();
    }
  }

  private void answered(ServerMessage.Response response, long now) {
    if (requests.peeked(response)) {
      return;
    }
    Pending pending = queue.oldestInFlight();
    if (pending == null || pending.xid != response.xid()) {
      serverFault("it answered out of order", now);
      return;
    }
    OpResult result = response.result();
    if (result instanceof OpResult.Failure failure) {
      Pending.Scope scope = pending.scopeOf(failure.code());
      if (scope == Pending.Scope.SESSION) {
        lose(failure.code().name(), now);
        return;
      }
      if (scope == Pending.Scope.CONNECTION) {
        String request = pending.request.getClass().getSimpleName();
        leaveServer(request + " failed with " + failure.code(), now);
        return;
      }
    } else if (pending.request instanceof SessionRequest.ResumeWatches
        && !(result instanceof OpResult.WatchesResumed)) {
      serverFault("it answered ResumeWatches with " + result, now);
      return;
    }
    if (pending.request instanceof SessionRequest.Read && response.zxid() < lastResponseZxid) {
      serverFault("a response was older than the one before", now);
      return;
    }
    lastResponseZxid = Math.max(lastResponseZxid, response.zxid());
    silence.answered(pending.firstSentNanos, now);
    if (pending.isWrite() && isFromLog(result)) {
      safe.extend(pending.firstSentNanos);
    }
    requests.answered(response);
    // The request after the setup may be the one that has ended the earlier connections.
    if (!pending.isSetup() || queue.inFlight() == 0) {
      unreadable = 0;
      serverWasUseful();
    }
    advanceTo(response.zxid());
    if (pending.request instanceof SessionRequest.CloseSession) {
      end(now);
    }
  }

  /** Whether this result of a write comes from the log. Then the leader knows the session lives. */
  private static boolean isFromLog(OpResult result) {
    if (!(result instanceof OpResult.Failure failure)) {
      return true;
    }
    return switch (failure.code()) {
      case NO_NODE,
          BAD_VERSION,
          NO_CHILDREN_FOR_EPHEMERALS,
          NODE_EXISTS,
          NOT_EMPTY,
          BAD_ARGUMENTS,
          CZXID_MISMATCH,
          QUOTA_EXCEEDED,
          MULTI_ABORTED ->
          true;
      default -> false;
    };
  }

  private void fired(ServerMessage.Events events, long now) {
    if (!watches.isInOrder(events)) {
      serverFault("an event was older than the one before", now);
      return;
    }
    out.addAll(watches.fired(events));
    advanceTo(events.zxid());
  }

  private void advanceTo(long zxid) {
    lastZxid = Math.max(lastZxid, zxid);
    watches.advanceTo(zxid);
  }

  /** Resets the backoff, unless the server may still refuse to hold the watches. */
  private void serverWasUseful() {
    if (!requests.isRestoringWatches()) {
      link.rotation.succeeded();
    }
  }

  // ---- end of a session -------------------------------------------------------------------------

  /** Gives up a session that is over or no longer safe. The next one is opened at once. */
  private void lose(String reason, long now) {
    release(reason, now);
    lost.add(sessionId, secret);
    sessionId = 0;
    if (link.stage() == ServerLink.Stage.HANDSHAKE || link.isUp()) {
      out.add(new SessionOutput.Disconnect());
      connectionLost();
      link.sessionLost(now);
    }
    link.rotation.sessionLost();
    requests.sessionLost(reason);
    if (closing) {
      end(now);
    }
  }

  /** Reports that nothing the session holds is safe from now on. */
  private void release(String reason, long now) {
    if (!released) {
      released = true;
      safe.end(now);
      out.add(new SessionOutput.SessionEnded(sessionId, reason));
      changeState(SessionState.LOST, reason);
    }
  }

  /**
   * Returns when a closing client stops waiting for the servers. The ensemble then ends the session
   * after its timeout.
   */
  private long closeDeadline() {
    if (!closing) {
      return NEVER;
    }
    if (!link.isUp()) {
      return Math.min(closeDeadline, link.downSinceNanos() + CLOSE_TIMEOUT_NANOS);
    }
    Pending oldest = queue.oldestInFlight();
    return oldest != null && oldest.request instanceof SessionRequest.CloseSession
        ? Math.min(closeDeadline, oldest.firstSentNanos + CLOSE_TIMEOUT_NANOS)
        : closeDeadline;
  }

  /** Ends the client. */
  private void end(long now) {
    ended = true;
    if (sessionId != 0) {
      release(CLIENT_CLOSED, now);
    }
    if (!link.isIdle()) {
      disconnect();
      link.sessionLost(now);
    }
    sessionId = 0;
    requests.close(CLIENT_CLOSED);
    out.add(new SessionOutput.Closed());
  }

  private void changeState(SessionState to, String cause) {
    if (state != to) {
      state = to;
      out.add(new SessionOutput.StateChanged(to, cause));
    }
  }
}
