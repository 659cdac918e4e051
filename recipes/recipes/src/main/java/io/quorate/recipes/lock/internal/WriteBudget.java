package io.quorate.recipes.lock.internal;

import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import java.time.Duration;

/**
 * Limits the empty writes that all {@link Tokens} of a client have in flight. Releases and pings
 * wait behind them, so the limit follows the speed of the answers, like a congestion window. That
 * matters most for a client with a rate limit.
 *
 * <p>Guarded by the monitor of the {@link LocalQueues}.
 */
final class WriteBudget {
  private static final int LIMIT_FIRST = 32;
  private static final int LIMIT_MAX = 2 * Tokens.RESERVE_MAX;

  /** The time that the writes in flight may take. */
  private static final long DELAY_NANOS = Duration.ofMillis(250).toNanos();

  private final ClientSpi spi;
  private long limit = LIMIT_FIRST;
  private long inFlight;

  WriteBudget(ClientSpi spi) {
    this.spi = spi;
  }

  long free() {
    return Math.max(0, limit - inFlight);
  }

  /** Counts writes as in flight. Close the result when they are answered. */
  Subscription spend(long writes) {
    inFlight += writes;
    long together = inFlight;
    long sentNanos = spi.nanoTime();
    return () -> {
      inFlight -= writes;
      long tookNanos = spi.nanoTime() - sentNanos;
      limit =
          tookNanos > DELAY_NANOS
              ? Math.min(limit, together * DELAY_NANOS / tookNanos)
              : Math.min(LIMIT_MAX, Math.max(limit, 2 * together));
    };
  }
}
