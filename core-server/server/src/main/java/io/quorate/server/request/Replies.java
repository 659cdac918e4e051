package io.quorate.server.request;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.status.Observers;
import io.quorate.server.watch.ChangeHistory;
import org.jspecify.annotations.Nullable;

/**
 * Sends events and replies to clients in the right order.
 *
 * <p>The requests of a connection are answered in the order of their arrival. The events of an
 * entry are sent before any reply that shows its change. Messages are only queued, and {@link
 * #flush} sends them once a turn.
 */
public final class Replies {
  private final AppliedState applied;
  private final NodeClock clock;
  private final Observers observers;
  private final Connections connections;
  private final ChangeHistory history;
  private final Confirmations confirmations;
  private final SessionGate gate;
  private final WritePath writes;
  private final ReadPath reads;
  private final Resumptions resumptions;
  private final IdentityLimits identityLimits;
  private final RequestQueue queue;
  private final FanOut fanOut;
  private final int sliceWork;

  /** Size of the state after the last entry. */
  private long stateBytes;

  /** The newest entry, while its answer waits for the events; null if none does. */
  private @Nullable Unanswered unanswered;

  private record Unanswered(long zxid, Command command, ApplyResult result, long startNanos) {}

  Replies(RequestPath path) {
    applied = path.server.applied();
    clock = path.clock;
    observers = path.observers;
    connections = path.connections;
    history = path.history;
    confirmations = path.confirmations;
    gate = path.gate;
    writes = path.writes;
    reads = path.reads;
    resumptions = path.resumptions;
    identityLimits = path.identityLimits;
    queue = path.queue;
    fanOut = new FanOut(connections, path.watches, observers, path.contents);
    sliceWork = path.config.watches().sliceWork();
  }

  /** Whether no request may be handled or answered now. */
  boolean clientsWait() {
    return !resumptions.isEmpty() || hidesNewestEntry();
  }

  /**
   * Whether the newest entry is applied in part, or not all of its events are sent. No reply may
   * show the entry before.
   */
  private boolean hidesNewestEntry() {
    return fanOut.isOpen() || applied.isApplying();
  }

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
    unanswered = new Unanswered(zxid, command, result, startNanos);
    answerUnlessWaiting();
  }

  /** Counts growth of the state for the client that caused it, because clients have shares. */
  private void noteGrowth(Command command) {
    long before = stateBytes;
    stateBytes = applied.machine().stateBytes();
    ClientState writer =
        command instanceof Command.Write write ? connections.ofSession(write.sessionId()) : null;
    if (writer != null) {
      writer.stateGrew(stateBytes - before);
    }
  }

  private void answerUnlessWaiting() {
    Unanswered newest = unanswered;
    if (newest != null && !hidesNewestEntry()) {
      unanswered = null;
      answer(newest.zxid, newest.command, newest.result, newest.startNanos);
    }
  }

  private void answer(long zxid, Command command, ApplyResult result, long startNanos) {
    ClientState answered = null;
    switch (command.kind()) {
      case OPEN_SESSION -> gate.applied(zxid, (Command.OpenSession) command, result);
      case ATTACH_SESSION -> answered = gate.applied(zxid, (Command.AttachSession) command, result);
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
    if (!resumeSome() && fanOut.isOpen()) {
      fanOut.step(sliceWork);
      answerUnlessWaiting();
    }
    return fanOut.isOpen() || !resumptions.isEmpty();
  }

  /** Continues with a client that resumes its watches; returns false if no client does. */
  public boolean resumeSome() {
    if (resumptions.isEmpty()) {
      return false;
    }
    ClientState resumed = resumptions.step(sliceWork);
    if (resumed != null) {
      drain(resumed);
    }
    return true;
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
    stateBytes = applied.machine().stateBytes();
  }

  /** Everything up to {@code zxid} is applied. Settles the requests that have waited for it. */
  public void appliedUpTo(long zxid) {
    if (!clientsWait()) {
      confirmations.applied(zxid);
    }
  }

  /** Sends the answers that are ready, beginning with the oldest request. */
  void drain(ClientState connection) {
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

  void reply(
      ClientState connection,
      ClientMessage request,
      ServerMessage.Response answer,
      long arrivedNanos) {
    connections.send(connection, answer);
    connection.traffic().countReply(arrivedNanos, clock.monotonicNanos(), answer.zxid());
    identityLimits.chargeReply(connection.client(), answer.result());
    Requester caller = connection.caller();
    observers.forEach(each -> each.answered(caller, request, answer.result(), arrivedNanos));
  }

  void pong(ClientState connection, long pingId) {
    connections.send(
        connection,
        new ServerMessage.Pong(pingId, applied.zxid(), applied.machine().logTimeMillis()));
  }

  /** Sends the queued messages of some connections; returns whether there are more. */
  public boolean flush() {
    queue.endTurn();
    reads.endTurn();
    return connections.flush();
  }
}
