package io.quorate.server.blackbox;

import io.quorate.client.session.SessionRequest;
import org.jspecify.annotations.Nullable;

/**
 * Something a client asks for.
 *
 * @param number counts the calls of a client
 * @param knownZxid the greatest zxid that any client had been answered or told when this was called
 * @param watch what it leaves if it is answered; null for nothing
 */
record Call(long number, SessionRequest request, long knownZxid, @Nullable Watch watch) {

  /** Whether its answer has to show all that was known before. */
  boolean isLinearizable() {
    return request instanceof SessionRequest.Sync
        || (request instanceof SessionRequest.Read read && read.linearizable());
  }

  @Override
  public String toString() {
    return "call " + number + " " + request;
  }
}
