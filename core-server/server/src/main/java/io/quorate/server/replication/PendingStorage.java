package io.quorate.server.replication;

import io.quorate.server.base.Invariant;

/**
 * The work that storage has not completed.
 *
 * <p>Storage works in order. So when no write of the log is pending, all of the log is durable.
 * Only then does a server tell its position or cut its log, and every completion belongs to the
 * present log.
 */
final class PendingStorage {
  /** Storage that completes nothing for so long counts as hung. */
  private static final long STALL_NANOS = 5_000_000_000L;

  private int count;
  private int logWrites;
  private long progressNanos;

  void begun(Effect.Storage work, long nowNanos) {
    if (work instanceof Effect.StageBegin
        || work instanceof Effect.StageAppend
        || work instanceof Effect.StageDrop) {
      return; // these have no completion
    }
    if (count == 0) {
      progressNanos = nowNanos;
    }
    count++;
    if (work instanceof Effect.Append
        || work instanceof Effect.Truncate
        || work instanceof Effect.StageSwitch) {
      logWrites++;
    }
  }

  void completed(Input completion, long nowNanos) {
    count--;
    progressNanos = nowNanos;
    if (completion instanceof Input.Appended
        || completion instanceof Input.Truncated
        || completion instanceof Input.HistorySwitched) {
      logWrites--;
    }
    Invariant.check(count >= 0 && logWrites >= 0, "%s was not asked for", completion);
  }

  /** Writes that change the log. */
  int logWrites() {
    return logWrites;
  }

  boolean hangs(long nowNanos) {
    return stalledNanos(nowNanos) >= STALL_NANOS;
  }

  /** For how long storage has completed nothing although there was work. */
  long stalledNanos(long nowNanos) {
    return count == 0 ? 0 : nowNanos - progressNanos;
  }
}
