package io.quorate.server.node;

import io.quorate.server.config.StorageConfig;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.replication.DiskSpace.Level;
import io.quorate.server.replication.LogEntry;
import java.util.List;

/**
 * Judges the free space of the disk. A level improves only when a quarter more space is free than
 * its limit requires, so that it does not change to and fro.
 */
final class DiskGauge {
  /** The disk is measured when this part of the reserve was logged, or earlier. */
  private static final int PARTS = 16;

  /** Approximate size of an entry in the log without its payload. */
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final StorageConfig limits;
  private DiskSpace space = DiskSpace.UNKNOWN;
  private long nextNanos;

  /** The last answer of the disk. */
  private long measuredBytes;

  /** Logged since the disk was asked for that answer. */
  private long sinceMeasuredBytes;

  /** Logged since the disk was asked last. */
  private long sinceAskedBytes;

  /** Approximate space that the snapshot under way still needs. The log must not use it. */
  private long snapshotBytes;

  /** Whether the snapshot has ended since the disk was last measured. */
  private boolean snapshotEnded;

  /** Whether the measurement under way began after the end of the snapshot. */
  private boolean answerHoldsSnapshot;

  private boolean asked;
  private boolean known;

  DiskGauge(StorageConfig limits, long nowNanos) {
    this.limits = limits;
    nextNanos = nowNanos;
  }

  /**
   * Counts entries that are given to the log, because a small reserve can be full before the next
   * measurement.
   *
   * @return whether {@link #space} has changed
   */
  boolean logged(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      long bytes = (long) ENTRY_OVERHEAD_BYTES + entry.payload().length;
      sinceMeasuredBytes += bytes;
      sinceAskedBytes += bytes;
    }
    DiskSpace now = known ? judge() : space;
    boolean worse = space.isBetterThan(now);
    if (worse) {
      space = now;
    }
    return worse;
  }

  /**
   * Begins a measurement if one is due; {@link #measured} follows. It is due after an interval, or
   * sooner if much was logged.
   *
   * @return whether the caller has to measure the disk
   */
  boolean beginMeasurement(long nowNanos) {
    boolean much = snapshotEnded || sinceAskedBytes >= limits.diskReserveBytes() / PARTS;
    if (limits.diskReserveBytes() == 0 || asked || (nowNanos - nextNanos < 0 && !much)) {
      return false;
    }
    asked = true;
    answerHoldsSnapshot = snapshotEnded;
    snapshotEnded = false;
    sinceAskedBytes = 0;
    nextNanos = nowNanos + limits.diskMeasureInterval().toNanos();
    return true;
  }

  /** Takes a measurement. It includes everything that was logged before it began. */
  DiskSpace measured(long usableBytes) {
    asked = false;
    if (known) {
      // Space that was used, but not by the log, was used by the snapshot or is gone anyway.
      long loggedBytes = sinceMeasuredBytes - sinceAskedBytes;
      long otherBytes = Math.max(0, measuredBytes - usableBytes - loggedBytes);
      snapshotBytes = Math.max(0, snapshotBytes - otherBytes);
    }
    if (answerHoldsSnapshot) {
      answerHoldsSnapshot = false;
      snapshotBytes = 0;
    }
    known = true;
    measuredBytes = usableBytes;
    sinceMeasuredBytes = sinceAskedBytes;
    space = judge();
    return space;
  }

  private long leftBytes() {
    return measuredBytes - sinceMeasuredBytes - snapshotBytes;
  }

  private DiskSpace judge() {
    long usableBytes = leftBytes();
    long scarce = withHysteresis(limits.scarceBelowBytes(), space.level() == Level.SCARCE);
    long low = withHysteresis(limits.diskReserveBytes(), space.level() != Level.AMPLE);
    Level level = usableBytes < scarce ? Level.SCARCE : usableBytes < low ? Level.LOW : Level.AMPLE;
    return new DiskSpace(level, Math.max(0, usableBytes));
  }

  private static long withHysteresis(long below, boolean inside) {
    return inside ? below + below / 4 : below;
  }

  DiskSpace space() {
    return space;
  }

  /**
   * Whether there is room for a snapshot of about that size. A snapshot may be started below the
   * reserve, because older snapshots and log files can be deleted afterwards.
   *
   * @param othersKeepWriting whether another server leads and still accepts writes
   */
  boolean holdsSnapshot(long bytes, boolean othersKeepWriting) {
    // Then only a snapshot can stop the log from filling a scarce disk.
    boolean fillsAnyway = space.level() == Level.SCARCE && othersKeepWriting;
    return !known || leftBytes() - bytes >= (fillsAnyway ? 0 : limits.scarceBelowBytes());
  }

  /** A snapshot of about that size is written from now on. */
  void snapshotBegun(long bytes) {
    snapshotEnded = false;
    answerHoldsSnapshot = false;
    snapshotBytes = bytes;
  }

  /** The snapshot is written or given up. */
  void snapshotEnded() {
    snapshotEnded = true;
  }
}
