package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.XxHash64;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The record of an entry in a segment.
 *
 * <pre>
 *   0     4        8      16
 *   | crc | length | hash | body (length bytes, as LogEntry draws it) |
 * </pre>
 *
 * <p>The CRC32C covers the rest of the record. The hash covers the body and the hash of the
 * previous entry.
 */
final class EntryRecord {
  static final int HEADER_BYTES = 16;

  /** Larger bodies are never written, so a greater length means damage. */
  static final int BODY_BYTES_MAX = 16 << 20;

  private static final int LENGTH_OFFSET = 4;
  private static final int HASH_OFFSET = 8;
  private static final EntryKind[] KINDS = EntryKind.values();

  private EntryRecord() {}

  static int recordLength(int bodyLength) {
    return HEADER_BYTES + bodyLength;
  }

  /** Appends the record of an entry to {@code out}. */
  static void write(ByteBuffer out, LogEntry entry) {
    int start = out.position();
    out.putInt(0).putInt(entry.bodyLength()).putLong(entry.chainHash());
    entry.writeBody(out);
    out.putInt(start, checksum(out, start, entry.bodyLength()));
  }

  private static int checksum(ByteBuffer bytes, int start, int bodyLength) {
    return Crc32c.of(bytes, start + LENGTH_OFFSET, HEADER_BYTES - LENGTH_OFFSET + bodyLength);
  }

  /** The length in the record, unchecked. */
  static int claimedLength(byte[] bytes, int start) {
    return ByteBuffer.wrap(bytes).getInt(start + LENGTH_OFFSET);
  }

  /** The damage of the record at {@code start}; empty if it is intact and follows that entry. */
  static String problem(
      byte[] bytes, int start, int bodyLength, long previousZxid, long previousHash) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int crc = checksum(in, start, bodyLength);
    if (in.getInt(start) != crc) {
      return "checksum 0x%x expected, found 0x%x".formatted(crc, in.getInt(start));
    }
    if (in.getInt(start + LENGTH_OFFSET) != bodyLength) {
      return "body of %d bytes expected, found %d"
          .formatted(bodyLength, in.getInt(start + LENGTH_OFFSET));
    }
    int body = start + HEADER_BYTES;
    int payload = bodyLength - LogEntry.BODY_HEADER_BYTES;
    if (in.getInt(body + 17) != payload) {
      return "payload of %d bytes expected, found %d".formatted(payload, in.getInt(body + 17));
    }
    long zxid = in.getLong(body);
    if (zxid <= previousZxid) {
      return "zxid above %s expected, found %s"
          .formatted(Zxid.format(previousZxid), Zxid.format(zxid));
    }
    long hash = XxHash64.hash(bytes, body, bodyLength, previousHash);
    if (in.getLong(start + HASH_OFFSET) != hash) {
      return "chain hash 0x%x expected, found 0x%x"
          .formatted(hash, in.getLong(start + HASH_OFFSET));
    }
    for (EntryKind kind : KINDS) {
      if (kind.wireNumber() == bytes[body + 16]) {
        return "";
      }
    }
    return "known entry kind expected, found " + bytes[body + 16];
  }

  /** Reads the record at an offset; null unless it is intact and follows that entry. */
  static @Nullable LogEntry read(Disk.File file, long offset, long previousZxid, long previousHash)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    Layout.readFully(file, offset, header);
    int bodyLength = claimedLength(header.array(), 0);
    if (bodyLength < LogEntry.BODY_HEADER_BYTES || bodyLength > BODY_BYTES_MAX) {
      return null;
    }
    byte[] bytes = new byte[recordLength(bodyLength)];
    Layout.readFully(file, offset, ByteBuffer.wrap(bytes));
    boolean intact = problem(bytes, 0, bodyLength, previousZxid, previousHash).isEmpty();
    return intact ? entry(bytes, 0, bodyLength) : null;
  }

  static long zxid(byte[] bytes, int start) {
    return ByteBuffer.wrap(bytes).getLong(start + HEADER_BYTES);
  }

  static long hash(byte[] bytes, int start) {
    return ByteBuffer.wrap(bytes).getLong(start + HASH_OFFSET);
  }

  static boolean isCommands(byte[] bytes, int start) {
    return bytes[start + HEADER_BYTES + 16] == EntryKind.COMMANDS.wireNumber();
  }

  /** The entry in an intact record. */
  static LogEntry entry(byte[] bytes, int start, int bodyLength) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int body = start + HEADER_BYTES;
    return new LogEntry(
        in.getLong(body),
        in.getLong(start + HASH_OFFSET),
        in.getLong(body + 8),
        EntryKind.ofWireNumber(bytes[body + 16]),
        Arrays.copyOfRange(bytes, body + LogEntry.BODY_HEADER_BYTES, body + bodyLength));
  }
}
