package io.quorate.client.session;

import io.quorate.protocol.message.ClientMessage;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Ends the sessions that the client has lost. The ensemble may still keep them, and a new leader
 * even gives each a whole timeout. Their locks would stay taken meanwhile.
 *
 * <p>If the message is lost with its server, the session expires as usual.
 */
final class LostSessions {
  private static final int KEPT_MAX = 8;
  private static final long UNSENT = Long.MAX_VALUE;

  private static final class Lost {
    final ClientMessage.EndLostSession end;
    boolean isUnused;

    /** When the end was sent on the present connection. */
    long sentNanos = UNSENT;

    Lost(ClientMessage.EndLostSession end) {
      this.end = end;
    }
  }

  private final ArrayDeque<Lost> sessions = new ArrayDeque<>();

  void add(long sessionId, byte[] secret) {
    if (sessions.size() == KEPT_MAX) {
      sessions.remove();
    }
    sessions.add(new Lost(new ClientMessage.EndLostSession(sessionId, secret)));
  }

  /** See {@link SessionInput.Unused}. */
  void unused(long sessionId) {
    sessions.forEach(lost -> lost.isUnused |= lost.end.sessionId() == sessionId);
  }

  void sendDue(long now, Consumer<ClientMessage> connection) {
    for (Lost lost : sessions) {
      if (lost.isUnused && lost.sentNanos == UNSENT) {
        lost.sentNanos = now;
        connection.accept(lost.end);
      }
    }
  }

  /** The server has answered a ping that was sent at this time, so it has the earlier messages. */
  void ponged(long pingNanos) {
    sessions.removeIf(lost -> lost.sentNanos < pingNanos);
  }

  void connectionLost() {
    sessions.forEach(lost -> lost.sentNanos = UNSENT);
  }
}
