package io.quorate.server.transport.client;

import io.quorate.protocol.message.ClientMessage;

/** The decision about a new connection. */
public enum Admission {
  /** The connection is served. */
  ADMITTED,
  /**
   * There are too many connections, but this one is served if its first message attaches a session.
   */
  ONLY_TO_ATTACH,
  /** There are too many connections. The client is told so in its own protocol. */
  SHED,
  /** The port requires TLS, and the client does not use it. A native client is told so. */
  UNENCRYPTED;

  /** Returns whether the server serves a connection that begins with this message. */
  public boolean serves(ClientMessage first) {
    return this == ADMITTED
        || (this == ONLY_TO_ATTACH && first instanceof ClientMessage.AttachSession);
  }
}
