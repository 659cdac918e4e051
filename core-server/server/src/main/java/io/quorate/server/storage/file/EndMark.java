package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A number that proves how far a log reached, stored apart from the entries. Without it, a log that
 * has lost its end looks like a shorter one.
 *
 * <pre>
 *   0       8
 *   | value | crc |
 * </pre>
 */
final class EndMark {
  private static final int BYTES = 12;

  private EndMark() {}

  static void write(Disk.File file, long offset, long value) throws IOException {
    ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(value);
    file.write(offset, out.putInt(Crc32c.of(out, 0, Long.BYTES)).flip());
  }

  /** Returns the value; 0 if the mark is missing or damaged. */
  static long read(Disk.File file, long offset) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(BYTES);
    Layout.readFully(file, offset, in);
    boolean intact =
        in.remaining() == BYTES && in.getInt(Long.BYTES) == Crc32c.of(in, 0, Long.BYTES);
    return intact ? in.getLong(0) : 0;
  }
}
