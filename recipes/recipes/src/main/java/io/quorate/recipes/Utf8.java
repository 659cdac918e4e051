package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;

/** Converts text to UTF-8 and back. Unlike {@link String}, it never replaces a character. */
final class Utf8 {
  private static final int REPLACEMENT = 0xFFFD;

  private Utf8() {}

  static byte[] encode(String text) {
    CharBuffer in = CharBuffer.wrap(text);
    try {
      ByteBuffer out = UTF_8.newEncoder().encode(in);
      byte[] bytes = new byte[out.remaining()];
      out.get(bytes);
      return bytes;
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "UTF-8 cannot store the unpaired surrogate at index " + in.position(), e);
    }
  }

  static String decode(byte[] bytes) {
    // This is much faster than a decoder, and marks each error with the replacement character.
    String text = new String(bytes, UTF_8);
    if (text.indexOf(REPLACEMENT) < 0) {
      return text;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      return UTF_8.newDecoder().decode(in).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the data is not UTF-8 at offset " + in.position(), e);
    }
  }
}
