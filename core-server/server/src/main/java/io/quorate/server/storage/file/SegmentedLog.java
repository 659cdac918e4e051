package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The log of a history, in segments. Each segment continues the previous one.
 *
 * <p>Even an empty log has a segment, so that missing files are noticed. After recovery and after a
 * truncation, the next append begins a new segment. Confined to the log thread.
 */
final class SegmentedLog {
  private static final int BUFFER_BYTES = 256 << 10;

  private final Disk disk;
  private final String directory;
  private final long historyId;
  private final StorageOptions options;

  /** Collects records for one write. */
  private @Nullable ByteBuffer reused;

  /** Never empty; only the last one may be writable. */
  private final List<LogSegment> segments;

  /** All entries, including unsynced ones. */
  private final LogIdentifiers identifiers;

  SegmentedLog(
      Disk disk,
      String directory,
      long historyId,
      StorageOptions options,
      List<LogSegment> segments,
      LogIdentifiers identifiers) {
    this.disk = disk;
    this.directory = directory;
    this.historyId = historyId;
    this.options = options;
    this.segments = new ArrayList<>(segments);
    this.identifiers = identifiers;
  }

  /** Creates a log after a position, with an empty segment. */
  static SegmentedLog create(
      Disk disk,
      String directory,
      long historyId,
      StorageOptions options,
      long baseZxid,
      long baseHash)
      throws IOException {
    SegmentedLog log =
        new SegmentedLog(
            disk, directory, historyId, options, List.of(), new LogIdentifiers(baseZxid, baseHash));
    log.openSegment();
    return log;
  }

  LogIdentifiers identifiers() {
    return identifiers;
  }

  /** Position that the newest segment follows. */
  long newestSegment() {
    return last().header().predecessorZxid();
  }

  /** Position that the segment with an entry follows. */
  long predecessorOfSegmentWith(long zxid) {
    return segments.get(segmentWith(zxid)).header().predecessorZxid();
  }

  /** Index of the segment with an entry; the first one for the base. */
  private int segmentWith(long zxid) {
    int at = segments.size() - 1;
    while (at > 0 && segments.get(at).header().predecessorZxid() >= zxid) {
      at--;
    }
    return at;
  }

  /** Index in the log of a segment's first entry. */
  private int firstIndex(LogSegment segment) {
    return identifiers.countUpTo(segment.header().predecessorZxid());
  }

  /** Writes entries; {@link #sync} makes them durable. */
  void append(List<LogEntry> entries) throws IOException {
    ByteBuffer buffer = buffer(0);
    long offset = last().end();
    for (LogEntry entry : entries) {
      check(entry);
      int recordLength = EntryRecord.recordLength(entry.bodyLength());
      boolean full = last().isFull() || last().entryBytes() >= options.segmentBytes();
      if (full || recordLength > buffer.remaining()) {
        flush(buffer, offset);
        if (full) {
          settle();
          openSegment();
        }
        buffer = buffer(recordLength);
        offset = last().end();
      }
      EntryRecord.write(buffer, entry);
      last().add(recordLength);
      identifiers.append(entry.zxid(), entry.chainHash());
    }
    flush(buffer, offset);
  }

  private ByteBuffer buffer(int bytesMin) {
    if (bytesMin > BUFFER_BYTES) {
      return ByteBuffer.allocate(bytesMin);
    }
    ByteBuffer buffer = reused;
    if (buffer == null) {
      buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
      reused = buffer;
    }
    return buffer.clear();
  }

  private void flush(ByteBuffer buffer, long offset) throws IOException {
    if (buffer.position() > 0) {
      last().write(offset, buffer.flip());
    }
  }

  private void check(LogEntry entry) {
    Invariant.check(
        entry.bodyLength() <= EntryRecord.BODY_BYTES_MAX,
        "entry body of at most %d bytes expected, found %d",
        EntryRecord.BODY_BYTES_MAX,
        entry.bodyLength());
    Invariant.check(
        entry.zxid() > identifiers.lastZxid() && entry.follows(identifiers.lastHash()),
        "an entry following 0x%x expected, found 0x%x",
        identifiers.lastZxid(),
        entry.zxid());
  }

  void sync() throws IOException {
    last().sync(identifiers);
  }

  void settle() throws IOException {
    last().settle(identifiers);
  }

