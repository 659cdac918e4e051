package io.quorate.server.peer;

import io.quorate.server.replication.EnsembleMember;
import java.util.List;

/**
 * Links to the other servers, one to each. A link delivers messages in order and loses none while
 * it is up.
 *
 * <p>No method blocks, or throws because a peer is lost. Messages for a link that is down are lost.
 * Both sides hear that a link went down before they hear that it is up again.
 */
public interface PeerTransport {
  /**
   * Keeps links with these servers and closes those with former ones. Other servers that pass the
   * handshake get a link when they call. If a server occurs with several addresses, they are tried
   * in turn. An open connection stays, even if its address is gone.
   */
  void connect(List<EnsembleMember> peers);

  /** Whether the peer port accepts calls, and each caller has been admitted or refused. */
  boolean hasAnsweredAllCalls();

  /** Queues one message body for {@code peer}. The array must not change afterwards. */
  void send(int peer, byte[] body);

  /** Pushes out what was queued since the last flush. Called once per turn of the node. */
  void flush();

  /**
   * Closes the link because the peer has sent something illegal. It comes up again after a pause.
   */
  void reset(int peer, String reason);
}
