package io.quorate.client.session;

import io.quorate.data.internal.Credential;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A request between its submission and its response. */
final class Pending {
  /** What an error in a response is about. */
  enum Scope {
    /** The request has failed. */
    REQUEST,
    /** This connection cannot serve the request. The client sends it again on another one. */
    CONNECTION,
    /** The session is over. */
    SESSION
  }

  /** The caller needs a definite result, or the end of the session. */
  static final long NO_DEADLINE = Long.MAX_VALUE;

  final SessionRequest request;

  /** Identifies the request among all requests of this client. */
  final long xid;

  final long deadlineNanos;
  final long bytes;

  /** The version of the state machine that the request needs. */
  final int stateVersion;

  /** The caller that waits for the outcome. Null if there is none, or if it has its outcome. */
  @Nullable Object handle;

  /** The position of a write among the writes of its session; 0 before it is sent. */
  long number;

  boolean sent;

  /** When the request was sent for the first time; meaningful if {@link #sent}. */
  long firstSentNanos;

  Pending(SessionRequest request, @Nullable Object handle, long deadlineNanos, long xid) {
    this.request = request;
    this.handle = handle;
    this.deadlineNanos = deadlineNanos;
    this.xid = xid;
    this.bytes = request.bytes();
    this.stateVersion =
        request instanceof SessionRequest.Write write ? write.op().stateVersion() : 1;
  }

  boolean isWrite() {
    return request instanceof SessionRequest.Write;
  }

  /** Whether the request may change the tree although its response never arrives. */
  boolean mayTakeEffect() {
    return isWrite() && sent;
  }

  /** Whether the request is pointless on another connection than the one that it was sent on. */
  boolean endsWithConnection(LongPredicate watchExists) {
    return request instanceof SessionRequest.ResumeWatches
        || (handle == null
            && (request instanceof SessionRequest.Read
                || request instanceof SessionRequest.Sync
                || request instanceof SessionRequest.Authenticate
                || (request instanceof SessionRequest.AddWatch add
                    && !watchExists.test(add.watchId()))));
  }

  /** Whether the client sends this request by itself to prepare a connection. */
  boolean isSetup() {
    return restoresWatches() || (handle == null && request instanceof SessionRequest.Authenticate);
  }

  /** Returns what is at fault if a server answers this request with {@code code}. */
  Scope scopeOf(ErrorCode code) {
    return switch (code) {
      case SESSION_EXPIRED, SESSION_SECRET_MISMATCH ->
          request instanceof SessionRequest.CloseSession ? Scope.REQUEST : Scope.SESSION;
      case SESSION_MOVED, NOT_SERVING, SERVER_BEHIND, CLOSING -> Scope.CONNECTION;
      case WRITE_GAP, TOO_MANY_IN_FLIGHT -> isWrite() ? Scope.CONNECTION : Scope.REQUEST;
      // No caller would learn that the watch is not registered, so the client tries another server.
      case OVERLOADED, SHARE_EXCEEDED, INSUFFICIENT_SPACE ->
          restoresWatches() ? Scope.CONNECTION : Scope.REQUEST;
      case OUTCOME_UNKNOWN -> deadlineNanos == NO_DEADLINE ? Scope.SESSION : Scope.REQUEST;
      default -> Scope.REQUEST;
    };
  }

  boolean restoresWatches() {
    return request instanceof SessionRequest.ResumeWatches
        || (handle == null && request instanceof SessionRequest.AddWatch);
  }

  /**
   * Returns the message that carries the request.
   *
   * @param confirmedUpTo see {@link ClientMessage.Write}
   */
  ClientMessage message(long confirmedUpTo) {
    if (request instanceof SessionRequest.Write write) {
      return new ClientMessage.Write(xid, number, confirmedUpTo, write.op());
    }
    if (request instanceof SessionRequest.Read read) {
      return new ClientMessage.Read(xid, read.op(), read.watchId(), read.linearizable());
    }
    if (request instanceof SessionRequest.Sync) {
      return new ClientMessage.Sync(xid);
    }
    if (request instanceof SessionRequest.AddWatch add) {
      return new ClientMessage.AddWatch(xid, add.watchId(), add.path(), add.kind());
    }
    if (request instanceof SessionRequest.RemoveWatch remove) {
      return new ClientMessage.RemoveWatch(xid, remove.watchId());
    }
    if (request instanceof SessionRequest.Authenticate authenticate) {
      Credential credential = authenticate.credential();
      return new ClientMessage.Auth(xid, credential.scheme(), credential.bytes());
    }
    if (request instanceof SessionRequest.ResumeWatches resume) {
      return new ClientMessage.ResumeWatches(xid, resume.sinceZxid(), resume.watches());
    }
    return new ClientMessage.CloseSession(xid);
  }
}
