package io.quorate.protocol.message;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.WatchEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message from a server.
 *
 * <p>Responses and events form one ordered stream. An event always comes before a response that
 * shows the same change.
 */
public sealed interface ServerMessage {

  /**
   * The session is open on this connection.
   *
   * @param secret the 16 bytes with which the client can move the session. Never logged
   * @param timeoutMillis the granted session timeout
   * @param zxid the zxid at which the session was opened
   * @param maxInFlight how many unconfirmed writes the session may have
   * @param clusterId identifies the ensemble; 0 if the server does not name it
   */
  record SessionOpened(
      long sessionId,
      byte[] secret,
      long timeoutMillis,
      long zxid,
      int maxInFlight,
      int serverId,
      long clusterId)
      implements ServerMessage {}

  /**
   * The session continues on this connection. The client now sends all unanswered requests again,
   * in order and with the same numbers.
   *
   * @param zxid the zxid at which the session was attached
   * @param lastWrite the number of the last write with a result. A client that has lost its numbers
   *     continues after it
   */
  record SessionAttached(
      long sessionId, long timeoutMillis, long zxid, int maxInFlight, int serverId, long lastWrite)
      implements ServerMessage {}

  /**
   * The server refuses the session or the last request, and closes the connection. Another server
   * may still accept it, depending on the code.
   *
   * @param retryMillis how long a client without a session should leave this server alone; 0 if the
   *     server does not say
   */
  record Refused(ErrorCode code, String reason, int retryMillis) implements ServerMessage {
    /** Clients that ignore their time must not keep the others away for long. */
    public static final int RETRY_MILLIS_MAX = 10_000;

    public Refused(ErrorCode code, String reason) {
      this(code, reason, 0);
    }
  }

  /**
   * The answer to a ping. For a {@link ClientMessage.Ping#PROBE}, only the id is meaningful.
   *
   * @param zxid the last entry that this server has applied. All events up to it were sent before
   * @param logTimeMillis the time of that entry on the clock of the leader
   */
  record Pong(long pingId, long zxid, long logTimeMillis) implements ServerMessage {
    /** The answer to each probe. */
    public static final Pong OF_PROBE = new Pong(ClientMessage.Ping.PROBE, 0, 0);
  }

  /**
   * The answer to a request.
   *
   * @param zxid for a write, its entry in the log; for a read, the last entry that the server had
   *     applied
   */
  record Response(long xid, long zxid, OpResult result) implements ServerMessage {}

  /** The events of one entry for all watches of this connection. */
  record Events(long zxid, List<Fired> fired) implements ServerMessage {
    public Events {
      fired = List.copyOf(fired);
    }
  }

  /** The event of one watch. {@link WatchEvent} explains its contents. */
  record Fired(
      long watchId,
      WatchEvent.Type type,
      String path,
      OpResult.@Nullable Data znode,
      @Nullable List<String> names) {
    /** Creates an event without contents. */
    public Fired(long watchId, WatchEvent.Type type, String path) {
      this(watchId, type, path, null, null);
    }

    /** Returns the event for the listener of the watch. */
    public WatchEvent at(long zxid) {
      return new WatchEvent(type, path, zxid, znode, names);
    }
  }

  /** The answer to a {@link ClientMessage.StatusQuery}. */
  record Status(long xid, ServerStatus status) implements ServerMessage {}
}
