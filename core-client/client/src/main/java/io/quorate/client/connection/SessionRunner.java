package io.quorate.client.connection;

import io.quorate.client.session.SessionInput;

/** Executes the requests of a client in a session, and reports to a {@link SessionDriver.Sink}. */
public interface SessionRunner {
  /** Begins to connect. Called once. */
  void start();

  /** Queues an input on any thread. Returns false if the I/O thread may not handle it any more. */
  boolean submit(SessionInput input);

  /** Reads from the server or stops reading, as the sink wants. Called on the I/O thread. */
  void readIfWanted();
}
