package io.quorate.client;

/** The state of the session of a client. */
public enum ConnectionState {
  /** A server serves the session. */
  CONNECTED,
  /**
   * No server serves the session at the moment, but the session may still exist. A new client is in
   * this state until its first session is open.
   */
  SUSPENDED,
  /**
   * The session has ended, or is no longer safe. The client no longer holds its locks and ephemeral
   * znodes. This state lasts until the next session is open.
   */
  LOST
}
