package io.quorate.server;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.status.NodeObserver;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs events of the storage that operators need to know. Called on the threads of the storage. */
final class StorageLogger implements NodeObserver {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateServer.class);

  /** Duration of a sync after which a line is logged. All writes wait for it. */
  static final long SLOW_SYNC_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private static final long REPEAT_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  private final int id;

  /** Log thread only. */
  private long slowTold;

  private long slowSuppressed;
  private long slowNanos;
  private long purgedZxid;

  StorageLogger(int id) {
    this.id = id;
  }

  /** Logs damaged or unused files that the storage has found, and what it did with them. */
  void found(String text) {
    LOG.warn("{}; server={}", text, id);
  }

  @Override
  public void logSynced(int entries, long bytes, long nanos) {
    // The interval is measured in the time that slow syncs took, so no clock is needed.
    if (nanos < SLOW_SYNC_NANOS_MIN) {
      return;
    }
    slowNanos += nanos;
    if (slowTold != 0 && slowNanos - slowTold < REPEAT_NANOS_MIN) {
      slowSuppressed++;
      return;
    }
    slowTold = slowNanos;
    LOG.warn(
        "The disk is slow: a sync took {} ms, and writes wait for it; server={} entries={} bytes={}"
            + " suppressed={}",
        TimeUnit.NANOSECONDS.toMillis(nanos),
        id,
        entries,
        bytes,
        slowSuppressed);
    slowSuppressed = 0;
  }

  @Override
  public void snapshotWritten(long zxid, long bytes, long nanos) {
    LOG.info(
        "Wrote and verified a snapshot; server={} zxid={} bytes={} millis={}",
        id,
        Zxid.format(zxid),
        bytes,
        TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  @Override
  public void stored(Effect.Storage effect, @Nullable Input completion) {
    if (completion instanceof Input.LogPurged purged && purged.baseZxid() != purgedZxid) {
      purgedZxid = purged.baseZxid();
      LOG.info("Deleted old log files; server={} logBeginsAfter={}", id, Zxid.format(purgedZxid));
    }
  }
}
