package io.quorate.server.storage.file;

import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The identity of an entry, stored apart from it. If the entry is damaged, it tells which entry it
 * was.
 *
 * <pre>
 *   0      8      16       20           24     28    32
 *   | zxid | hash | offset | bodyLength | slot | crc |
 * </pre>
 *
 * <p>The CRC32C also covers the segment's predecessor, so an identifier of another segment is
 * invalid. With 32 bytes, an identifier never crosses the border of a disk sector.
 *
 * @param offset of the entry in the file
 */
record Identifier(long zxid, long hash, int offset, int bodyLength) {
  static final int BYTES = 32;

  /**
   * Writes slots {@code from} to {@code to - 1} of a segment.
   *
   * @param entries of the segment or of the whole log
   * @param offsets of the segment's records and of their end
   */
  static void write(
      Disk.File file, SegmentHeader header, LogIdentifiers entries, int[] offsets, int from, int to)
      throws IOException {
    long predecessor = header.predecessorZxid();
    int first = entries.countUpTo(predecessor);
    ByteBuffer out = ByteBuffer.allocate((to - from) * BYTES);
    for (int slot = from; slot < to; slot++) {
      int start = out.position();
      out.putLong(entries.zxidAt(first + slot)).putLong(entries.hashAt(first + slot));
      out.putInt(offsets[slot]);
      out.putInt(offsets[slot + 1] - offsets[slot] - EntryRecord.HEADER_BYTES).putInt(slot);
      out.putInt(Crc32c.of(out, start, BYTES - 4, predecessor));
    }
    file.write(SegmentHeader.SLOTS_OFFSET + (long) from * BYTES, out.flip());
  }

  /** Reads the identifier of a slot at an index; null if it is not valid. */
  static @Nullable Identifier read(ByteBuffer slots, int at, int slot, long predecessor) {
    if (slots.getInt(at + 24) != slot
        || slots.getInt(at + 28) != Crc32c.of(slots, at, BYTES - 4, predecessor)) {
      return null;
    }
    return new Identifier(
        slots.getLong(at), slots.getLong(at + 8), slots.getInt(at + 16), slots.getInt(at + 20));
  }

  /** Whether the slot at an index was never written. */
  static boolean isBlank(ByteBuffer slots, int at) {
    return (slots.getLong(at)
            | slots.getLong(at + 8)
            | slots.getLong(at + 16)
            | slots.getLong(at + 24))
        == 0;
  }
}
