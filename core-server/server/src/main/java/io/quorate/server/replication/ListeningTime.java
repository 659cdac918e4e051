package io.quorate.server.replication;

/**
 * The time for which this server has demonstrably listened for calls of other servers.
 *
 * <p>Elapsed time proves nothing, because a starved process hears no calls. So only the time
 * between two {@link Input.Listened} that follow each other closely counts.
 */
final class ListeningTime {
  /** The most that one interval counts. The node ticks every 10 ms. */
  private static final long STEP_NANOS_MAX = 50_000_000L;

  /** After so long a caller may have given up, so the time begins again. */
  private static final long GAP_NANOS_MAX = 1_000_000_000L;

  private boolean begun;
  private long lastNanos;
  private long nanos;

  /**
   * @param nowNanos of the monotonic clock, which includes the pauses of the process
   */
  void note(long nowNanos) {
    long gapNanos = nowNanos - lastNanos;
    nanos = begun && gapNanos < GAP_NANOS_MAX ? nanos + Math.min(gapNanos, STEP_NANOS_MAX) : 0;
    begun = true;
    lastNanos = nowNanos;
  }

  long nanos() {
    return nanos;
  }
}
