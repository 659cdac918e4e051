package io.quorate.server.storage.file;

/**
 * The settings of storage.
 *
 * @param segmentBytes size of the entries after which a new log segment begins
 * @param snapshotsKept number of verified snapshots to keep, with the log after the oldest one
 * @param logBytesKept size of the log to keep before the oldest one
 * @param tightBelowBytes free disk space below which only the newest snapshot is kept
 * @param alone whether no other server has the data; then a start without the data fails
 */
public record StorageOptions(
    int segmentBytes, int snapshotsKept, long logBytesKept, long tightBelowBytes, boolean alone) {
  public static final StorageOptions DEFAULT = new StorageOptions(16 << 20, 3);

  /** Keeps only the log that the snapshots need. */
  public StorageOptions(int segmentBytes, int snapshotsKept) {
    this(segmentBytes, snapshotsKept, 0, 0, false);
  }
}
