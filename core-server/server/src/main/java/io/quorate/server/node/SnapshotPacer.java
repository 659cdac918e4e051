package io.quorate.server.node;

import io.quorate.server.base.NodeClock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Limits the rate at which a snapshot is written, so that it does not delay syncs of the log. */
final class SnapshotPacer {
  private static final double NANOS_PER_SECOND = 1e9;

  /** Interval at which a wait checks whether it is still wanted. */
  private static final long PAUSE_NANOS_MAX = 10_000_000;

  private final long bytesPerSecondMax;
  private final NodeClock clock;
  private volatile boolean hurry;

  SnapshotPacer(long bytesPerSecondMax, NodeClock clock) {
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.clock = clock;
  }

  /**
   * Waits until so many bytes may have been written since the start.
   *
   * @param isUrgent whether the snapshot must not wait, because its view retains much memory
   * @return false if the snapshot must be given up, because something urgent waits for this thread
   */
  boolean await(long bytesWritten, long startNanos, BooleanSupplier isUrgent) {
    long dueNanos = (long) (bytesWritten * NANOS_PER_SECOND / bytesPerSecondMax);
    long left = dueNanos - (clock.monotonicNanos() - startNanos);
    while (!hurry && left > 0 && !isUrgent.getAsBoolean()) {
      LockSupport.parkNanos(Math.min(left, PAUSE_NANOS_MAX));
      left = dueNanos - (clock.monotonicNanos() - startNanos);
    }
    return !hurry;
  }

  /** Ends the present wait and all later ones. */
  void hurry() {
    hurry = true;
  }

  /** The urgent work has begun. */
  void calm() {
    hurry = false;
  }
}
