package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of ZooKeeper's records from a stream, and computes their checksum. The format is
 * the same as in the client protocol. A damaged length cannot make it allocate much memory.
 */
final class RecordInput {
  private final InputStream in;
  private final Adler32 checksum = new Adler32();
  private long offset;

  /**
   * @param in must support {@link InputStream#mark}
   */
  RecordInput(InputStream in) {
    this.in = in;
  }

  /** Returns the number of bytes read so far. */
  long offset() {
    return offset;
  }

  /** Returns the Adler-32 checksum of all bytes read so far. */
  long checksum() {
    return checksum.getValue();
  }

  /** Returns the next bytes without consuming them; fewer than {@code max} at the end. */
  ByteBuffer peek(int max) throws IOException {
    in.mark(max);
    byte[] next = in.readNBytes(max);
    in.reset();
    return ByteBuffer.wrap(next);
  }

  byte[] bytes(int count) throws IOException, DamageException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new DamageException(
          offset, "expected %d bytes, found %d at the end of the file", count, bytes.length);
    }

    offset += bytes.length;
    checksum.update(bytes);
    return bytes;
  }

  /** Skips bytes, which the checksum then lacks. */
  void skip(long count) throws IOException {
    in.skipNBytes(count);
    offset += count;
  }

  int int32() throws IOException, DamageException {
    return ByteBuffer.wrap(bytes(Integer.BYTES)).getInt();
  }

  long int64() throws IOException, DamageException {
    return ByteBuffer.wrap(bytes(Long.BYTES)).getLong();
  }

  byte @Nullable [] buffer() throws IOException, DamageException {
    long at = offset;
    int length = int32();
    if (length < -1) {
      throw new DamageException(at, "expected a length from -1, found %d", length);
    }
    return length == -1 ? null : bytes(length);
  }

  String string() throws IOException, DamageException {
    byte[] bytes = buffer();
    return bytes == null ? "" : new String(bytes, UTF_8);
  }

  /** Reads the path of a znode below the root. */
  String childPath() throws IOException, DamageException {
    long at = offset;
    String path = string();
    if (!path.startsWith(ZnodePath.ROOT) || path.equals(ZnodePath.ROOT)) {
      throw new DamageException(at, "expected a path below the root, found \"%s\"", path);
    }
    return path;
  }

  /** Reads the size of a list; 0 for null. */
  int count() throws IOException, DamageException {
    long at = offset;
    int count = int32();
    if (count < -1) {
      throw new DamageException(at, "expected a count from -1, found %d", count);
    }
    return Math.max(0, count);
  }

  /** Reads an access control list. Like in ZooKeeper, an empty list allows everything. */
  List<Acl> acl() throws IOException, DamageException {
    Set<Acl> entries = new LinkedHashSet<>();
    int count = count();
    for (int i = 0; i < count; i++) {
      entries.add(new Acl(int32(), new Identity(string(), string())));
    }
    return count == 0 ? Acl.OPEN : List.copyOf(entries);
  }
}
