package io.quorate.recipes.queue.internal;

/**
 * Learns how long a consumer's handler takes. A handler that is quicker than a write would wait for
 * each take, so its consumer takes some items ahead.
 */
final class HandlerPace {
  /** Two writes' worth, so that the handlers have work while the next take is under way. */
  private static final int AHEAD_MAX = 2 * ChangeBatch.OPS_MAX;

  /** The items that are taken ahead last for about this long. */
  private static final long AHEAD_NANOS = 10_000_000;

  private static final int SAMPLES_MIN = 16;

  private final int concurrency;
  private int samples;
  private double meanNanos;

  HandlerPace(int concurrency) {
    this.concurrency = concurrency;
  }

  void onHandled(long nanos) {
    samples = Math.min(samples + 1, SAMPLES_MIN);
    meanNanos += (nanos - meanNanos) / samples;
  }

  /** Forgets the samples, because items have waited for much longer than they promised. */
  void reset() {
    samples = 0;
  }

  boolean isQuickerThan(long nanos) {
    return samples > 0 && meanNanos < nanos;
  }

  int ahead() {
    return samples < SAMPLES_MIN || meanNanos > AHEAD_NANOS
        ? 0
        : (int) Math.min(AHEAD_MAX, concurrency * (AHEAD_NANOS / Math.max(1, meanNanos)));
  }
}
