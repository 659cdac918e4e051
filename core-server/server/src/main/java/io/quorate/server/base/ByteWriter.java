package io.quorate.server.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes binary layouts, big-endian, into a growing array. {@link ByteReader} reads them. */
public final class ByteWriter {
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes;
  private int length;

  public ByteWriter(int initialCapacity) {
    bytes = new byte[Math.max(16, initialCapacity)];
  }

  /** Number of written bytes. */
  public int length() {
    return length;
  }

  public ByteWriter putByte(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  public ByteWriter putInt(int value) {
    reserve(4);
    setInt(length, value);
    length += 4;
    return this;
  }

  public ByteWriter putLong(long value) {
    reserve(8);
    LONG.set(bytes, length, value);
    length += 8;
    return this;
  }

  public ByteWriter putBoolean(boolean value) {
    return putByte(value ? 1 : 0);
  }

  public ByteWriter putLongs(long... values) {
    for (long value : values) {
      putLong(value);
    }
    return this;
  }

  /** Writes an int count and the elements. */
  public <T> ByteWriter putList(Collection<T> elements, Consumer<T> element) {
    putInt(elements.size());
    elements.forEach(element);
    return this;
  }

  /** Writes bytes without their count. */
  public ByteWriter putRaw(byte[] value) {
    return putRaw(value, 0, value.length);
  }

  /** Writes the count and the bytes of another writer. */
  public ByteWriter putContent(ByteWriter other) {
    return putInt(other.length).putRaw(other.bytes, 0, other.length);
  }

  public ByteWriter putRaw(byte[] value, int offset, int count) {
    reserve(count);
    System.arraycopy(value, offset, bytes, length, count);
    length += count;
    return this;
  }

  /** Writes an int count and the bytes; -1 for null. */
  public ByteWriter putBytes(byte @Nullable [] value) {
    if (value == null) {
      return putInt(-1);
    }
    return putInt(value.length).putRaw(value);
  }

  /**
   * Writes an int n and n bytes of UTF-8. A string with an unpaired surrogate is not valid in
   * UTF-8. It becomes an int -n and n UTF-16 code units.
   */
  public ByteWriter putString(String value) {
    byte[] utf8 = utf8OrNull(value);
    if (utf8 == null) {
      putInt(-value.length());
      for (int i = 0; i < value.length(); i++) {
        putByte(value.charAt(i) >>> 8).putByte(value.charAt(i));
      }
      return this;
    }
    return putBytes(utf8);
  }

  /** Overwrites an int. */
  public void setInt(int at, int value) {
    INT.set(bytes, at, value);
  }

  /** Returns the written bytes, perhaps without a copy. Do not overwrite them afterwards. */
  public byte[] toBytes() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  /** A copy of the written bytes in {@code [from, to)}. */
  public byte[] toBytes(int from, int to) {
    Invariant.check(to <= length, "%d bytes asked for, %d written", to, length);
    return Arrays.copyOfRange(bytes, from, to);
  }

  /** Discards the written bytes. */
  public void reset() {
    length = 0;
  }

  /** Whether a string has no unpaired surrogates, for which UTF-8 has no bytes. */
  public static boolean isWellFormed(String value) {
    return utf8OrNull(value) != null;
  }

  /** Returns the UTF-8 of a string, or null unless it {@linkplain #isWellFormed is well formed}. */
  public static byte @Nullable [] utf8OrNull(String value) {
    byte[] utf8 = value.getBytes(UTF_8);
    // The compiler drops this loop for Latin-1 strings, which have no surrogates.
    for (int i = 0; i < value.length(); i++) {
      if (Character.isSurrogate(value.charAt(i))) {
        // The encoder replaces an unpaired one by a question mark.
        return new String(utf8, UTF_8).equals(value) ? utf8 : null;
      }
    }
    return utf8;
  }

  /** Grows once for {@code count} more bytes, if there is no room for them. */
  public void reserve(int count) {
    if (bytes.length - length < count) {
      grow(count);
    }
  }

  private void grow(int count) {
    long wanted = Math.max((long) bytes.length * 2, (long) length + count);
    Invariant.check(
        (long) length + count <= Integer.MAX_VALUE - 8, "a layout beyond 2 GiB: %d", wanted);
    bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, Integer.MAX_VALUE - 8));
  }
}
