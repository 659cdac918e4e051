package io.quorate.client.session;

import io.quorate.protocol.message.ServerMessage;

/**
 * An event that a session machine reacts to.
 *
 * <p>Events of a connection contain its number from {@link SessionOutput.Connect}. The machine
 * ignores events of earlier connections.
 */
public sealed interface SessionInput {

  /** The connection is established, and the first bytes of the protocol are sent. */
  record Connected(long connection) implements SessionInput {}

  /** A message has arrived. */
  record Received(long connection, ServerMessage message) implements SessionInput {}

  /**
   * The connection has failed or was closed.
   *
   * @param cause a text for messages and the log
   */
  record Disconnected(long connection, String cause) implements SessionInput {}

  /**
   * Bytes of the server may be on their way: a message is incomplete, or the client does not read.
   * The server therefore does not count as silent. Otherwise, this is like a {@link Tick}.
   */
  record Unread() implements SessionInput {}

  /**
   * A caller submits a request. The machine answers with one {@link SessionOutput.Complete}.
   *
   * @param handle identifies the caller in the answer
   * @param deadlineNanos when the caller stops waiting; {@link Long#MAX_VALUE} for never
   */
  record Submit(Object handle, SessionRequest request, long deadlineNanos)
      implements SessionInput {}

  /**
   * No work runs under a lost session any more, so the machine may end it at the servers.
   *
   * @param sessionId from {@link SessionOutput.SessionEnded}
   */
  record Unused(long sessionId) implements SessionInput {}

  /** Time has passed. Due at {@link SessionMachine#nextTickNanos} at the latest. */
  record Tick() implements SessionInput {}

  /**
   * Closes the client. The machine first completes earlier requests and ends the session, and then
   * answers with {@link SessionOutput.Closed}.
   *
   * @param deadlineNanos when the machine stops waiting for the servers
   */
  record Close(long deadlineNanos) implements SessionInput {}
}
