package io.quorate.client.session;

import io.quorate.data.internal.Credential;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.protocol.message.ClientMessage;
import org.jspecify.annotations.Nullable;

/** An action that a session machine asks for. Carry out the actions in order. */
public sealed interface SessionOutput {

  /**
   * Connect to a server, and answer with {@link SessionInput.Connected} or {@link
   * SessionInput.Disconnected}. There is never more than one connection.
   *
   * @param connection the number of the connection, from 1
   */
  record Connect(long connection, String server) implements SessionOutput {}

  /** Send a message on the connection. */
  record Send(ClientMessage message) implements SessionOutput {}

  /** Close the connection, or stop connecting. */
  record Disconnect() implements SessionOutput {}

  /** Give a caller the outcome of its request. */
  record Complete(Object handle, Outcome outcome) implements SessionOutput {}

  /**
   * Notify the listener of a watch. The notice is an event, a refusal or a resync, which means that
   * events may have been missed.
   *
   * @param event the change; null unless this is an event
   * @param refusal why no server accepts the watch; null unless this is a refusal
   */
  record WatchNotice(
      Object listener, @Nullable WatchEvent event, OpResult.@Nullable Failure refusal)
      implements SessionOutput {
    public static WatchNotice changed(Object listener, WatchEvent event) {
      return new WatchNotice(listener, event, null);
    }

    public static WatchNotice resync(Object listener) {
      return new WatchNotice(listener, null, null);
    }

    public static WatchNotice refused(Object listener, OpResult.Failure refusal) {
      return new WatchNotice(listener, null, refusal);
    }
  }

  /** A new session is open. Later outputs are about this session. */
  record SessionBegan(long sessionId, long timeoutMillis, long clusterId)
      implements SessionOutput {}

  /**
   * A server did not accept a credential on a new connection. The client continues without this
   * identity.
   */
  record CredentialRefused(Credential credential, ErrorCode code) implements SessionOutput {}

  /** The session is over for this client. The change to the state LOST follows. */
  record SessionEnded(long sessionId, String reason) implements SessionOutput {}

  /**
   * The state has changed.
   *
   * @param cause a text for the log; for CONNECTED, the address of the server
   */
  record StateChanged(SessionState to, String cause) implements SessionOutput {}

  /**
   * A connection has failed.
   *
   * @param servers a text that lists each server with the result of its last attempt
   * @param all whether every server has failed since one was useful
   * @param foreign whether every server belongs to an ensemble that the client cannot use
   */
  record ConnectionFailed(String servers, boolean all, boolean foreign) implements SessionOutput {}

  /**
   * The client has met another ensemble than that of its last session. This is reported once, until
   * the client meets a further one.
   *
   * @param text for the log
   */
  record OtherEnsemble(String text) implements SessionOutput {}

  /** The machine has ended, and does nothing more. */
  record Closed() implements SessionOutput {}

  /** How a request ended for its caller. */
  sealed interface Outcome {}

  /**
   * The server has responded.
   *
   * @param result can be a failure
   * @param zxid see {@link io.quorate.protocol.message.ServerMessage.Response}
   */
  record Answered(OpResult result, long zxid) implements Outcome {}

  /**
   * There is no response.
   *
   * @param detail a text for the message of the exception
   * @param refusal why the last server refused the session; null if that is not the cause
   */
  record Unanswered(Reason reason, String detail, @Nullable Refusal refusal) implements Outcome {
    public Unanswered(Reason reason, String detail) {
      this(reason, detail, null);
    }
  }

  /**
   * The answer of a server that refused the session.
   *
   * @param reason the explanation of the server
   */
  record Refusal(String server, ErrorCode code, String reason) {}

  /** Why there is no response. Except for OUTCOME_UNKNOWN, the request has changed nothing. */
  enum Reason {
    /** The session ended before the request was sent, or before a read had its response. */
    SESSION_LOST,
    /** The session ended or the deadline passed after a write was sent. */
    OUTCOME_UNKNOWN,
    /** The deadline passed. */
    UNAVAILABLE,
    /** Too many requests were already waiting, so this one was not sent. */
    OVERLOADED,
    /** The client is closed. */
    CLOSED
  }
}
