package io.quorate.server.session;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Remembers when the leader last heard from each session. A new leader starts with full timeouts.
 *
 * <p>Sessions are heard much more often than they expire. So {@link #touch} only changes the
 * deadline of the lease, which keeps its place in the queue. When the lease comes first, it is
 * queued again with its new deadline.
 *
 * <p>Times are nanoseconds of a monotonic clock, which may overflow. Confined to the node thread.
 */
public final class SessionLeases {
  /** About 73 years, so that the differences of deadlines do not overflow. */
  private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 4;

  private static final Comparator<Lease> EARLIEST_FIRST =
      (a, b) -> Long.signum(a.queuedNanos - b.queuedNanos);

  private final Map<Long, Lease> leases = new LinkedHashMap<>();

  /** Also contains leases that were replaced or removed. */
  private final PriorityQueue<Lease> queue = new PriorityQueue<>(EARLIEST_FIRST);

  private static final class Lease {
    private final long sessionId;
    private long deadlineNanos;

    /** A deadline it once had, which determines its place in the queue. */
    private long queuedNanos;

    private Lease(long sessionId, long deadlineNanos) {
      this.sessionId = sessionId;
      this.deadlineNanos = deadlineNanos;
      this.queuedNanos = deadlineNanos;
    }
  }

  /** Sets the deadline of a session to {@code nowNanos + timeoutNanos}. */
  public void touch(long sessionId, long timeoutNanos, long nowNanos) {
    long deadline = nowNanos + Math.max(0, Math.min(timeoutNanos, TIMEOUT_NANOS_MAX));
    Lease lease = leases.get(sessionId);
    if (lease != null && deadline - lease.queuedNanos >= 0) {
      lease.deadlineNanos = deadline;
      return;
    }
    Lease earlier = new Lease(sessionId, deadline);
    leases.put(sessionId, earlier);
    queue.add(earlier);
  }

  /** Removes a session if it exists. */
  public void remove(long sessionId) {
    leases.remove(sessionId);
  }

  public void clear() {
    leases.clear();
    queue.clear();
  }

  public int count() {
    return leases.size();
  }

  /** Removes and returns the sessions whose deadline has come, ordered by deadline and id. */
  public List<Long> expired(long nowNanos) {
    List<Lease> expired = new ArrayList<>();
    for (Lease next = queue.peek();
        next != null && next.queuedNanos - nowNanos <= 0;
        next = queue.peek()) {
      queue.remove();
      if (leases.get(next.sessionId) != next) {
        continue;
      }
      if (next.deadlineNanos - nowNanos <= 0) {
        leases.remove(next.sessionId);
        expired.add(next);
      } else {
        next.queuedNanos = next.deadlineNanos;
        queue.add(next);
      }
    }
    expired.sort(
        Comparator.<Lease>comparingLong(lease -> lease.deadlineNanos - nowNanos)
            .thenComparingLong(lease -> lease.sessionId));
    return expired.stream().map(lease -> lease.sessionId).toList();
  }
}
