package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.Invariant;
import io.quorate.server.members.MemberChanges;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.Refusal;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.statemachine.WriteCost;
import io.quorate.server.status.Shortage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests that go through the log: writes and the end of a session. They are proposed at
 * once, in their order, and answered when they are applied here. Without a leader they wait, and
 * are proposed again when there is one. A write that goes to the log twice is applied once, because
 * apply accepts each number once.
 */
final class WritePath {
  /** After a larger write that finds no memory, its connection waits for the refusal. */
  private static final int SMALL_BYTES_MAX = 4 << 10;

  private final ServerState server;
  private final AppliedState applied;
  private final StateVersions versions;
  private final Resources resources;
  private final Proposals proposals;
  private final boolean enforcesQuotas;
  private final int writesInFlightMax;
  private final Connections connections;
  private final MemberChanges memberChanges;
  private final AdminWrites adminWrites;
  private final ExpensiveWrites expensive;

  WritePath(RequestPath path) {
    server = path.server;
    applied = server.applied();
    versions = path.versions;
    resources = path.resources;
    proposals = path.proposals;
    connections = path.connections;
    expensive = path.expensive;
    enforcesQuotas = path.config.zooKeeper().enforcesQuotas();
    writesInFlightMax = path.config.client().writesInFlightMax();
    memberChanges = new MemberChanges(path.config, server, path.membersZnode);
    adminWrites = new AdminWrites(path.config.auth());
  }

  void write(ClientState connection, ClientMessage.Write request, long expectedWork) {
    String problem = problemWith(connection, request);
    if (problem != null) {
      connections.refuse(connection, ErrorCode.WRITE_GAP, problem);
      return;
    }
    long unconfirmed = request.number() - request.confirmedUpTo();
    if (unconfirmed > writesInFlightMax) {
      connections.refuse(
          connection,
          ErrorCode.TOO_MANY_IN_FLIGHT,
          unconfirmed + " writes unconfirmed, at most " + writesInFlightMax);
      return;
    }
    connection.confirmed(request.confirmedUpTo());
    Shortage crowded = resources.shortageForWaiting(connection);
    if (crowded != null && resources.isFlooded()) {
      connections.refuse(
          connection,
          ErrorCode.OVERLOADED,
          "too many requests wait for their answers: " + crowded.describe());
      return;
    }
    Shortage shortage = server.serves() ? resources.shortage(connection) : null;
    if (shortage != null && adminWrites.isAdministration(connection.identities(), request.op())) {
      shortage = resources.shortageForAdministration(connection);
    }
    PendingRequest pending =
        connection.isReadOnly()
            ? PendingRequest.local(request, connection.identities())
            : PendingRequest.proposed(request, payloadOf(connection, request, crowded, shortage));
    boolean holdsMuch = crowded != null && connection.arrivedBytes() > SMALL_BYTES_MAX;
    long work = Math.max(WriteCost.workAtWorst(request.op()), expectedWork);
    pending.setWork(holdsMuch ? Resources.WORK_IN_FLIGHT_MAX : work, expectedWork);
    if (connection.isReadOnly() || (shortage != null && shortage.logsNothing())) {
      // The refusal cannot be logged either, and the following reads must not wait for it.
      OpResult.Failure failure =
          shortage == null || isRepeated(connection, request)
              ? OpResult.Failure.of(ErrorCode.OUTCOME_UNKNOWN)
              : shortage.refusal();
      pending.setAnswer(new ServerMessage.Response(request.xid(), Zxid.NONE, failure));
    }
    expensive.add(connection, pending);
    propose(connection, pending, request);
  }

  /** Estimates the work of a write before it is accepted. */
  long expectedWork(ClientState connection, WriteOp op) {
    if (connection.isReadOnly()) {
      return 0;
    }
    return applied.isLoading()
        ? WriteCost.workAtWorst(op)
        : WriteCost.workExpected(applied.machine(), op, connection.identities());
  }

  /** Whether the write was applied before, through another connection. */
  private boolean isRepeated(ClientState connection, ClientMessage.Write request) {
    SessionInfo known = applied.machine().session(connection.sessionId());
    return known != null && request.number() <= known.lastNumber();
  }

