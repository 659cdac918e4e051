package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The header of a segment file, which has a copy at {@link #COPY_OFFSET}.
 *
 * <pre>
 *   0       8         12             16          24                32                40
 *   | magic | version | slotCapacity | historyId | predecessorZxid | predecessorHash | crc |
 *
 *   file:  0 header | 64 mark | 4096 header again | 8192 identifier slots | entriesOffset() entries ...
 * </pre>
 *
 * @param slotCapacity maximum number of entries
 * @param predecessorZxid zxid of the entry before the first one; also in the name of the file
 */
record SegmentHeader(int slotCapacity, long historyId, long predecessorZxid, long predecessorHash) {
  static final int BYTES = 44;

  /** Offset of a {@link EndMark} with the number of entries that were durable. */
  static final int MARK_OFFSET = 64;

  static final int COPY_OFFSET = 4096;
  static final int SLOTS_OFFSET = 8192;
  static final int SLOT_CAPACITY_MAX = 1 << 20;
  private static final int BYTES_PER_SLOT = 128;
  private static final int ENTRIES_ALIGNMENT = 4096;
  private static final long MAGIC = 0x5152_5345_474C_4F47L; // "QRSEGLOG"

  /** Enough slots for entries of 128 bytes. */
  static int slotCapacityFor(int segmentBytes) {
    return Math.max(1, Math.min(SLOT_CAPACITY_MAX, segmentBytes / BYTES_PER_SLOT));
  }

  /** Offset of the first entry, after the identifiers. */
  long entriesOffset() {
    long end = SLOTS_OFFSET + (long) slotCapacity * Identifier.BYTES;
    return (end + ENTRIES_ALIGNMENT - 1) / ENTRIES_ALIGNMENT * ENTRIES_ALIGNMENT;
  }

  void writeTo(Disk.File file) throws IOException {
    file.write(0, encode());
    file.write(COPY_OFFSET, encode());
  }

  private ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.putLong(MAGIC).putInt(FormatVersion.CURRENT).putInt(slotCapacity).putLong(historyId);
    out.putLong(predecessorZxid).putLong(predecessorHash);
    return out.putInt(Crc32c.of(out, 0, BYTES - 4)).flip();
  }

  /** Reads a header; throws {@link IllegalArgumentException} if it is damaged. */
  static SegmentHeader read(Disk.File file, long offset) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(BYTES);
    Layout.readFully(file, offset, in);
    Expect.that(in.remaining() == BYTES, "header of %d bytes, found %d", BYTES, in.remaining());
    long magic = in.getLong();
    Expect.that(magic == MAGIC, "magic 0x%x expected, found 0x%x", MAGIC, magic);
    Expect.crc(in.getInt(BYTES - 4), Crc32c.of(in, 0, BYTES - 4));
    FormatVersion.require(in.getInt());
    SegmentHeader header = new SegmentHeader(in.getInt(), in.getLong(), in.getLong(), in.getLong());
    Expect.that(
        header.slotCapacity > 0 && header.slotCapacity <= SLOT_CAPACITY_MAX,
        "slot capacity in [1, %d] expected, found %d",
        SLOT_CAPACITY_MAX,
        header.slotCapacity);
    return header;
  }
}
