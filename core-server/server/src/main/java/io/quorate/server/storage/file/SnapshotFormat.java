package io.quorate.server.storage.file;

import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The format of a snapshot file. It contains no history id and no node id, so all members can use
 * it.
 *
 * <pre>
 *   header:  magic 8 | version 4 | meta length n 4 | meta n | crc 4 (of all before)
 *   block:   length 4 (1 .. 1 MiB) | crc 4 (of length and bytes) | bytes
 *   footer:  -1 4 | block count 8 | file crc 4 (of every byte before the footer) | crc 4 (of the footer)
 *
 *   meta:    clusterId 8 | zxid 8 | chainHash 8 | timeMillis 8 | stateMachineVersion 4 | digest 8
 *            | boundary count 4 | (lastZxid 8 | chainHash 8) ... | membership
 * </pre>
 *
 * <p>The file ends with the footer; anything after it is damage.
 */
final class SnapshotFormat {
  static final int BLOCK_BYTES_MAX = 1 << 20;
  static final int META_BYTES_MAX = 128 << 10;
  static final int HEADER_START_BYTES = 16;
  static final int HEADER_BYTES_MAX = HEADER_START_BYTES + META_BYTES_MAX + 4;
  static final int BLOCK_HEADER_BYTES = 8;
  static final int FOOTER_BYTES = 20;
  static final int FOOTER_MARK = -1;
  private static final long MAGIC = 0x5152_534E_4150_5348L; // "QRSNAPSH"

  private SnapshotFormat() {}

  static ByteBuffer encodeHeader(SnapshotMeta meta) {
    ByteWriter out = new ByteWriter(256);
    out.putLong(MAGIC).putInt(FormatVersion.CURRENT).putInt(0);
    out.putLongs(meta.clusterId(), meta.zxid(), meta.chainHash(), meta.timeMillis());
    out.putInt(meta.stateMachineVersion()).putLong(meta.digest());
    out.putList(meta.boundaries(), each -> out.putLongs(each.lastZxid(), each.chainHash()));
    out.putRaw(meta.membership().encode());
    int length = out.length() - HEADER_START_BYTES;
    Expect.that(
        meta.boundaries().size() <= SnapshotMeta.BOUNDARIES_MAX && length <= META_BYTES_MAX,
        "meta of at most %d bytes and %d boundaries expected, found %d and %d",
        META_BYTES_MAX,
        SnapshotMeta.BOUNDARIES_MAX,
        length,
        meta.boundaries().size());
    out.setInt(HEADER_START_BYTES - Integer.BYTES, length);
    out.putInt(Crc32c.of(ByteBuffer.wrap(out.toBytes()), 0, out.length()));
    return ByteBuffer.wrap(out.toBytes());
  }

  /** Length of the whole header, from its first 16 bytes. */
  static int headerLength(ByteBuffer start) {
    Expect.that(
        start.remaining() == HEADER_START_BYTES,
        "header expected, found %d bytes",
        start.remaining());
    Expect.that(start.getLong(0) == MAGIC, "magic expected, found 0x%x", start.getLong(0));
    int length = start.getInt(12);
    Expect.that(
        length > 0 && length <= META_BYTES_MAX,
        "meta length in [1, %d] expected, found %d",
        META_BYTES_MAX,
        length);
    return HEADER_START_BYTES + length + 4;
  }

  static SnapshotMeta decodeHeader(ByteBuffer header) {
    int end = header.remaining() - 4;
    Expect.crc(header.getInt(end), Crc32c.of(header, 0, end));
    FormatVersion.require(header.getInt(8));
    byte[] bytes = new byte[end - HEADER_START_BYTES];
    header.get(HEADER_START_BYTES, bytes);
    ByteReader in = new ByteReader(bytes);
    long clusterId = in.readLong();
    long zxid = in.readLong();
    Expect.that(zxid > 0, "positive zxid expected, found %d", zxid);
    long chainHash = in.readLong();
    long timeMillis = in.readLong();
    int stateMachineVersion = in.readInt();
    long digest = in.readLong();
    List<EpochBoundary> boundaries =
        in.readList(2 * Long.BYTES, each -> new EpochBoundary(each.readLong(), each.readLong()));
    Expect.that(
        boundaries.size() <= SnapshotMeta.BOUNDARIES_MAX,
        "at most %d boundaries expected, found %d",
        SnapshotMeta.BOUNDARIES_MAX,
        boundaries.size());
    ByteBuffer rest = ByteBuffer.wrap(in.readRaw(in.left()));
    Membership membership = Membership.decode(rest);
    Expect.that(!rest.hasRemaining(), "end of meta expected, found %d bytes", rest.remaining());
    return new SnapshotMeta(
        clusterId,
        zxid,
        chainHash,
        timeMillis,
        boundaries,
        membership,
        stateMachineVersion,
        digest);
  }

  static ByteBuffer encodeFooter(long blockCount, int fileCrc) {
    ByteBuffer out = ByteBuffer.allocate(FOOTER_BYTES);
    out.putInt(FOOTER_MARK).putLong(blockCount).putInt(fileCrc);
    return out.putInt(Crc32c.of(out, 0, FOOTER_BYTES - 4)).flip();
  }
}
