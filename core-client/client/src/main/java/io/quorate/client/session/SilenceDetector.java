package io.quorate.client.session;

import org.jspecify.annotations.Nullable;

/**
 * Tells a frozen or unreachable server from one that only waits, for its disk or for a leader.
 *
 * <p>The limit for silence is a tenth of the session timeout, and at least a second. If the client
 * waits for an answer and hears nothing for a quarter of the limit, it sends a probe. A running
 * server answers that at once. The server counts as silent if nothing at all arrives in the rest of
 * the limit. Only liveness depends on this class.
 *
 * <p>Probes must add little to the load of a slow server. So the client waits for the whole limit
 * before a probe if only a ping is unanswered, or if the server has just answered a probe.
 *
 * <p>Times are nanoseconds of the client's clock.
 */
final class SilenceDetector {
  /** What the client has to do. */
  enum Verdict {
    WAIT,
    PROBE,
    LEAVE
  }

  private static final long NEVER = Long.MAX_VALUE;
  private static final long LIMIT_NANOS_MIN = 1_000_000_000L;

  /** A probe travels behind the requests in flight. This allows for a link of 100 kB/s. */
  private static final long NANOS_PER_BYTE = 10_000;

  /** After so many doublings, the timeout of a ping always comes first. */
  private static final int DOUBLINGS_MAX = 3;

  private long upNanos;
  private long probeAtNanos = NEVER;

  /** The wait for the probe; null if none was sent since the server was last heard. */
  private @Nullable ResponseTimeout probe;

  /** Whether the last sign of life was the answer to a probe. */
  private boolean hasAnsweredProbe;

  /** The shortest time in which this connection has answered. */
  private long roundTripNanos;

  /** Grows with each silent server, because the client's own requests may be the cause. */
  private int doublings;

  /** Starts to watch a new connection, whose round trip takes at most {@code nanos}. */
  void connectionUp(long now, long nanos) {
    upNanos = now;
    roundTripNanos = nanos;
    heard();
  }

  void ponged(long sentNanos, long now) {
    roundTripNanos = Math.min(roundTripNanos, now - sentNanos);
  }

  void answered(long firstSentNanos, long now) {
    ponged(firstSentNanos, now);
    if (firstSentNanos > upNanos) {
      doublings = 0; // the requests that came along from the last server are done
    }
  }

  /**
   * Notes that a server has closed the connection. If it has died, all its clients now keep the
   * other servers busy.
   */
  void expectCrowd() {
    doublings = DOUBLINGS_MAX;
  }

  /** Notes a sign of life. */
  void heard() {
    probeAtNanos = NEVER;
    probe = null;
    hasAnsweredProbe = false;
  }

  void probeAnswered() {
    hasAnsweredProbe = true;
  }

  /** Notes that the server owes the client no answer. */
  void caughtUp() {
    heard();
    doublings = 0;
  }

  /**
   * Judges a server that owes the client an answer.
   *
   * @param isUrgent false if only a ping is unanswered
   */
  Verdict check(long now, long sessionTimeoutNanos, long bytesInFlight, boolean isUrgent) {
    if (probe != null) {
      if (!probe.checkTimeout(now)) {
        return Verdict.WAIT;
      }
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
      return Verdict.LEAVE;
    }
    long limit = Math.max(LIMIT_NANOS_MIN, sessionTimeoutNanos / 10) << doublings;
    probeAtNanos =
        Math.min(probeAtNanos, now + (isUrgent && !hasAnsweredProbe ? limit / 4 : limit));
    if (now < probeAtNanos) {
      return Verdict.WAIT;
    }
    long travelNanos = 2 * roundTripNanos + bytesInFlight * NANOS_PER_BYTE;
    probe = new ResponseTimeout(now, limit - limit / 4 + travelNanos);
    return Verdict.PROBE;
  }

  /** Returns when to call {@link #check}; {@link Long#MAX_VALUE} for never. */
  long nextCheckNanos() {
    return probe == null ? probeAtNanos : probe.deadline();
  }
}
