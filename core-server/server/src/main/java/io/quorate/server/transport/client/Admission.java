package io.quorate.server.transport.client;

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
  UNENCRYPTED
}
