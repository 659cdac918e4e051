package io.quorate.server.embedded;

import io.quorate.server.base.NodeClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clock of all servers of an ensemble. The wall clock is that of the clients. The monotonic
 * clock moves separately, so that servers do not miss each other's heartbeats when hours pass for
 * the clients. Thread-safe.
 */
final class ServerClock implements NodeClock {
  private final FakeClock clock;
  private final AtomicLong aheadNanos = new AtomicLong();

  ServerClock(FakeClock clock) {
    this.clock = clock;
  }

  /** Moves the monotonic clock forward. */
  void skip(Duration duration) {
    aheadNanos.addAndGet(duration.toNanos());
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime() + aheadNanos.get();
  }

  @Override
  public long lifetimeNanos() {
    return clock.nanoTime();
  }

  @Override
  public long wallMillis() {
    return clock.millis();
  }
}
