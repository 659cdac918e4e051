package io.quorate.server.admin;

import io.quorate.server.status.NodeStatus;
import java.util.concurrent.TimeUnit;

/**
 * Decides what the probes are told, from the status of the node.
 *
 * <p>Liveness has long limits, because a failed probe kills the process, and that does not help
 * against a long pause of the JVM or a slow disk. Readiness only keeps new clients away.
 */
final class Health {
  /** The node thread takes a turn every 10 ms. After this time without one, it hangs. */
  private static final long NODE_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** Longest time of one operation of the disk. */
  private static final long LOG_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** Longest time for which a ready server is not up to date. */
  private static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private Health() {}

  /** The answer to a probe, with its reason in one line. */
  record Verdict(boolean ok, String reason) {}

  /**
   * Whether the process makes progress.
   *
   * @param logBusyNanos duration of the log thread's present operation so far; 0 if it is idle
   */
  static Verdict live(NodeStatus status, long logBusyNanos, long nowNanos) {
    long age = nowNanos - status.more().atNanos();
    if (age > NODE_STALL_NANOS_MAX) {
      return new Verdict(false, "the node thread has made no progress for " + millis(age) + " ms");
    }
    if (logBusyNanos > LOG_STALL_NANOS_MAX) {
      return new Verdict(
          false, "the log thread has waited for the disk for " + millis(logBusyNanos) + " ms");
    }
    return new Verdict(true, "live");
  }

  /**
   * Whether clients should connect: the server has a quorum and is up to date. A server that is
   * short of disk or memory stays ready, because clients can still read, and delete data.
   */
  static Verdict ready(NodeStatus status, long nowNanos) {
    long age = nowNanos - status.more().atNanos();
    if (age > LAG_NANOS_MAX) {
      return new Verdict(false, "the node thread has made no progress for " + millis(age) + " ms");
    }
    if (!status.serving()) {
      return new Verdict(false, "not serving: " + status.more().reason());
    }
    if (!status.more().alarm().isEmpty()) {
      return new Verdict(false, "alarm: " + status.more().alarm());
    }
    long lag = status.lagNanos(nowNanos);
    if (lag > LAG_NANOS_MAX) {
      return new Verdict(
          false,
          "lags "
              + status.lagCommands()
              + " commands behind leader "
              + status.replica().leaderId()
              + ", not up to date for "
              + millis(lag)
              + " ms");
    }
    String shortage = status.more().shortage();
    return new Verdict(true, shortage.isEmpty() ? "ready" : "ready, but " + shortage);
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
