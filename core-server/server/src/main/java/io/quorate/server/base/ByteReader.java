package io.quorate.server.base;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link ByteWriter}. For invalid bytes, all methods throw {@link
 * IllegalArgumentException}, and never allocate more memory than the remaining bytes justify.
 */
public final class ByteReader {
  private static final char REPLACEMENT = 0xFFFD;

  private final byte[] bytes;
  private final int end;
  private int at;

  public ByteReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Reads only the bytes in {@code [from, to)}. */
  public ByteReader(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.at = from;
    this.end = to;
  }

  /** Number of remaining bytes. */
  public int left() {
    return end - at;
  }

  /** Index of the next byte. */
  public int position() {
    return at;
  }

  /** Skips the next bytes if they are the same as those in {@code [from, to)}. */
  public boolean skipCopyOf(int from, int to) {
    int length = to - from;
    boolean same = length <= left() && Arrays.equals(bytes, from, to, bytes, at, at + length);
    at += same ? length : 0;
    return same;
  }

  public int readByte() {
    need(1);
    return bytes[at++];
  }

  /** 0 or 1. */
  public boolean readBoolean() {
    int value = readByte();
    if (value != 0 && value != 1) {
      throw malformed("a boolean is 0 or 1, found " + value);
    }
    return value == 1;
  }

  public int readInt() {
    need(Integer.BYTES);
    at += Integer.BYTES;
    return (int) ByteWriter.INT.get(bytes, at - Integer.BYTES);
  }

  public long readLong() {
    need(Long.BYTES);
    at += Long.BYTES;
    return (long) ByteWriter.LONG.get(bytes, at - Long.BYTES);
  }

  /** Reads an int count and the elements, which have at least {@code bytesEach} bytes each. */
  public <T> List<T> readList(int bytesEach, Function<ByteReader, T> element) {
    return readList(readInt(), bytesEach, element);
  }

  /** Reads elements without their count. */
  public <T> List<T> readList(int count, int bytesEach, Function<ByteReader, T> element) {
    if (count < 0 || (long) count * bytesEach > left()) {
      throw malformed("a count of " + count + " elements of " + bytesEach + " bytes or more");
    }
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.apply(this));
    }
    return elements;
  }

  public byte[] readRaw(int count) {
    need(count);
    byte[] value = Arrays.copyOfRange(bytes, at, at + count);
    at += count;
    return value;
  }

  public byte @Nullable [] readBytesOrNull() {
    int count = readInt();
    return count == -1 ? null : readRaw(count);
  }

  public byte[] readBytes() {
    return readRaw(readInt());
  }

  public String readString() {
    int count = readInt();
    if (count < 0) {
      return readCodeUnits(count);
    }
    need(count);
    int from = at;
    at += count;
    // This constructor is fast, but puts a replacement character in place of invalid bytes.
    String value = new String(bytes, from, count, StandardCharsets.UTF_8);
    return value.indexOf(REPLACEMENT) < 0 ? value : decodeUtf8(from, count);
  }

  /** Fails if there are more bytes. */
  public void expectEnd() {
    if (at != end) {
      throw malformed("the end was expected, found " + left() + " more bytes");
    }
  }

  /** An exception with the current position. */
  public IllegalArgumentException malformed(String problem) {
    return new IllegalArgumentException("at byte " + at + " of " + end + ": " + problem);
  }

  private String decodeUtf8(int from, int count) {
    try {
      // Unlike the constructor of String, a new decoder reports malformed input.
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes, from, count))
          .toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "at byte " + from + " of " + end + ": a string of " + count + " bytes is not UTF-8", e);
    }
  }

  private String readCodeUnits(int negated) {
    long units = -(long) negated;
    if (units * 2 > left()) {
      throw malformed(units + " code units, but " + left() + " bytes are left");
    }
    String string = ByteBuffer.wrap(readRaw((int) units * 2)).asCharBuffer().toString();
    if (ByteWriter.isWellFormed(string)) {
      throw malformed("code units for a string that UTF-8 expresses");
    }
    return string;
  }

  private void need(int count) {
    if (count < 0 || count > left()) {
      throw malformed(count + " bytes expected, " + left() + " left");
    }
  }
}
