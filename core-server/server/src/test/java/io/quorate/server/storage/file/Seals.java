package io.quorate.server.storage.file;

import java.nio.ByteBuffer;

/**
 * Recomputes the checksums of damaged files, as far as their length fields allow. The reader must
 * then judge the content itself. This simulates buggy writers and damage that a checksum misses.
 */
final class Seals {
  private static final int SLOTS_READ = 1 << 12;

  private Seals() {}

  /** Recomputes the checksums of this file in place. */
  static byte[] seal(String name, byte[] bytes) {
    ByteBuffer file = ByteBuffer.wrap(bytes);
    if (name.endsWith(Layout.SUPERBLOCK)) {
      sealSlot(file, 0);
      sealSlot(file, Superblock.SLOT_BYTES);
    } else if (name.endsWith(Layout.IDENTITY) && bytes.length >= 4) {
      file.putInt(bytes.length - 4, Crc32c.of(file, 0, bytes.length - 4));
    } else if (name.endsWith(".seg")) {
      sealSegment(file);
    } else if (name.endsWith(".snap")) {
      sealSnapshot(file);
    }
    return bytes;
  }

  private static boolean holds(ByteBuffer file, long at, long length) {
    return at >= 0 && length >= 0 && at + length <= file.limit();
  }

  private static void sealSlot(ByteBuffer file, int at) {
    if (holds(file, at, 16)) {
      int length = file.getInt(at + 12);
      if (holds(file, at, (long) length + 4) && length >= 0) {
        file.putInt(at + length, Crc32c.of(file, at, length));
      }
    }
  }

  private static void sealSegment(ByteBuffer file) {
    if (!holds(file, 0, SegmentHeader.SLOTS_OFFSET)) {
      return;
    }
    for (int at : new int[] {0, SegmentHeader.COPY_OFFSET}) {
      file.putInt(at + SegmentHeader.BYTES - 4, Crc32c.of(file, at, SegmentHeader.BYTES - 4));
    }
    int capacity = Math.max(0, Math.min(SLOTS_READ, file.getInt(12)));
    long predecessor = file.getLong(24);
    for (int slot = 0; slot < capacity; slot++) {
      int at = SegmentHeader.SLOTS_OFFSET + slot * Identifier.BYTES;
      if (holds(file, at, Identifier.BYTES) && file.getLong(at) != 0) {
        file.putInt(at + 28, Crc32c.of(file, at, Identifier.BYTES - 4, predecessor));
      }
    }
    long entries = new SegmentHeader(capacity, 1, 0, 0).entriesOffset();
    while (holds(file, entries, EntryRecord.HEADER_BYTES)) {
      int at = (int) entries;
      int length = file.getInt(at + 4);
      if (length <= 0 || !holds(file, entries + EntryRecord.HEADER_BYTES, length)) {
        return;
      }
      file.putInt(at, Crc32c.of(file, at + 4, EntryRecord.HEADER_BYTES - 4 + length));
      entries += EntryRecord.recordLength(length);
    }
  }

  /** Seals the header, the blocks and the footer. Without a footer there is no overall checksum. */
  static void sealSnapshot(ByteBuffer file) {
    if (!holds(file, 0, SnapshotFormat.HEADER_START_BYTES)) {
      return;
    }
    int meta = file.getInt(12);
    if (meta < 0 || !holds(file, SnapshotFormat.HEADER_START_BYTES, (long) meta + 4)) {
      return;
    }
    int at = SnapshotFormat.HEADER_START_BYTES + meta;
    file.putInt(at, Crc32c.of(file, 0, at));
    at += 4;
    while (holds(file, at, SnapshotFormat.BLOCK_HEADER_BYTES)) {
      int length = file.getInt(at);
      if (length == SnapshotFormat.FOOTER_MARK && holds(file, at, SnapshotFormat.FOOTER_BYTES)) {
        file.putInt(at + 12, Crc32c.of(file, 0, at));
        file.putInt(at + 16, Crc32c.of(file, at, SnapshotFormat.FOOTER_BYTES - 4));
        return;
      }
      if (length <= 0 || !holds(file, at + SnapshotFormat.BLOCK_HEADER_BYTES, length)) {
        return;
      }
      int block = at + SnapshotFormat.BLOCK_HEADER_BYTES;
      file.putInt(at + 4, Crc32c.of(file, block, length, length));
      at = block + length;
    }
  }
}
