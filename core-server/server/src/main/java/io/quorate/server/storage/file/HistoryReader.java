package io.quorate.server.storage.file;

import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport.Consequence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshots and log segments of a stopped server. It changes nothing and keeps no file
 * open. Not thread-safe.
 */
public final class HistoryReader {
  private static final int BATCH_BYTES = 1 << 20;

  private final Path directory;
  private final Disk disk;

  /** The segment that was read last. */
  private @Nullable SegmentScan scanned;

  /** The last entry that was returned from this segment, and the offset after it. */
  private @Nullable EpochBoundary position;

  private long offset;

  private HistoryReader(Path directory) {
    this.directory = directory;
    disk = RealDisk.openReadOnly(directory);
  }

  /**
   * Opens the history with this id in a data directory.
   *
   * @throws StorageException if the history does not exist
   */
  public static HistoryReader of(Path dataDirectory, long historyId) {
    return new HistoryReader(dataDirectory.resolve(Layout.history(historyId)));
  }

  /** Returns the file of a snapshot. */
  public Path snapshot(long zxid) {
    return directory.resolve(Layout.snapshot(zxid));
  }

  /**
   * Returns about 1 MiB of the entries that follow an entry, in order. The list is empty if the log
   * does not have that entry, or if the next one is missing or damaged.
   */
  public List<LogEntry> after(EpochBoundary previous) throws IOException {
    List<LogEntry> entries = new ArrayList<>();
    SegmentScan segment = segmentAt(previous.lastZxid());
    if (segment == null || !seek(segment, previous)) {
      return entries;
    }
    try (Disk.File file = disk.open(segment.name())) {
      EpochBoundary last = previous;
      for (long end = offset + BATCH_BYTES; offset < end; ) {
        LogEntry entry = EntryRecord.read(file, offset, last.lastZxid(), last.chainHash());
        if (entry == null) {
          break;
        }
        entries.add(entry);
        offset += EntryRecord.recordLength(entry.bodyLength());
        last = new EpochBoundary(entry.zxid(), entry.chainHash());
        position = last;
      }
    }
    return entries;
  }

  private boolean seek(SegmentScan segment, EpochBoundary previous) {
    if (previous.equals(position)) {
      return true;
    }
    if (!segment.entries().contains(previous.lastZxid(), previous.chainHash())) {
      return false;
    }
    offset = segment.offsets()[segment.entries().countUpTo(previous.lastZxid())];
    position = previous;
    return true;
  }

  /** Whether the files show that entries after this zxid existed, even if they are damaged. */
  public boolean continuesAfter(long zxid) throws IOException {
    List<Long> segments = Layout.segments(disk, Layout.ROOT);
    if (segments.isEmpty()) {
      return false;
    }
    long newest = segments.get(segments.size() - 1);
    SegmentScan segment = scan(newest);
    if (segment == null) {
      return newest >= zxid;
    }
    long last = segment.entries().lastZxid();
    boolean endIsLost =
        segment.findings().stream().anyMatch(each -> each.consequence() == Consequence.REFUSED);
    return last > zxid || (endIsLost && last == zxid);
  }

  /** Returns the segment that would contain the entry after a zxid. */
  private @Nullable SegmentScan segmentAt(long zxid) throws IOException {
    Long predecessor = new TreeSet<>(Layout.segments(disk, Layout.ROOT)).floor(zxid);
    return predecessor == null ? null : scan(predecessor);
  }

  /** Returns null if the headers of the segment are damaged. */
  private @Nullable SegmentScan scan(long predecessor) throws IOException {
    if (scanned == null || scanned.header().predecessorZxid() != predecessor) {
      String name = Layout.segment(predecessor);
      position = null;
      try (Disk.File file = disk.open(name)) {
        scanned = SegmentScan.of(name, file, predecessor, null);
      } catch (IllegalArgumentException e) {
        scanned = null;
        requireCurrentFormat(name);
      }
    }
    return scanned;
  }

  private void requireCurrentFormat(String segment) throws IOException {
    try {
      FormatVersion.requireOfSegment(disk, segment);
    } catch (OtherFormatException e) {
      throw new StorageException(
          "Another version of Quorate wrote the log in %s: %s. Use that version to read it."
              .formatted(directory, e.getMessage()),
          e);
    }
  }
}
