package io.quorate.server.storage.file;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** CRC32C of bytes in buffers; positions and limits stay as they are. */
final class Crc32c {
  private Crc32c() {}

  /** The checksum of {@code length} bytes at absolute {@code offset}. */
  static int of(ByteBuffer buffer, int offset, int length) {
    CRC32C crc = new CRC32C();
    update(crc, buffer, offset, length);
    return (int) crc.getValue();
  }

  /** Like {@link #of(ByteBuffer, int, int)}, followed by a number that identifies their place. */
  static int of(ByteBuffer buffer, int offset, int length, long place) {
    CRC32C crc = new CRC32C();
    update(crc, buffer, offset, length);
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update((int) (place >>> shift));
    }
    return (int) crc.getValue();
  }

  /** Avoids a second buffer, because a start checks hundreds of thousands of short records. */
  private static void update(CRC32C crc, ByteBuffer buffer, int offset, int length) {
    if (buffer.hasArray()) {
      crc.update(buffer.array(), buffer.arrayOffset() + offset, length);
    } else {
      crc.update(buffer.duplicate().limit(offset + length).position(offset));
    }
  }
}
