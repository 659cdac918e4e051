package io.quorate.server.blackbox;

import io.quorate.client.session.SessionRequest;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client.
 *
 * @param number the client's sequence number
 * @param knownZxid the highest zxid that any client had seen when this call was made
 * @param watch the watch that the call sets if it is answered, or null
 */
record Call(long number, SessionRequest request, long knownZxid, @Nullable Watch watch) {

  /** Whether the answer must reflect everything up to {@code knownZxid}. */
  boolean isLinearizable() {
    return request instanceof SessionRequest.Sync
        || (request instanceof SessionRequest.Read read && read.linearizable());
  }

  @Override
  public String toString() {
    return "call " + number + " " + request;
  }
}
