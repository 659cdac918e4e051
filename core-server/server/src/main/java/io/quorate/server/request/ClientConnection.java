package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.protocol.message.ServerMessage;
import java.util.List;

/**
 * A connected client, as the node sees it. The transports and the simulated network implement it.
 * Never blocks.
 */
public interface ClientConnection {
  /** The identity that gives all permissions to a client that {@link #skipsAcl}. */
  Identity SKIP_ACL = new Identity(Identity.SUPER, "skipACL");

  /** Whether no access control list applies to this client. */
  default boolean skipsAcl() {
    return false;
  }

  /** Unique among the connections of this process, never reused. */
  long id();

  /** Address for log lines. */
  String remoteAddress();

  /** Numeric address of the client, without port and zone; empty if it has none. */
  String hostAddress();

  /** The identities that the transport has verified so far, by a certificate or a login. */
  default List<Identity> verifiedIdentities() {
    return List.of();
  }

  /**
   * Whether this client uses ZooKeeper's protocol. If so, all pages of a listing without a limit
   * show the children at the time of the first page. The connection then has to request all pages,
   * of one listing at a time.
   */
  default boolean speaksZooKeeper() {
    return false;
  }

  /**
   * Whether the reads that are answered now belong together. They all show the state at the first
   * one, or fail with OVERLOADED. The node keeps that state until it answers a request, other than
   * a write, while this is false.
   */
  default boolean readsOneState() {
    return false;
  }

  /** Whether this client logs in only after its session has begun, as ZooKeeper's clients do. */
  default boolean logsInLate() {
    return false;
  }

  /**
   * Whether this client accepts a server without a quorum, which only lets it read the state after
   * that zxid.
   */
  default boolean takesReadOnly(long appliedZxid) {
    return false;
  }

  /**
   * The highest zxid that this client saw before it asked for a new session; 0 if it does not say.
   * A server that has applied less refuses the client.
   */
  default long lastZxidBefore() {
    return 0;
  }

  /**
   * Whether more requests of this client may be answered now. If not, the client has too many
   * unread answers, and {@link ClientInbox#resumed} follows when it has read them. Events are sent
   * anyway.
   */
  default boolean takesMore() {
    return true;
  }

  /** Whether answers still reach the client. The node does not execute reads for a lost one. */
  default boolean isListening() {
    return true;
  }

  /** The node has taken a message of so many bytes from its queue. */
  void taken(int bytes);

  /** Queues a message behind the earlier ones. Ignored once the connection is closed. */
  void send(ServerMessage message);

  /**
   * Asks another member for its status, and sends it or a refusal later. A transport that cannot
   * ask closes the connection.
   */
  default void relayStatus(long xid, int serverId) {
    close();
  }

  /** Sends the queued messages. Called once per turn of the node. */
  void flush();

  /** Closes the connection after the queued messages. {@link ClientInbox#closed} follows. */
  void close();
}
