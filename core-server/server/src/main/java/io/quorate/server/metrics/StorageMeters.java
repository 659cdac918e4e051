package io.quorate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.status.NodeObserver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Measures what a node writes to its disk and reads from it. */
public final class StorageMeters implements NodeObserver {
  private final Counter entries;
  private final Counter bytes;
  private final Timer sync;
  private final DistributionSummary batch;
  private final Timer hardState;
  private final Counter truncations;
  private final Counter repaired;
  private final Timer read;
  private final Timer snapshotWritten;
  private final Timer snapshotRead;
  private final Counter snapshotInstalled;
  private final AtomicLong snapshotBytes = new AtomicLong();

  public StorageMeters(MeterRegistry registry, int serverId) {
    ServerMeters meters = new ServerMeters(registry, serverId);
    entries = meters.counter("quorate.server.log.entries", "Entries written to the log.");
    bytes = meters.bytes("quorate.server.log.bytes", "Size of the entries written to the log.");
    sync =
        meters.histogram(
            "quorate.server.log.sync", "Time to sync entries to disk. Writes wait for this.");
    batch = meters.summary("quorate.server.log.batch", "Entries per sync.");
    hardState =
        meters.timer(
            "quorate.server.promise.save", "Time to save the promised epoch and the vote.");
    repaired =
        meters.counter("quorate.server.log.mended", "Damaged entries repaired from other servers.");
    truncations =
        meters.counter(
            "quorate.server.log.truncations", "Removals of entries that the leader does not have.");
    read =
        meters.timer(
            "quorate.server.log.read", "Time to read entries or snapshot parts for other servers.");
    snapshotWritten =
        meters.timer("quorate.server.snapshot.write", "Time to write, verify and sync a snapshot.");
    snapshotRead =
        meters.timer("quorate.server.snapshot.load", "Time to load the state from a snapshot.");
    snapshotInstalled =
        meters.counter("quorate.server.snapshot.installed", "Snapshots received from the leader.");
    meters.size(
        "quorate.server.snapshot.bytes",
        "Size of the newest snapshot; 0 before the first one.",
        snapshotBytes::get);
  }

  Load.Timing syncs() {
    return Load.Timing.of(sync);
  }

  @Override
  public void stored(Effect.Storage effect, @Nullable Input completion, long nanos) {
    if (effect instanceof Effect.SaveHardState) {
      hardState.record(nanos, TimeUnit.NANOSECONDS);
    } else if (effect instanceof Effect.ReadLog || effect instanceof Effect.ReadSnapshotChunk) {
      read.record(nanos, TimeUnit.NANOSECONDS);
    } else if (effect instanceof Effect.Truncate) {
      truncations.increment();
    } else if (effect instanceof Effect.Repair repair) {
      repaired.increment(repair.entries().size());
    } else if (effect instanceof Effect.StageSwitch) {
      snapshotInstalled.increment();
    }
  }

  @Override
  public void logSynced(int count, long size, long nanos) {
    sync.record(nanos, TimeUnit.NANOSECONDS);
    batch.record(count);
    entries.increment(count);
    bytes.increment(size);
  }

  @Override
  public void snapshotWritten(long zxid, long size, long nanos) {
    snapshotWritten.record(nanos, TimeUnit.NANOSECONDS);
    snapshotBytes.set(size);
  }

  @Override
  public void snapshotLoaded(long nanos) {
    snapshotRead.record(nanos, TimeUnit.NANOSECONDS);
  }
}
