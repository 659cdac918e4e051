package io.quorate.server.zookeeper.migration;

import io.quorate.data.Acl;
import io.quorate.data.internal.ZnodePath;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot of ZooKeeper.
 *
 * <pre>
 *   magic "ZKSN" 4 | version 2: 4 | database 8
 *   sessions:   count 4 | (id 8 | timeout 4) ...
 *   lists:      count 4 | (key 8 | access control list) ...
 *   znodes:     (path | data | key 8 | stat 60) ... depth-first, the root's path being "" | "/"
 *   seal:       Adler-32 of all before 8 | "/"
 *   since 3.6:  zxid 8 | version 4 | digest 8 | seal       unless it is disabled
 *   since 3.8:  last zxid 8 | seal                          unless it is disabled
 * </pre>
 */
final class SnapshotFileReader {
  static final int MAGIC = 0x5A4B_534E; // "ZKSN"
  static final int VERSION = 2;
  private static final long OPEN_KEY = -1;
  private static final int SEAL_BYTES = 13;
  private static final int DIGEST_BYTES = Long.BYTES + SourceDigest.BYTES;
  private static final int LAST_ZXID_BYTES = 8;
  private static final int BUFFER_BYTES = 1 << 16;
  static final String END = "/";

  private final RecordInput in;
  private final Map<Long, List<Acl>> lists = new HashMap<>();
  private final SourceTree tree = new SourceTree();

  private SnapshotFileReader(RecordInput in) {
    this.in = in;
  }

  /**
   * The content of a snapshot.
   *
   * @param digest of the newest transaction when the snapshot was complete; null if it has none
   */
  record Content(SourceTree tree, @Nullable SourceDigest digest) {}

  /**
   * Reads a file and checks that it is complete.
   *
   * @throws DamageException if the file is damaged
   * @throws ImportException if its compression is not supported
   */
  static Content read(Path file) throws IOException, DamageException {
    String name = String.valueOf(file.getFileName());
    if (name.endsWith(".snappy")) {
      throw new ImportException(
          file
              + ": expected an uncompressed snapshot or one compressed by gzip, found Snappy. Start"
              + " ZooKeeper once with snapshot.compression.method=gz, so that it writes a new one");
    }
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        InputStream stream =
            name.endsWith(".gz")
                ? new BufferedInputStream(new GZIPInputStream(raw, BUFFER_BYTES), BUFFER_BYTES)
                : raw) {
      return new SnapshotFileReader(new RecordInput(stream)).readAll();
    } catch (ZipException | EOFException e) {
      throw new DamageException(0, "expected a complete gzip file, found %s", e);
    }
  }

  private Content readAll() throws IOException, DamageException {
    int magic = in.int32();
    expect(magic == MAGIC, 0, "expected magic 0x%x, found 0x%x", MAGIC, magic);
    int version = in.int32();
    expect(version == VERSION, 4, "expected format version 2, found %d", version);
    in.int64();
    readSessions();
    readLists();
    readZnodes();
    readSeal(in.checksum());
    return new Content(tree, readRest());
  }

  private static void expect(boolean condition, long offset, String format, Object... args)
      throws DamageException {
    if (!condition) {
      throw new DamageException(offset, format, args);
    }
  }

  private void readSessions() throws IOException, DamageException {
    int count = in.count();
    for (int i = 0; i < count; i++) {
      tree.openSession(in.int64(), in.int32());
    }
  }

  private void readLists() throws IOException, DamageException {
    int count = in.count();
    for (int i = 0; i < count; i++) {
      lists.put(in.int64(), in.acl());
    }
  }

  private void readZnodes() throws IOException, DamageException {
    long at = in.offset();
    String path = in.string();
    while (!path.equals(END)) {
      String place = path.isEmpty() ? ZnodePath.ROOT : path;
      expect(
          place.startsWith(END) && tree.get(place) == null && tree.put(place, readZnode()),
          at,
          "expected a path below an earlier znode, found \"%s\"",
          path);
      at = in.offset();
      path = in.string();
    }
    expect(tree.get(ZnodePath.ROOT) != null, at, "expected the root, found none");
  }

  private SourceZnode readZnode() throws IOException, DamageException {
    SourceZnode znode = new SourceZnode();
    znode.data = in.buffer();
    long key = in.int64();
    // A list that is missing was created after the lists were written. The log contains it.
    znode.acl = key == OPEN_KEY ? Acl.OPEN : lists.get(key);
    znode.czxid = in.int64();
    znode.mzxid = in.int64();
    znode.ctimeMillis = in.int64();
    znode.mtimeMillis = in.int64();
    znode.version = in.int32();
    znode.creations = in.int32();
    znode.aversion = in.int32();
    znode.owner = in.int64();
    znode.pzxid = in.int64();
    return znode;
  }

  private void readSeal(long checksum) throws IOException, DamageException {
    long at = in.offset();
    long stated = in.int64();
    expect(stated == checksum, at, "expected checksum 0x%x, found 0x%x", stated, checksum);
    String end = in.string();
    expect(end.equals(END), at, "expected a seal that ends in \"/\", found \"%s\"", end);
  }

  /** Reads two optional parts, which the remaining length identifies. Returns the digest. */
  private @Nullable SourceDigest readRest() throws IOException, DamageException {
    int digest = DIGEST_BYTES + SEAL_BYTES;
    int lastZxid = LAST_ZXID_BYTES + SEAL_BYTES;
    long at = in.offset();
    int left = in.peek(digest + lastZxid + 1).remaining();
    expect(
        left == 0 || left == digest || left == lastZxid || left == digest + lastZxid,
        at,
        "expected a digest, a last zxid or the end, found %d bytes",
        left);
    SourceDigest found = null;
    if (left >= digest) {
      found = SourceDigest.read(in.int64(), in);
      readSeal(in.checksum());
    }
    if (left == lastZxid || left == digest + lastZxid) {
      in.bytes(LAST_ZXID_BYTES);
      readSeal(in.checksum());
    }
    return found;
  }
}
