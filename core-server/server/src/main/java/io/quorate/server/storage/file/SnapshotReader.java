package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot from a file or a stream and verifies every byte of it, one block at a time. If
 * it is damaged, the methods throw {@link IllegalArgumentException} with the offset.
 */
public final class SnapshotReader {
  private final InputStream source;
  private final SnapshotMeta meta;
  private final CRC32C fileCrc = new CRC32C();
  private long offset;

  /** Begins with the bytes from {@link #offset} on. All blocks use it in turn. */
  private byte[] buffer = new byte[0];

  private int buffered;

  private int checksum;
  private long blocks;
  private boolean ended;

  SnapshotReader(Disk.File file) throws IOException {
    this(FileStreams.reading(file));
  }

  /** Reads the header. The caller closes the stream. */
  public SnapshotReader(InputStream source) throws IOException {
    this.source = source;
    ByteBuffer start = read(SnapshotFormat.HEADER_START_BYTES);
    ByteBuffer header = read(SnapshotFormat.headerLength(start));
    this.meta = SnapshotFormat.decodeHeader(header);
    advance(header);
  }

  public SnapshotMeta meta() {
    return meta;
  }

  /** Whether the rest of a growing file certainly contains a whole block. */
  boolean hasWholeBlock() throws IOException {
    return (long) buffered + source.available()
        > SnapshotFormat.BLOCK_HEADER_BYTES
            + SnapshotFormat.BLOCK_BYTES_MAX
            + SnapshotFormat.FOOTER_BYTES;
  }

  /** Verifies a whole file, which must be the snapshot of that zxid. */
  static Verified verify(Disk.File file, long zxid) throws IOException {
    Verified verified = new SnapshotReader(file).verifyRest();
    long found = verified.meta().zxid();
    Expect.that(found == zxid, "zxid %s expected, found %s", Zxid.format(zxid), Zxid.format(found));
    return verified;
  }

  /** Verifies the rest of the file. */
  Verified verifyRest() throws IOException {
    while (next() != null) {
      continue;
    }
    return new Verified(meta, offset, checksum);
  }

  /**
   * An intact file.
   *
   * @param checksum of the whole file
   */
  record Verified(SnapshotMeta meta, long length, int checksum) {}

  /**
   * Reads the next block, which is valid until the next call. Returns null after the last block,
   * when the footer is verified too.
   */
  public @Nullable ByteBuffer next() throws IOException {
    if (ended) {
      return null;
    }
    ByteBuffer head = read(SnapshotFormat.BLOCK_HEADER_BYTES);
    int blockLength = head.getInt(0);
    if (blockLength == SnapshotFormat.FOOTER_MARK) {
      readFooter();
      ended = true;
      return null;
    }
    at(
        blockLength > 0 && blockLength <= SnapshotFormat.BLOCK_BYTES_MAX,
        "block length in [1, %d] expected, found %d",
        SnapshotFormat.BLOCK_BYTES_MAX,
        blockLength);
    ByteBuffer block = read(SnapshotFormat.BLOCK_HEADER_BYTES + blockLength);
    int crc = Crc32c.of(block, SnapshotFormat.BLOCK_HEADER_BYTES, blockLength, blockLength);
    at(crc == block.getInt(4), "checksum 0x%x expected, found 0x%x", crc, block.getInt(4));
    advance(block);
    blocks++;
    return block.position(SnapshotFormat.BLOCK_HEADER_BYTES).slice();
  }

  private void readFooter() throws IOException {
    ByteBuffer footer = read(SnapshotFormat.FOOTER_BYTES);
    int crc = Crc32c.of(footer, 0, SnapshotFormat.FOOTER_BYTES - 4);
    at(crc == footer.getInt(16), "checksum 0x%x expected, found 0x%x", crc, footer.getInt(16));
    at(blocks == footer.getLong(4), "%d blocks expected, found %d", footer.getLong(4), blocks);
    int fileChecksum = (int) fileCrc.getValue();
    at(
        fileChecksum == footer.getInt(12),
        "file checksum 0x%x expected, found 0x%x",
        footer.getInt(12),
        fileChecksum);
    long more = source.transferTo(OutputStream.nullOutputStream());
    at(more == 0, "end of file after the footer expected, found %d more bytes", more);
    checksum = fileChecksum;
    offset += SnapshotFormat.FOOTER_BYTES;
  }

  /** Returns the bytes at {@link #offset}, which only {@link #advance} moves. */
  private ByteBuffer read(int size) throws IOException {
    if (buffer.length < size) {
      buffer = Arrays.copyOf(buffer, size);
    }
    if (buffered < size) {
      buffered += source.readNBytes(buffer, buffered, size - buffered);
    }
    at(size <= buffered, "%d bytes expected, found %d", size, buffered);
    return ByteBuffer.wrap(buffer, 0, size).slice();
  }

  private void advance(ByteBuffer bytes) {
    fileCrc.update(bytes.duplicate().position(0));
    offset += bytes.limit();
    buffered = 0;
  }

  private void at(boolean condition, String format, Object... args) {
    if (!condition) {
      throw new IllegalArgumentException(
          "at offset " + offset + ": " + String.format(Locale.ROOT, format, args));
    }
  }
}
