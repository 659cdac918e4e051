package io.quorate.recipes.queue.internal;

import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The data of an item's znode, which never changes. It has the version byte 1, then the id and the
 * key, and then the payload. Each text has a length of two bytes, which is 0 if it is missing.
 *
 * @param id the id that the producer has chosen; null if it has chosen none
 */
public record Envelope(@Nullable String id, @Nullable String key, byte[] payload) {
  private static final byte VERSION = 1;

  public byte[] encode() {
    byte[] idBytes = bytes(id);
    byte[] keyBytes = bytes(key);
    return ByteBuffer.allocate(5 + idBytes.length + keyBytes.length + payload.length)
        .put(VERSION)
        .putShort((short) idBytes.length)
        .put(idBytes)
        .putShort((short) keyBytes.length)
        .put(keyBytes)
        .put(payload)
        .array();
  }

  /**
   * @throws CodecException if no producer of this version has written the data
   */
  static Envelope decode(byte[] data) {
    ByteBuffer in = ByteBuffer.wrap(data);
    try {
      if (in.get() == VERSION) {
        return new Envelope(
            text(in), text(in), Arrays.copyOfRange(data, in.position(), data.length));
      }
    } catch (BufferUnderflowException e) {
      throw new CodecException("The znode is too short for an item.", e);
    }
    throw new CodecException(
        "The znode is no item, or a newer library has put it. Its first byte is " + data[0] + ".",
        null);
  }

  /** As {@link #decode}, but other data counts as a payload, so that people can look at it. */
  static Envelope forDisplay(byte @Nullable [] data) {
    byte[] all = data == null ? new byte[0] : data;
    try {
      return decode(all);
    } catch (CodecException e) {
      return new Envelope(null, null, all);
    }
  }

  private static byte[] bytes(@Nullable String text) {
    return text == null ? new byte[0] : Codec.TEXT.encode(text);
  }

  private static @Nullable String text(ByteBuffer in) {
    byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return bytes.length == 0 ? null : Codec.TEXT.decode(bytes);
  }
}
