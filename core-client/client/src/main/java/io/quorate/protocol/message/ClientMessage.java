package io.quorate.protocol.message;

import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import java.util.OptionalInt;

/**
 * A message from a client.
 *
 * <p>The first message of a connection is {@link OpenSession}, {@link AttachSession} or {@link
 * StatusQuery}. Only a login ({@link Auth}) may precede it. The client must wait for the answer
 * before it sends anything else. Later, the server answers requests in order. Pongs can overtake
 * other answers.
 *
 * <p>The client chooses the {@code xid} of a request, and the answer repeats it. Unanswered
 * requests of a connection must have different ones.
 */
public sealed interface ClientMessage {
  /** Returns whether this is a ping with the id {@link Ping#PROBE}. */
  default boolean isProbe() {
    return this instanceof Ping ping && ping.pingId() == Ping.PROBE;
  }

  /**
   * Opens a new session.
   *
   * @param timeoutMillis the requested session timeout. The answer contains the granted one
   * @param clientName the name that others see while this client holds a lock
   */
  record OpenSession(long timeoutMillis, String clientName) implements ClientMessage {}

  /**
   * Moves an existing session to this connection, on the same or another server.
   *
   * @param secret the 16 bytes from {@link ServerMessage.SessionOpened}
   * @param lastZxid the highest zxid that this client has seen. A server that has not applied it
   *     yet refuses the session
   * @param clusterId from {@link ServerMessage.SessionOpened}; 0 if unknown. A server of another
   *     ensemble refuses the session without calling it expired
   */
  record AttachSession(long sessionId, byte[] secret, long lastZxid, long clusterId)
      implements ClientMessage {
    /** For a client that does not know the id of its ensemble. */
    public AttachSession(long sessionId, byte[] secret, long lastZxid) {
      this(sessionId, secret, lastZxid, 0);
    }
  }

  /**
   * Ends the session, which deletes its ephemeral znodes. After the {@link ServerMessage.Response},
   * the server closes the connection.
   */
  record CloseSession(long xid) implements ClientMessage {}

  /**
   * Lets a session that this client has lost expire now, so that its locks become free. The server
   * does not answer, and ignores a session that has ended or has another secret.
   *
   * @param secret the 16 bytes from {@link ServerMessage.SessionOpened}
   */
  record EndLostSession(long sessionId, byte[] secret) implements ClientMessage {}

  /**
   * Keeps the session alive. The server sends the {@link ServerMessage.Pong} only when the leader
   * has recorded the contact and was confirmed by a majority after that. The pong therefore extends
   * the safe deadline of the client.
   *
   * @param pingId the pong repeats it. {@link #PROBE} has a special meaning
   * @param confirmedUpTo see {@link Write}
   */
  record Ping(long pingId, long confirmedUpTo) implements ClientMessage {
    /**
     * The id of a ping that only asks whether this server runs. The server answers at once, without
     * the leader. The pong says nothing about the session, and its other fields may be 0.
     */
    public static final long PROBE = Long.MIN_VALUE;
  }

  /**
   * Changes the tree. If the client repeats a write with the same number, the server returns the
   * first result.
   *
   * @param number the position among the writes of this session, from 1 and without gaps
   * @param confirmedUpTo the client has the results of all writes up to this number, so the servers
   *     no longer need to store them
   */
  record Write(long xid, long number, long confirmedUpTo, WriteOp op) implements ClientMessage {}

  /**
   * Reads from the tree, after the earlier requests of this session.
   *
   * @param watchId the id of a new one-shot watch, or 0 for none. The client chooses an id that
   *     none of its watches has. {@link WatchKind} tells which kind of watch a read sets
   * @param linearizable whether the result must include every write that was acknowledged to any
   *     client before this read was sent
   */
  record Read(long xid, ReadOp op, long watchId, boolean linearizable) implements ClientMessage {}

  /**
   * Asks for the stat of an ephemeral znode of this session. The response overtakes those of
   * earlier requests, so it waits for no write. Any other znode counts as missing.
   */
  record Peek(long xid, String path) implements ClientMessage {}

  /**
   * Waits until this server has applied every write that was acknowledged to any client before this
   * message was sent. The server needs a majority for this.
   */
  record Sync(long xid) implements ClientMessage {}

  /**
   * Sets a watch that fires until it is removed.
   *
   * @param kind {@link WatchKind#PERSISTENT} or {@link WatchKind#PERSISTENT_RECURSIVE}
   */
  record AddWatch(long xid, long watchId, String path, WatchKind kind) implements ClientMessage {}

  /**
   * Adds an identity to this connection, for all later requests. The client sends this message
   * again on each new connection, before other requests.
   *
   * <p>As the very first message, it is a login with the scheme {@code password} or {@code token}.
   * The server answers a login only with {@link ServerMessage.Refused}, so the client does not
   * wait.
   *
   * @param scheme for example {@code digest}
   * @param credential a token, or {@code user:password} in UTF-8. Never logged
   */
  record Auth(long xid, String scheme, byte[] credential) implements ClientMessage {
    /** Does not show the credential. */
    @Override
    public String toString() {
      return "Auth[xid=" + xid + ", scheme=" + scheme + "]";
    }
  }

  /** Removes a watch. This is not an error if the watch no longer exists. */
  record RemoveWatch(long xid, long watchId) implements ClientMessage {}

  /**
   * Moves watches to this connection after an attach.
   *
   * <p>The server first sends the events since {@code sinceZxid} from its history of changes. The
   * answer {@link io.quorate.data.internal.OpResult.WatchesResumed} tells whether the history was
   * long enough. If it was not, persistent watches may have missed events. The server then compares
   * the znodes of one-shot watches with {@code sinceZxid}, which does not find a znode that was
   * created and deleted again.
   *
   * @param sinceZxid the client has received every event up to this zxid
   */
  record ResumeWatches(long xid, long sinceZxid, List<Registration> watches)
      implements ClientMessage {
    public ResumeWatches {
      watches = List.copyOf(watches);
    }
  }

  /** A watch to resume. */
  record Registration(long watchId, String path, WatchKind kind) {}

  /**
   * Asks for the status of a server. This needs no session, and works without a majority.
   *
   * @param serverId the member whose status this server passes on; empty for its own
   */
  record StatusQuery(long xid, OptionalInt serverId) implements ClientMessage {}
}