  /** Answers a request that has waited too long for the log. */
  void giveUp(PendingRequest pending) {
    long xid =
        pending.message() instanceof ClientMessage.Write write
            ? write.xid()
            : ((ClientMessage.CloseSession) pending.message()).xid();
    pending.setAnswer(
        new ServerMessage.Response(xid, Zxid.NONE, OpResult.Failure.of(ErrorCode.OUTCOME_UNKNOWN)));
  }

  private byte[] payloadOf(
      ClientState connection,
      ClientMessage.Write request,
      @Nullable Shortage crowded,
      @Nullable Shortage shortage) {
    if (crowded != null) {
      return refused(connection, request, crowded.code(), 0, crowded.expected(), crowded.found());
    }
    byte[] early = refusedUntilFinalized(connection, request);
    if (early != null) {
      return early;
    }
    int forbidden = adminWrites.firstForbidden(connection.identities(), request.op());
    if (forbidden >= 0) {
      return refused(connection, request, ErrorCode.NO_AUTH, forbidden, 0, 0);
    }
    int growing = shortage == null ? -1 : resources.firstThatGrows(request.op(), shortage);
    if (shortage != null && (growing >= 0 || shortage.logsNothing())) {
      return refused(
          connection,
          request,
          shortage.code(),
          Math.max(0, growing),
          shortage.expected(),
          shortage.found());
    }
    int change = MemberChanges.indexOfChange(request.op());
    return change < 0
        ? accepted(connection, request, connection.identities(), request.op())
        : changeOfMembers(connection, request, change);
  }

  /**
   * Refuses an operation that the version in force does not have; null if the write has none. Older
   * builds read the refusal in the log, so it has a code that all of them know.
   */
  private byte @Nullable [] refusedUntilFinalized(
      ClientState connection, ClientMessage.Write request) {
    int inForce = applied.isLoading() ? StateMachine.FIRST_VERSION : applied.machine().version();
    if (inForce == versions.newest()) {
      return null;
    }
    List<WriteOp> ops = request.op().ops();
    for (int i = 0; i < ops.size(); i++) {
      int needed = versions.needed().applyAsInt(ops.get(i));
      if (needed > inForce) {
        return refused(connection, request, ErrorCode.UNIMPLEMENTED, i, needed, inForce);
      }
    }
    return null;
  }

  private byte[] changeOfMembers(ClientState connection, ClientMessage.Write request, int opIndex) {
    WriteOp op = request.op();
    List<Identity> identities = new ArrayList<>(connection.identities());
    boolean speaksZooKeeper = connection.client().speaksZooKeeper();
    if (memberChanges.isTrusted(speaksZooKeeper, connection.identities(), op)) {
      identities.add(Authenticator.SUPER);
    }
    try {
      return accepted(
          connection, request, identities, memberChanges.checked(speaksZooKeeper, identities, op));
    } catch (Refusal refusal) {
      OpResult.Failure why = refusal.answer();
      return refused(connection, request, why.code(), opIndex, why.expected(), why.found());
    }
  }

  private byte[] accepted(
      ClientState connection, ClientMessage.Write request, List<Identity> identities, WriteOp op) {
    // ZooKeeper's clients never repeat a write. If this server proposes one twice, it answers the
    // client when it applies the first copy.
    boolean keepsAnswer = !connection.client().speaksZooKeeper();
    long memoryCeiling =
        WriteCost.mayAmplify(op) ? resources.stateBytesCeiling() : Command.Write.NO_CEILING;
    byte[] payload =
        proposals.encode(
            new Command.Write(
                connection.sessionId(),
                connection.attachZxid(),
                request.number(),
                request.confirmedUpTo(),
                identities,
                op,
                keepsAnswer,
                enforcesQuotas,
                memoryCeiling));
    return payload != null
        ? payload
        : refused(connection, request, ErrorCode.REQUEST_TOO_LARGE, 0, 0, 0);
  }

  /** Returns a command for the log that uses the number up, so that the client can continue. */
  private byte[] refused(
      ClientState connection,
      ClientMessage.Write request,
      ErrorCode code,
      int opIndex,
      long expected,
      long found) {
    return Invariant.present(
        proposals.encode(
            new Command.RefusedWrite(
                connection.sessionId(),
                connection.attachZxid(),
                request.number(),
                request.confirmedUpTo(),
                code,
                opIndex,
                expected,
                found)),
        "a refused write does not fit the entry limit");
  }

