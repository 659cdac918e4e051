package io.quorate.server.base;

/**
 * The two clocks of a server. Timeouts use the monotonic clock. The leader writes the time of the
 * wall clock into log entries.
 */
public interface NodeClock {
  /** Nanoseconds since an arbitrary moment; never goes back. */
  long monotonicNanos();

  /**
   * The monotonic time for the lifetimes of znodes. It differs only in the test kit, which lets
   * hours pass for them without a missed heartbeat.
   */
  default long lifetimeNanos() {
    return monotonicNanos();
  }

  /** Milliseconds since 1970 UTC; may jump. */
  long wallMillis();
}
