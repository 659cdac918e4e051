package io.quorate.server.replication;

import io.quorate.server.base.Invariant;

/**
 * The clock for timeouts. It does not count pauses of the process.
 *
 * <p>After such a pause all timeouts seem to have passed, although messages of the other servers
 * wait in the sockets. So one step counts for at most {@code leapNanos}, and the others get time to
 * be heard. Only liveness depends on this.
 */
final class RoleClock {
  private final long leapNanos;
  private long lastNanos;
  private long nowNanos;
  private boolean started;

  RoleClock(long leapNanos) {
    this.leapNanos = leapNanos;
  }

  void advanceTo(long monotonicNanos) {
    if (started) {
      long passed = monotonicNanos - lastNanos;
      Invariant.check(passed >= 0, "the monotonic clock went back by %d ns", -passed);
      nowNanos += Math.min(passed, leapNanos);
    }
    started = true;
    lastNanos = monotonicNanos;
  }

  long nowNanos() {
    return nowNanos;
  }
}
