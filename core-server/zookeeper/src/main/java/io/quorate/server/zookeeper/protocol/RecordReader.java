package io.quorate.server.zookeeper.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a record in order.
 *
 * <p>Numbers are big-endian. Buffers and strings start with their length, lists with their count,
 * and -1 stands for null. All methods throw an {@link IllegalArgumentException} if a value is
 * invalid. They check lengths and counts before they allocate memory.
 */
final class RecordReader {
  /** The size of the shortest element of a list. */
  private static final int ELEMENT_BYTES_MIN = 4;

  private final ByteBuffer in;

  RecordReader(ByteBuffer in) {
    this.in = in;
  }

  int int32() {
    return need(Integer.BYTES).getInt();
  }

  long int64() {
    return need(Long.BYTES).getLong();
  }

  boolean bool() {
    return need(1).get() != 0;
  }

  boolean hasMore() {
    return in.hasRemaining();
  }

  /** Returns the rest of the record, with a shared position. */
  ByteBuffer rest() {
    return in;
  }

  private ByteBuffer need(int bytes) {
    if (in.remaining() < bytes) {
      throw new IllegalArgumentException(
          "expected a field of " + bytes + " bytes, found " + in.remaining());
    }
    return in;
  }

  byte @Nullable [] buffer() {
    int length = int32();
    if (length == -1) {
      return null;
    }
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException(
          "expected a length from -1 to " + in.remaining() + ", found " + length);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Reads a string. Null becomes an empty string. */
  String string() {
    byte[] bytes = buffer();
    return bytes == null ? "" : new String(bytes, UTF_8);
  }

  /** Reads a string that must not be null. */
  String presentString() {
    return requirePresent().string();
  }

  /** Reads a list. Like in ZooKeeper, null and any negative count become an empty list. */
  <T> List<T> list(Supplier<T> element) {
    int count = int32();
    if (count < 0) {
      return List.of();
    }
    if (count > in.remaining() / ELEMENT_BYTES_MIN) {
      throw new IllegalArgumentException(
          "expected at most " + in.remaining() / ELEMENT_BYTES_MIN + " elements, found " + count);
    }
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.get());
    }
    return elements;
  }

  List<String> strings() {
    return list(this::string);
  }

  /** Checks that the next value is not null, without reading it. */
  RecordReader requirePresent() {
    if (need(Integer.BYTES).getInt(in.position()) == -1) {
      throw new IllegalArgumentException("expected a value, found null");
    }
    return this;
  }

  /** Reads an ACL. The usual one is shared, because a multi can have 20,000 of them. */
  List<Acl> acl() {
    List<Acl> acl = list(() -> new Acl(int32(), aclIdentity()));
    return acl.equals(Acl.OPEN) ? Acl.OPEN : acl;
  }

  /** Reads an identity. Only {@code auth} needs no id. */
  private Identity aclIdentity() {
    String scheme = string();
    if (scheme.equals(Identity.AUTH)) {
      string(); // has no effect, and often contains a password, which must not reach the log
      return new Identity(scheme, "");
    }
    return new Identity(scheme, scheme.isEmpty() ? string() : presentString());
  }
}