  private void propose(
      ClientState connection, PendingRequest pending, ClientMessage.@Nullable Write write) {
    connection.add(pending, write == null ? 0 : write.number());
    byte[] payload = pending.payload();
    if (server.serves() && payload != null) {
      proposals.add(payload, connection.sessionId());
    }
  }

  private static @Nullable String problemWith(ClientState connection, ClientMessage.Write request) {
    long number = request.number();
    long last = connection.lastNumber();
    if (number < 1 || request.confirmedUpTo() < 0 || request.confirmedUpTo() >= number) {
      return "write number " + number + " with confirmations up to " + request.confirmedUpTo();
    }
    if (last != 0 && number != last + 1) {
      return "expected write number " + (last + 1) + " on this connection, found " + number;
    }
    return null;
  }

  void close(ClientState connection, ClientMessage.CloseSession request) {
    byte[] payload =
        Invariant.present(
            proposals.encode(
                new Command.CloseSession(connection.sessionId(), connection.attachZxid())),
            "a close does not fit the entry limit");
    connection.setClosing();
    propose(connection, PendingRequest.proposed(request, payload), null);
  }

  /** Proposes all unanswered requests again, in the order of each connection. */
  void proposeAgain() {
    for (ClientState connection : connections.all()) {
      if (!connection.isBound()) {
        continue; // without a session
      }
      for (PendingRequest pending : connection.proposed()) {
        byte[] payload = pending.payload();
        if (payload != null) {
          proposals.add(payload, connection.sessionId());
        }
      }
    }
  }

  /**
   * A write or its refusal was applied. Returns the connection whose request this answers; null if
   * there is none here, as for the second copy of a write.
   */
  @Nullable ClientState applied(
      long sessionId, long attachZxid, long number, ApplyResult result, long startNanos) {
    expensive.applied(sessionId, attachZxid, number, startNanos);
    ClientState connection = connections.ofSession(sessionId);
    if (connection == null || connection.attachZxid() != attachZxid) {
      return null;
    }
    PendingRequest oldest = connection.oldestProposed();
    if (oldest == null
        || !(oldest.message() instanceof ClientMessage.Write write)
        || write.number() != number) {
      return null;
    }
    if (refusesConnection(connection, result)) {
      return null;
    }
    connection.removeOldestProposed();
    oldest.setAnswer(new ServerMessage.Response(write.xid(), result.answerZxid(), result.answer()));
    return connection;
  }

  /** The end of a session was applied. Its connection is closed after the answer. */
  @Nullable ClientState applied(long zxid, Command.CloseSession command, ApplyResult result) {
    ClientState connection = connections.ofSession(command.sessionId());
    if (connection == null || connection.attachZxid() != command.attachZxid()) {
      return null;
    }
    PendingRequest oldest = connection.oldestProposed();
    if (oldest != null && oldest.message() instanceof ClientMessage.CloseSession close) {
      if (refusesConnection(connection, result)) {
        return null;
      }
      connection.removeOldestProposed();
      oldest.setAnswer(new ServerMessage.Response(close.xid(), zxid, result.answer()));
      return connection;
    }
    // The end was not requested on this connection.
    connections.refuse(connection, ErrorCode.SESSION_EXPIRED, "the session was closed");
    return null;
  }

  /** Closes the connection if it cannot continue after this answer. */
  private boolean refusesConnection(ClientState connection, ApplyResult result) {
    if (result.answer() instanceof OpResult.Failure failure
        && ClientState.endsConnection(failure.code())) {
      connections.refuse(
          connection, failure.code(), why(failure) + " at " + Zxid.format(result.answerZxid()));
      return true;
    }
    return false;
  }

  private static String why(OpResult.Failure failure) {
    long expected = failure.expected();
    long found = failure.found();
    return switch (failure.code()) {
      case SESSION_EXPIRED -> "the session had ended";
      case SESSION_MOVED ->
          "the session was attached again at %s, after this connection at %s"
              .formatted(Zxid.format(expected), Zxid.format(found));
      case TOO_MANY_IN_FLIGHT ->
          "answers not confirmed, or their bytes: expected at most %d, found %d"
              .formatted(expected, found);
      default -> "expected write number %d, found %d".formatted(expected, found);
    };
  }
}
