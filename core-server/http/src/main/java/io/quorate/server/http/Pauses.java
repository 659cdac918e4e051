package io.quorate.server.http;

import io.quorate.server.base.NodeClock;
import io.quorate.server.threads.Worker;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Notices that this process has stood still, for example because it was frozen. Thread-safe.
 *
 * <p>Requests wait in the sockets meanwhile. Their clients repeat them at another server and go on,
 * so such a request could undo a later one. A closed connection does not reveal them all, because a
 * proxy can keep it open.
 */
final class Pauses implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(250);

  /** Few clients give a request up sooner. */
  private static final Duration PAUSE_MIN = Duration.ofSeconds(2);

  /** The time in which the server reads what has piled up. */
  private static final Duration BACKLOG = Duration.ofSeconds(1);

  private final NodeClock clock;

  /** Not the event loop, or a flood of requests would look like a pause. */
  private final Worker ticker;

  private long awakeNanos;
  private long pauses;

  /** The end of the last pause. */
  private long resumedNanos;

  Pauses(String threadName, NodeClock clock) {
    this.clock = clock;
    awakeNanos = clock.monotonicNanos();
    resumedNanos = awakeNanos - BACKLOG.toNanos();
    ticker = new Worker(threadName);
    ticker.every(TICK, this::readClock);
  }

  /** Returns the number of pauses so far. */
  private synchronized long readClock() {
    long now = clock.monotonicNanos();
    if (now - awakeNanos >= PAUSE_MIN.toNanos()) {
      pauses++;
      resumedNanos = now;
    }
    awakeNanos = now;
    return pauses;
  }

  /**
   * Returns a test whether a request that arrives now has been delayed by a pause, then or later.
   */
  synchronized BooleanSupplier sinceNow() {
    readClock();
    long before = awakeNanos - resumedNanos < BACKLOG.toNanos() ? pauses - 1 : pauses;
    return () -> readClock() != before;
  }

  @Override
  public void close() {
    ticker.close();
  }
}
