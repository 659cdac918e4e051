package io.quorate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.status.NodeObserver;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures what a node writes to its disk and reads from it. */
public final class StorageMeters implements NodeObserver {
  private final Timer sync;
  private final Counter repaired;
  private final Timer snapshotWritten;
  private final Timer snapshotRead;
  private final Counter snapshotInstalled;

  public StorageMeters(MeterRegistry registry, int serverId) {
    ServerMeters meters = new ServerMeters(registry, serverId);
    sync =
        meters.histogram(
            "quorate.server.log.sync", "Time to sync entries to disk. Writes wait for this.");
    repaired =
        meters.counter("quorate.server.log.mended", "Damaged entries repaired from other servers.");
    snapshotWritten =
        meters.timer("quorate.server.snapshot.write", "Time to write, verify and sync a snapshot.");
    snapshotRead =
        meters.timer("quorate.server.snapshot.load", "Time to load the state from a snapshot.");
    snapshotInstalled =
        meters.counter("quorate.server.snapshot.installed", "Snapshots received from the leader.");
  }

  Load.Timing syncs() {
    return Load.Timing.of(sync);
  }

  @Override
  public void stored(Effect.Storage effect, @Nullable Input completion) {
    if (effect instanceof Effect.Repair repair) {
      repaired.increment(repair.entries().size());
    } else if (effect instanceof Effect.StageSwitch) {
      snapshotInstalled.increment();
    }
  }

  @Override
  public void logSynced(int count, long size, long nanos) {
    sync.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void snapshotWritten(long zxid, long size, long nanos) {
    snapshotWritten.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void snapshotLoaded(long nanos) {
    snapshotRead.record(nanos, TimeUnit.NANOSECONDS);
  }
}
