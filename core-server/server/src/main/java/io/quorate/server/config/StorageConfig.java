package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;
import java.time.Duration;

/**
 * Sizes of the log and the snapshots, and how much of them is kept.
 *
 * @param diskMeasureInterval between two measurements of the free disk space
 */
public record StorageConfig(
    @Setting(
            name = "log.segment.bytes",
            form = Form.SIZE,
            value = "32MiB",
            min = "64KiB",
            max = "1GiB",
            doc = "Size of one log file.")
        int segmentBytes,
    @Setting(
            name = "log.kept.bytes",
            form = Form.SIZE,
            value = "64MiB",
            max = "1024GiB",
            doc = "Extra log to keep, so that a returning server can catch up without a snapshot.")
        long logKeptBytes,
    @Setting(
            name = "snapshot.every.commands",
            value = "200_000",
            min = "100",
            max = "1_000_000_000",
            doc =
                "Commands between snapshots. With a state above 32MiB, it grows in proportion"
                    + " while snapshots would take over a tenth of the time.")
        long snapshotEveryCommands,
    @Setting(
            name = "snapshot.every.bytes",
            form = Form.SIZE,
            value = "256MiB",
            min = "64KiB",
            max = "1024GiB",
            doc =
                "Log size between snapshots, if that comes first. With a state above 256MiB, it"
                    + " grows in proportion.")
        long snapshotEveryBytes,
    @Setting(
            name = "snapshot.write.rate",
            form = Form.SIZE,
            value = "64MiB",
            min = "64KiB",
            max = "64GiB",
            doc =
                "Maximum bytes per second for writing snapshots, which could otherwise delay the"
                    + " log.")
        long snapshotWriteRate,
    @Setting(
            name = "snapshots.kept",
            value = "3",
            min = "1",
            max = "100",
            doc = "Number of verified snapshots to keep.")
        int snapshotsKept,
    @Setting(
            name = "storage.disk.reserve",
            form = Form.SIZE,
            value = "512MiB",
            max = "1024GiB",
            doc =
                "Free space below which a server gives up leadership. When a majority is"
                    + " below it, the ensemble refuses writes. At least "
                    + StorageConfig.RESERVE_SEGMENTS_MIN
                    + " times log.segment.bytes; 0B disables it.")
        long diskReserveBytes,
    @Setting(name = "storage.disk.interval", value = "500ms", min = "1ms")
        Duration diskMeasureInterval) {
  /**
   * Segments of the log that the disk reserve must hold. Each new epoch begins a segment, whose
   * whole length is allocated at once.
   */
  public static final int RESERVE_SEGMENTS_MIN = 16;

  // Up to these sizes of the state, the intervals of snapshots are the configured ones.
  private static final long SMALL_STATE_BYTES = 32L << 20;
  private static final long LARGE_STATE_BYTES = 256L << 20;

  /** Snapshots that only shorten a restart leave the disk idle for so many times their duration. */
  private static final int REST_PER_SNAPSHOT = 10;

  /**
   * Returns the number of commands after a snapshot of this size until the next one is due.
   *
   * <p>Under a high load, it grows with the size, so that snapshots cost each write the same in any
   * tree (Ongaro, "Consensus: Bridging Theory and Practice", section 5.1.2). Otherwise the server
   * has time for more snapshots, which spare a restart the replay of a long log.
   *
   * @param sinceNanos the time since that snapshot
   */
  public long commandsBetweenSnapshots(long stateBytes, long sinceNanos) {
    boolean hasRested = sinceNanos / 1e9 * snapshotWriteRate / REST_PER_SNAPSHOT >= stateBytes;
    return hasRested
        ? snapshotEveryCommands
        : inProportion(snapshotEveryCommands, stateBytes, SMALL_STATE_BYTES);
  }

  /**
   * Returns the number of entries of the log until the next snapshot. Each kept entry takes about
   * 40 bytes of heap, so their number must stay small beside the state.
   */
  public long entriesBetweenSnapshots(long stateBytes) {
    return inProportion(snapshotEveryCommands, stateBytes, LARGE_STATE_BYTES);
  }

  /** Returns the size of the log after a snapshot of this size until the next one is due. */
  public long bytesBetweenSnapshots(long stateBytes) {
    return inProportion(snapshotEveryBytes, stateBytes, LARGE_STATE_BYTES);
  }

  private static long inProportion(long interval, long stateBytes, long fromBytes) {
    return Math.max(interval, (long) ((double) interval * stateBytes / fromBytes));
  }

  /** Free disk space below which nothing is logged any more. */
  public long scarceBelowBytes() {
    return diskReserveBytes / 4;
  }
}
