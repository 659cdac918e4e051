package io.quorate.server.http;

import io.netty.channel.EventLoop;
import io.quorate.server.base.NodeClock;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Notices that the event loop has stood still, for example in a frozen process.
 *
 * <p>Requests wait in the sockets meanwhile. Their clients repeat them at another server and go on,
 * so such a request could undo a later one. A closed connection does not reveal them all, because a
 * proxy can keep it open.
 */
final class Pauses {
  private static final Duration TICK = Duration.ofMillis(250);

  /** Few clients give a request up sooner. */
  private static final Duration PAUSE_MIN = Duration.ofSeconds(2);

  /** The time in which the server reads what has piled up. */
  private static final Duration BACKLOG = Duration.ofSeconds(1);

  private final NodeClock clock;
  private long awakeNanos;
  private long pauses;

  /** The end of the last pause. */
  private long resumedNanos;

  Pauses(EventLoop loop, NodeClock clock) {
    this.clock = clock;
    awakeNanos = clock.monotonicNanos();
    resumedNanos = awakeNanos - BACKLOG.toNanos();
    var unused = Threads.every(loop, TICK, this::look);
  }

  private void look() {
    long now = clock.monotonicNanos();
    if (now - awakeNanos >= PAUSE_MIN.toNanos()) {
      pauses++;
      resumedNanos = now;
    }
    awakeNanos = now;
  }

  /**
   * Returns a test whether a request that arrives now has been delayed by a pause, then or later.
   */
  BooleanSupplier sinceNow() {
    look();
    long before = awakeNanos - resumedNanos < BACKLOG.toNanos() ? pauses - 1 : pauses;
    return () -> {
      look();
      return pauses != before;
    };
  }
}
