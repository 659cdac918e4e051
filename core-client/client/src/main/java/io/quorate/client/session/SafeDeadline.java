package io.quorate.client.session;

import java.util.ArrayDeque;

/**
 * The time until which the ensemble keeps the session, and the pings that extend it.
 *
 * <p>This is the time at which the client first sent the newest confirmed ping, write or attach,
 * plus 9/10 of the session timeout. It never decreases while the session lives.
 *
 * <p>Times are nanoseconds of the client's clock. The id of a ping is the time at which it was
 * sent.
 */
final class SafeDeadline {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  private long timeoutNanos;
  private long contactNanos = LONG_AGO;

  /** When the session ended; {@link #NEVER} while it lives. */
  private long endNanos = NEVER;

  /** The pings on this connection that have no response yet, in order. */
  private final ArrayDeque<Long> pings = new ArrayDeque<>();

  private long lastPingNanos;

  /**
   * @param timeoutNanos the requested session timeout
   */
  SafeDeadline(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  /** Returns the safe deadline; a time in the past if there is no session. */
  long untilNanos() {
    return Math.min(endNanos, contactNanos + span(timeoutNanos));
  }

  /** Returns when the newest confirmed ping, write or attach was sent. */
  long contactNanos() {
    return contactNanos;
  }

  /** Returns the safe part of a session timeout. */
  static long span(long timeoutNanos) {
    return timeoutNanos - timeoutNanos / 10;
  }

  /** Starts a session that was opened by a request sent at {@code sentNanos}. */
  void begin(long grantedTimeoutNanos, long sentNanos) {
    timeoutNanos = grantedTimeoutNanos;
    contactNanos = sentNanos;
    endNanos = NEVER;
  }

  /** Notes that a ping, write or attach sent at {@code sentNanos} is confirmed. */
  void extend(long sentNanos) {
    contactNanos = Math.max(contactNanos, sentNanos);
  }

  /** Ends the safe time now. */
  void end(long now) {
    endNanos = now;
  }

  // ---- pings ------------------------------------------------------------------------------------

  void connectionUp(long now) {
    lastPingNanos = now;
  }

  void connectionLost() {
    pings.clear();
  }

  void pingSent(long now) {
    lastPingNanos = now;
    pings.add(now);
  }

  boolean awaitsPong() {
    return !pings.isEmpty();
  }

  /** Handles a response. Returns false if the id does not belong to a ping without a response. */
  boolean ponged(long pingId) {
    boolean known = pings.contains(pingId);
    pings.removeIf(sentNanos -> sentNanos <= pingId);
    if (known) {
      extend(pingId);
    }
    return known;
  }

  /**
   * Returns when to send a ping: each quarter of the timeout, or earlier if the safe time is short.
   * An early ping would not help while another one is unanswered.
   */
  long nextPingNanos() {
    long usual = lastPingNanos + timeoutNanos / 4;
    long often = Math.max(lastPingNanos + timeoutNanos / 20, untilNanos() - timeoutNanos / 2);
    return awaitsPong() ? usual : Math.min(usual, often);
  }

  /** Returns when the connection counts as dead, because a ping has no response. */
  long silenceNanos() {
    return pings.isEmpty() ? NEVER : pings.getFirst() + timeoutNanos / 3;
  }
}
