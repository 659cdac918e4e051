package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport.Consequence;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Replaces a segment file atomically by a new one with its first entries. This truncates a log and
 * repairs damaged entries. Recovery uses it to make the last segment durable.
 */
final class SegmentRewrite {
  private static final int CHUNK_BYTES = 256 << 10;

  private SegmentRewrite() {}

  /**
   * Writes the new file and verifies it before it replaces the old one.
   *
   * @param predecessor the position before the segment
   * @param kept number of entries to keep
   * @param repaired intact copies of damaged entries; other damaged entries stay as they are
   */
  static LogSegment run(
      Disk disk, String directory, long predecessor, int kept, List<LogEntry> repaired)
      throws IOException {
    String name = Layout.path(directory, Layout.segment(predecessor));
    String temporary = name + Layout.TEMPORARY;
    SegmentScan written;
    try (Disk.File old = disk.open(name);
        Disk.File fresh = disk.create(temporary)) {
      SegmentScan scan = SegmentScan.of(name, old, predecessor, null);
      Expect.that(scan.count() >= kept, "%d entries expected, found %d", kept, scan.count());
      int[] offsets = scan.offsets();
      scan.header().writeTo(fresh);
      copy(old, fresh, offsets[0], offsets[kept]);
      for (LogEntry entry : repaired) {
        repair(fresh, scan, entry);
      }
      Identifier.write(fresh, scan.header(), scan.entries(), offsets, 0, kept);
      EndMark.write(fresh, SegmentHeader.MARK_OFFSET, kept);
      fresh.sync();
      written = SegmentScan.of(temporary, fresh, predecessor, null);
      verify(scan.entries(), written, kept, repaired);
    } catch (IllegalArgumentException e) {
      throw new StorageException(name + " can't be written anew: " + e.getMessage(), e);
    }
    disk.rename(temporary, name);
    disk.syncDirectory(directory);
    return LogSegment.open(disk, name, written);
  }

  private static void copy(Disk.File old, Disk.File fresh, int start, int end) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocateDirect(Math.min(CHUNK_BYTES, Math.max(1, end - start)));
    int size = chunk.capacity();
    // An empty segment has the length of its header and slots.
    fresh.write(start - 1L, ByteBuffer.allocate(1));
    for (long at = start; at < end; at += size) {
      chunk.clear().limit((int) Math.min(size, end - at));
      Layout.readFully(old, at, chunk);
      if (chunk.hasRemaining()) {
        fresh.write(at, chunk);
      }
    }
  }

  private static void repair(Disk.File fresh, SegmentScan scan, LogEntry entry) throws IOException {
    int[] offsets = scan.offsets();
    int slot = scan.entries().indexOf(entry.zxid());
    int length = EntryRecord.recordLength(entry.bodyLength());
    Expect.that(
        slot >= 0 && offsets[slot + 1] - offsets[slot] == length,
        "entry %s of %d bytes does not fit where it was",
        Zxid.format(entry.zxid()),
        length);
    ByteBuffer record = ByteBuffer.allocate(length);
    EntryRecord.write(record, entry);
    fresh.write(offsets[slot], record.flip());
  }

  private static void verify(
      LogIdentifiers expected, SegmentScan written, int kept, List<LogEntry> repaired) {
    LogIdentifiers found = written.entries();
    // The last hash covers all entries before it.
    Expect.that(
        found.size() == kept && (kept == 0 || found.lastHash() == expected.hashAt(kept - 1)),
        "%d entries expected after writing them, found %d up to %s",
        kept,
        found.size(),
        Zxid.format(found.lastZxid()));
    for (CheckReport.Finding finding : written.findings()) {
      Expect.that(
          finding.consequence() != Consequence.HOLE
              || repaired.stream().noneMatch(entry -> entry.zxid() == finding.zxid()),
          "damaged again after it was written: %s",
          finding);
    }
  }
}
