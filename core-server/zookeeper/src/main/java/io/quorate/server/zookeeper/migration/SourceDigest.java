package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.ZnodePath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of ZooKeeper's whole tree after a transaction. Since 3.6, ZooKeeper writes it into
 * its log and its snapshots, unless {@code digest.enabled} is false.
 *
 * <p>Version 2 of the digest is the sum of one CRC-32 per znode, over its path, data and stat. It
 * does not cover sessions, access control lists, or the znodes below {@code /zookeeper}. Source:
 * {@code DigestCalculator} in ZooKeeper 3.9.
 */
record SourceDigest(long zxid, long value) {
  /** Size in a file: version 4, value 8. */
  static final int BYTES = 12;

  static final int VERSION = 2;

  private static final int STAT_BYTES = 60;

  /** ZooKeeper encodes paths with the default charset of its JVM, which no file records. */
  private static final List<Charset> CHARSETS = List.of(UTF_8, US_ASCII, ISO_8859_1);

  /** Reads a digest; null if it has an unknown version. */
  static @Nullable SourceDigest read(long zxid, RecordInput in)
      throws IOException, DamageException {
    int version = in.int32();
    long value = in.int64();
    return version == VERSION ? new SourceDigest(zxid, value) : null;
  }

  /** Whether a tree has this digest. */
  boolean matches(SourceTree tree) {
    return CHARSETS.stream().anyMatch(charset -> compute(tree, charset) == value);
  }

  /** Computes the digest of a tree. */
  static long compute(SourceTree tree, Charset ofPaths) {
    return tree.znodes().entrySet().stream()
        .filter(entry -> !entry.getKey().startsWith("/zookeeper/"))
        .mapToLong(entry -> checksum(entry.getKey(), entry.getValue(), ofPaths))
        .sum();
  }

  private static long checksum(String path, SourceZnode znode, Charset ofPaths) {
    CRC32 crc = new CRC32();
    if (!path.equals(ZnodePath.ROOT)) {
      crc.update(path.getBytes(ofPaths));
    }
    if (znode.data != null) {
      crc.update(znode.data);
    }
    ByteBuffer stat = ByteBuffer.allocate(STAT_BYTES);
    stat.putLong(znode.czxid).putLong(znode.mzxid).putLong(znode.pzxid);
    stat.putLong(znode.ctimeMillis).putLong(znode.mtimeMillis);
    stat.putInt(znode.version).putInt(znode.creations).putInt(znode.aversion);
    crc.update(stat.putLong(znode.owner).flip());
    return crc.getValue();
  }
}
