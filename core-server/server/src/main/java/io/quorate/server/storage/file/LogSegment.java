package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An open segment file. Only the process that created a segment appends to it.
 *
 * <p>The identifier of an entry is written after the sync of the entry. {@link DamageVerdict}
 * relies on this.
 */
final class LogSegment {
  private static final int ALLOCATED_BYTES = 512 << 10;

  private final String name;
  private final Disk.File file;
  private final SegmentHeader header;
  private final boolean writable;

  /** Number of entries, including unsynced ones. */
  private int count;

  /** Number of entries that are durable and have an identifier. */
  private int identified;

  /** Whether some identifiers are not synced yet. */
  private boolean unsettled;

  /** The offset of each record, and of the next one. */
  private int[] offsets;

  /** The file has blocks up to here. */
  private long allocatedTo;

  private LogSegment(
      String name,
      Disk.File file,
      SegmentHeader header,
      boolean writable,
      int count,
      int[] offsets) {
    this.name = name;
    this.file = file;
    this.header = header;
    this.writable = writable;
    this.count = count;
    this.identified = count;
    this.offsets = offsets;
  }

  /**
   * Creates an empty segment, durably. The file has its full length from the start (sparse), so
   * that a later sync does not have to write a new length.
   */
  static LogSegment create(Disk disk, String directory, SegmentHeader header, int segmentBytes)
      throws IOException {
    String segment = Layout.segment(header.predecessorZxid());
    Layout.write(
        disk,
        directory,
        segment,
        file -> {
          header.writeTo(file);
          file.write(header.entriesOffset() + segmentBytes - 1, ByteBuffer.allocate(1));
        });
    String name = Layout.path(directory, segment);
    int[] offsets = new int[64];
    offsets[0] = (int) header.entriesOffset();
    return new LogSegment(name, disk.open(name), header, true, 0, offsets);
  }

  /** Opens a scanned segment for reading. */
  static LogSegment open(Disk disk, String name, SegmentScan scan) throws IOException {
    return new LogSegment(
        name, disk.open(name), scan.header(), false, scan.count(), scan.offsets());
  }

  String name() {
    return name;
  }

  SegmentHeader header() {
    return header;
  }

  int count() {
    return count;
  }

  /** Total size of the records. */
  int entryBytes() {
    return offsets[count] - offsets[0];
  }

  /** Whether the next entry needs another segment. */
  boolean isFull() {
    return !writable || count == header.slotCapacity();
  }

  /** Reserves the space at {@link #end()} for a record, which {@link #write} writes later. */
  void add(int recordLength) {
    if (count + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, offsets.length * 2);
    }
    offsets[count + 1] = offsets[count] + recordLength;
    count++;
  }

  int end() {
    return offsets[count];
  }

  /**
   * Writes records, and now and then zeros behind them. The file system then has blocks for the
   * next records, and their sync need not write the metadata of the file.
   */
  void write(long offset, ByteBuffer records) throws IOException {
    long writtenTo = offset + records.remaining();
    file.write(offset, records);
    if (writtenTo > allocatedTo) {
      allocatedTo = Math.max(writtenTo, Math.min(writtenTo + ALLOCATED_BYTES, file.length()));
      file.write(writtenTo, ByteBuffer.allocate((int) (allocatedTo - writtenTo)));
    }
  }

  /** Makes all entries durable and writes their identifiers, which the next sync makes durable. */
  void sync(LogIdentifiers entries) throws IOException {
    if (identified == count) {
      return;
    }
    file.sync();
    Identifier.write(file, header, entries, offsets, identified, count);
    if (identified == 0) { // a busy log may not settle before the segment is full
      EndMark.write(file, SegmentHeader.MARK_OFFSET, count);
    }
    identified = count;
    unsettled = true;
  }

  /** Makes all entries and their identifiers durable. */
  void settle(LogIdentifiers entries) throws IOException {
    sync(entries);
    if (unsettled) {
      EndMark.write(file, SegmentHeader.MARK_OFFSET, count);
      file.sync();
      unsettled = false;
    }
  }

  /**
   * Reads entries from {@code slot} on: at least one, and no more than {@code maxBytes} otherwise.
   * Stops before a damaged entry, and fails if this is the first one.
   */
  List<LogEntry> read(int slot, long previousZxid, long previousHash, int maxBytes)
      throws IOException {
    int start = offsets[slot];
    int end = slot + 1;
    while (end < count && offsets[end + 1] - start <= maxBytes) {
      end++;
    }
    byte[] records = new byte[offsets[end] - start];
    ByteBuffer in = ByteBuffer.wrap(records);
    Layout.readFully(file, start, in);
    List<LogEntry> out = new ArrayList<>();
    long zxid = previousZxid;
    long hash = previousHash;
    for (int i = slot; i < end; i++) {
      int at = offsets[i] - start;
      int bodyLength = offsets[i + 1] - offsets[i] - EntryRecord.HEADER_BYTES;
      String problem =
          in.limit() < offsets[i + 1] - start
              ? "file ends at " + (start + in.limit())
              : EntryRecord.problem(records, at, bodyLength, zxid, hash);
      if (problem.isEmpty()) {
        LogEntry entry = EntryRecord.entry(records, at, bodyLength);
        out.add(entry);
        zxid = entry.zxid();
        hash = entry.chainHash();
      } else if (out.isEmpty()) {
        throw new StorageException(
            "%s at offset %d: the entry after %s is damaged: %s"
                .formatted(name, offsets[i], Zxid.format(zxid), problem));
      } else {
        break;
      }
    }
    return out;
  }

  void close() throws IOException {
    file.close();
  }
}
