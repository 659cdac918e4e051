package io.quorate.server.zookeeper.migration;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Reads one file of ZooKeeper's log, record by record.
 *
 * <pre>
 *   magic "ZKLG" 4 | version 2: 4 | database 8
 *   record:  Adler-32 8 | length 4 | length bytes | 'B'
 *   then zeros, because ZooKeeper extends files by 64 MiB
 * </pre>
 *
 * <p>After a crash a file can end within a record, which was never acknowledged. An incomplete
 * record is damage only if complete records follow it.
 */
final class LogFileReader implements AutoCloseable {
  static final int MAGIC = 0x5A4B_4C47; // "ZKLG"
  static final int VERSION = 2;
  static final int HEADER_BYTES = 16;
  private static final int RECORD_HEADER_BYTES = 12;
  private static final byte RECORD_END = 'B';

  /** The size of the shortest record, the header of a transaction. */
  private static final int LENGTH_MIN = 32;

  /** Maximum size of the records that {@link #completeRecordAfter} finds. Larger ones are rare. */
  private static final int SEARCHED_LENGTH_MAX = 4 << 20;

  private static final int SEARCH_WINDOW_BYTES = 32 << 20;

  private final Path file;
  private final boolean grows;
  private final long length;
  private final RecordInput in;
  private final BufferedInputStream stream;
  private @Nullable String tornTail;

  /**
   * Reads the header.
   *
   * @param grows whether ZooKeeper may be writing the file. An incomplete record is then its end
   */
  LogFileReader(Path file, boolean grows) throws IOException, DamageException {
    this.file = file;
    this.grows = grows;
    length = Files.size(file);
    stream = new BufferedInputStream(Files.newInputStream(file));
    in = new RecordInput(stream);
    boolean read = false;
    try {
      readHeader();
      read = true;
    } finally {
      if (!read) {
        stream.close();
      }
    }
  }

  private void readHeader() throws IOException, DamageException {
    if (length < HEADER_BYTES) {
      tornTail = "ends within its header";
      return;
    }
    int magic = in.int32();
    int version = in.int32();
    in.int64();
    if (magic != MAGIC || version != VERSION) {
      throw new DamageException(
          0, "expected magic 0x%x and version 2, found 0x%x and %d", MAGIC, magic, version);
    }
  }

  /** Describes an incomplete record at the end of the file; null if there is none. */
  @Nullable String tornTail() {
    return tornTail;
  }

  /** Returns the offset of the next record. */
  long offset() {
    return in.offset();
  }

  /** Continues at an earlier {@link #offset}, or ends if the file has become shorter. */
  void skipTo(long offset) throws IOException {
    in.skip(Math.max(0, Math.min(offset, length) - in.offset()));
  }

  /** Returns the next record; null after the last. */
  byte @Nullable [] next() throws IOException, DamageException {
    long at = in.offset();
    if (tornTail != null || length - at < RECORD_HEADER_BYTES) {
      return null;
    }
    long checksum = in.int64();
    int size = in.int32();
    if (size == 0 && checksum == 0) {
      return null;
    }
    if (size < LENGTH_MIN || size >= length - in.offset()) {
      return torn(at, "expected a length from %d to the end of the file, found %d", size);
    }
    byte[] record = in.bytes(size);
    int end = in.bytes(1)[0];
    if (end != RECORD_END) {
      return torn(at, "expected a record that ends in 0x42, found 0x%2$x", end);
    }
    long found = checksum(record, 0, size);
    if (found != checksum) {
      throw new DamageException(
          at, "expected a record with checksum 0x%x, found 0x%x", checksum, found);
    }
    return record;
  }

  private byte @Nullable [] torn(long at, String format, int found)
      throws IOException, DamageException {
    if (grows) {
      return null;
    }
    long complete = completeRecordAfter(at);
    if (complete >= 0) {
      throw new DamageException(
          at, format + "; complete records follow from offset " + complete, LENGTH_MIN, found);
    }
    tornTail = "ends within a record at offset " + at + ", as after a crash";
    return null;
  }

  /** Returns the offset of the next complete record, within a limited distance; -1 if none. */
  private long completeRecordAfter(long offset) throws IOException {
    int window = (int) Math.min(length - offset, SEARCH_WINDOW_BYTES);
    ByteBuffer bytes = ByteBuffer.allocate(window);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      while (bytes.hasRemaining() && channel.read(bytes, offset + bytes.position()) > 0) {
        continue;
      }
    }
    int limit = bytes.position();
    for (int at = 1; at < limit - RECORD_HEADER_BYTES; at++) {
      int size = bytes.getInt(at + Long.BYTES);
      int body = at + RECORD_HEADER_BYTES;
      if (size >= LENGTH_MIN
          && size <= SEARCHED_LENGTH_MAX
          && size < limit - body
          && bytes.get(body + size) == RECORD_END
          && bytes.getLong(at) == checksum(bytes.array(), body, size)) {
        return offset + at;
      }
    }
    return -1;
  }

  private static long checksum(byte[] bytes, int from, int count) {
    Adler32 adler = new Adler32();
    adler.update(bytes, from, count);
    return adler.getValue();
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
