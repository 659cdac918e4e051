package io.quorate.client.session;

/** The state of the session, as the client knows it. */
public enum SessionState {
  /** A server serves the session. */
  CONNECTED,
  /** No server serves the session at the moment, or there was no session yet. */
  SUSPENDED,
  /** The session is over for this client. Lasts until the next session is open. */
  LOST
}
