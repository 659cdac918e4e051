package io.quorate.server.base;

/**
 * The two clocks of a server. Timeouts use the monotonic clock. The leader writes the time of the
 * wall clock into log entries.
 */
public interface NodeClock {
  /** Nanoseconds since an arbitrary moment; never goes back. */
  long monotonicNanos();

  /** Milliseconds since 1970 UTC; may jump. */
  long wallMillis();
}
