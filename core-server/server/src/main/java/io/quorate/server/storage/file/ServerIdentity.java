package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The owner of the directory, as in the superblock. This file shows that a directory without a
 * superblock is not new.
 *
 * <pre>
 *   0       8         12          20       24
 *   | magic | version | clusterId | nodeId | crc |
 * </pre>
 */
record ServerIdentity(long clusterId, int nodeId) {
  static final int BYTES = 28;
  private static final long MAGIC = 0x5152_4944_454E_5449L; // "QRIDENTI"

  private ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.putLong(MAGIC).putInt(FormatVersion.CURRENT).putLong(clusterId).putInt(nodeId);
    return out.putInt(Crc32c.of(out, 0, BYTES - 4)).flip();
  }

  static ServerIdentity decode(ByteBuffer in) {
    Expect.that(in.remaining() == BYTES, "%d bytes expected, found %d", BYTES, in.remaining());
    Expect.crc(in.getInt(BYTES - 4), Crc32c.of(in, 0, BYTES - 4));
    Expect.that(in.getLong(0) == MAGIC, "magic expected, found 0x%x", in.getLong(0));
    return new ServerIdentity(in.getLong(12), in.getInt(20));
  }

  /** Writes the file durably. */
  void write(Disk disk) throws IOException {
    Layout.write(disk, Layout.ROOT, Layout.IDENTITY, file -> file.write(0, encode()));
  }

  /** Reads the file; null if it is missing or damaged. */
  static @Nullable ServerIdentity read(Disk disk) throws IOException {
    if (!disk.list(Layout.ROOT).contains(Layout.IDENTITY)) {
      return null;
    }
    try (Disk.File file = disk.open(Layout.IDENTITY)) {
      ByteBuffer in = ByteBuffer.allocate(BYTES + 1);
      Layout.readFully(file, 0, in);
      return decode(in);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