  /** Begins a segment after the last entry. An empty last segment is replaced. */
  private void openSegment() throws IOException {
    if (!segments.isEmpty() && last().count() == 0) {
      last().close();
      segments.remove(segments.size() - 1);
    }
    SegmentHeader header =
        new SegmentHeader(
            SegmentHeader.slotCapacityFor(options.segmentBytes()),
            historyId,
            identifiers.lastZxid(),
            identifiers.lastHash());
    segments.add(LogSegment.create(disk, directory, header, options.segmentBytes()));
  }

  /** Fails unless the log has exactly this entry, or begins after it. */
  void require(long zxid, long hash) {
    if (!identifiers.contains(zxid, hash)) {
      throw new StorageException(
          "truncate after %s#%x: no such entry; the log is [%s, %s]"
              .formatted(
                  Zxid.format(zxid),
                  hash,
                  Zxid.format(identifiers.baseZxid()),
                  Zxid.format(identifiers.lastZxid())));
    }
  }

  /**
   * Removes all entries after a position. It deletes newer segments first, one by one from the end,
   * so that a crash leaves a log without gaps.
   */
  void truncateAfter(long afterZxid) throws IOException {
    if (afterZxid == identifiers.lastZxid()) {
      sync();
      return;
    }
    int cut = segmentWith(afterZxid);
    while (segments.size() > cut + 1) {
      LogSegment gone = segments.remove(segments.size() - 1);
      gone.close();
      disk.delete(gone.name());
      disk.syncDirectory(directory);
    }
    identifiers.truncateAfter(afterZxid);
    rewrite(cut, identifiers.size() - firstIndex(last()), List.of());
  }

  private void rewrite(int index, int kept, List<LogEntry> repaired) throws IOException {
    LogSegment old = segments.get(index);
    old.close();
    long predecessor = old.header().predecessorZxid();
    segments.set(index, SegmentRewrite.run(disk, directory, predecessor, kept, repaired));
  }

  /** See {@link io.quorate.server.storage.Storage#repair}. */
  void repair(List<LogEntry> entries) throws IOException {
    Map<Integer, List<LogEntry>> bySegment = new TreeMap<>();
    for (LogEntry entry : entries) {
      if (entry.zxid() > identifiers.baseZxid()
          && identifiers.contains(entry.zxid(), entry.chainHash())) {
        int segment = segmentWith(entry.zxid());
        bySegment.computeIfAbsent(segment, key -> new ArrayList<>()).add(entry);
      }
    }
    for (Map.Entry<Integer, List<LogEntry>> repaired : bySegment.entrySet()) {
      int segment = repaired.getKey();
      rewrite(segment, segments.get(segment).count(), repaired.getValue());
    }
  }

  /** See {@link io.quorate.server.storage.Storage#read}. */
  List<LogEntry> read(long afterZxid, int maxBytes) throws IOException {
    boolean known = afterZxid == identifiers.baseZxid() || identifiers.indexOf(afterZxid) >= 0;
    int next = identifiers.countUpTo(afterZxid);
    if (!known || next == identifiers.size()) {
      return List.of();
    }
    long hash = next == 0 ? identifiers.baseHash() : identifiers.hashAt(next - 1);
    LogSegment segment = segments.get(segmentWith(identifiers.zxidAt(next)));
    return segment.read(next - firstIndex(segment), afterZxid, hash, maxBytes);
  }

  /**
   * Deletes segments that have only entries up to a position, except the newest {@code bytesKept}
   * bytes of them. Never deletes the last segment.
   */
  void purgeUpTo(long zxid, long bytesKept) throws IOException {
    int needless = 0;
    long bytes = 0;
    while (needless + 1 < segments.size()
        && segments.get(needless + 1).header().predecessorZxid() <= zxid) {
      bytes += segments.get(needless).entryBytes();
      needless++;
    }
    while (needless > 0 && (bytesKept == 0 || bytes > bytesKept)) {
      LogSegment gone = segments.remove(0);
      bytes -= gone.entryBytes();
      needless--;
      gone.close();
      disk.delete(gone.name());
      disk.syncDirectory(directory);
      identifiers.purgeUpTo(segments.get(0).header().predecessorZxid());
    }
  }

  private LogSegment last() {
    return segments.get(segments.size() - 1);
  }

  void close() throws IOException {
    for (LogSegment segment : segments) {
      segment.close();
    }
  }
}
