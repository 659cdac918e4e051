package io.quorate.client.session;

import io.quorate.data.internal.Credential;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request of a session. Callers submit it in a {@link SessionInput.Submit}; only the session
 * machine itself creates {@link ResumeWatches} and {@link CloseSession}.
 */
public sealed interface SessionRequest {
  /** The size of a request without its paths and data, in bytes. */
  long FIXED_BYTES = 64;

  /** Returns about how many bytes the request takes in memory and on the wire. */
  default long bytes() {
    return FIXED_BYTES;
  }

  /** Changes the tree. */
  record Write(WriteOp op) implements SessionRequest {
    @Override
    public long bytes() {
      return op.bytes();
    }
  }

  /**
   * Reads from the tree, and can set a one-shot watch.
   *
   * @param watchId an id that was never used before, or 0 for no watch
   * @param listener the listener of that watch; null exactly if {@code watchId} is 0
   */
  record Read(ReadOp op, boolean linearizable, long watchId, @Nullable Object listener)
      implements SessionRequest {
    public Read {
      if ((watchId == 0) != (listener == null)) {
        throw new IllegalArgumentException("a watch needs both an id and a listener");
      }
    }

    /** Creates a read that sets no watch. */
    public static Read plain(ReadOp op, boolean linearizable) {
      return new Read(op, linearizable, 0, null);
    }

    @Override
    public long bytes() {
      return op.bytes();
    }
  }

  /** See {@link ClientMessage.Peek}. It is sent at once or not at all, and never repeated. */
  record Peek(String path) implements SessionRequest {}

  /** Waits until the server has applied every write that was acknowledged before. */
  record Sync() implements SessionRequest {}

  /**
   * Sets a persistent watch. The client sets it again in each later session.
   *
   * @param kind a kind that is not one-shot
   */
  record AddWatch(long watchId, String path, WatchKind kind, Object listener)
      implements SessionRequest {
    public AddWatch {
      if (kind.isOneShot()) {
        throw new IllegalArgumentException("expected a persistent kind of watch, found " + kind);
      }
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + path.length();
    }
  }

  /** Removes a persistent watch. Does nothing if the watch no longer exists. */
  record RemoveWatch(long watchId) implements SessionRequest {}

  /**
   * Authenticates the connection. If the server accepts the credential, the client presents it on
   * all later connections as well.
   */
  record Authenticate(Credential credential) implements SessionRequest {}

  /**
   * Moves watches to a new connection.
   *
   * @param sinceZxid the client has received every event up to this zxid
   */
  record ResumeWatches(long sinceZxid, List<ClientMessage.Registration> watches)
      implements SessionRequest {}

  /** Ends the session. */
  record CloseSession() implements SessionRequest {}
}
