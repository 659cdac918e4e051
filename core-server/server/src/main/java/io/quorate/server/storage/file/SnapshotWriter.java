package io.quorate.server.storage.file;

import io.quorate.server.base.Invariant;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot to a file or a stream. It syncs a file often, because a long sync would delay
 * the log on the same disk.
 */
public final class SnapshotWriter {
  private static final long SYNC_EVERY_BYTES = 16 << 20;

  private final OutputStream target;
  private final CRC32C fileCrc = new CRC32C();
  private long offset;
  private long synced;
  private long blocks;

  SnapshotWriter(Disk.File file, SnapshotMeta meta) throws IOException {
    this(FileStreams.writing(file), meta);
  }

  /** Writes the header. The caller closes the stream. */
  public SnapshotWriter(OutputStream target, SnapshotMeta meta) throws IOException {
    this.target = target;
    append(SnapshotFormat.encodeHeader(meta));
  }

  /** Writes a block of 1 byte to 1 MiB. */
  public void write(ByteBuffer block) throws IOException {
    int length = block.remaining();
    Invariant.check(
        length > 0 && length <= SnapshotFormat.BLOCK_BYTES_MAX,
        "block length in [1, %d] expected, found %d",
        SnapshotFormat.BLOCK_BYTES_MAX,
        length);
    ByteBuffer out = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + length);
    out.putInt(length).putInt(Crc32c.of(block, block.position(), length, length)).put(block);
    append(out.flip());
    blocks++;
  }

  /** Writes the footer and makes a file durable. Readers refuse a snapshot without it. */
  public void finish() throws IOException {
    append(SnapshotFormat.encodeFooter(blocks, (int) fileCrc.getValue()));
    target.flush();
  }

  private void append(ByteBuffer bytes) throws IOException {
    fileCrc.update(bytes.duplicate());
    int length = bytes.remaining();
    target.write(bytes.array(), bytes.arrayOffset() + bytes.position(), length);
    offset += length;
    if (offset - synced >= SYNC_EVERY_BYTES) {
      target.flush();
      synced = offset;
    }
  }
}
