package io.quorate.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.PropertyResourceBundle;
import java.util.function.UnaryOperator;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Turns the files and documents that people have saved into text. Libraries choose the charset:
 * SnakeYAML by the byte order mark, and the JDK between UTF-8 and ISO 8859-1.
 */
public final class SavedText {
  private static final String MARK = "\uFEFF";

  private SavedText() {}

  /** Returns the text of any bytes, without a byte order mark. */
  public static String decode(byte[] bytes) {
    Charset charset = charsetOf(bytes);
    return withoutMark(charset.equals(UTF_8) ? asBundle(bytes) : new String(bytes, charset));
  }

  /** Returns a text without its byte order mark. It must be UTF-8, or UTF-16 with that mark. */
  public static String decodeUnicode(byte[] bytes) throws CharacterCodingException {
    return withoutMark(charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
  }

  /** Returns whether {@link #decodeUnicode} accepts the bytes. */
  public static boolean isUnicode(byte[] bytes) {
    try {
      var unused = decodeUnicode(bytes);
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  public static boolean isUtf8(byte[] bytes) {
    return charsetOf(bytes).equals(UTF_8) && isUnicode(bytes);
  }

  /**
   * Changes a text, and keeps its encoding and its byte order mark. In data that is not Unicode,
   * each byte is one character.
   *
   * @throws CharacterCodingException if the result does not fit into that encoding
   */
  public static byte[] edit(byte[] bytes, UnaryOperator<String> change)
      throws CharacterCodingException {
    Charset charset = isUnicode(bytes) ? charsetOf(bytes) : ISO_8859_1;
    String whole = new String(bytes, charset);
    String text = withoutMark(whole);
    String changed = whole.substring(0, whole.length() - text.length()) + change.apply(text);
    if (changed.equals(whole)) {
      return bytes;
    }
    if (!charset.newEncoder().canEncode(changed)) {
      throw new CharacterCodingException();
    }
    return changed.getBytes(charset);
  }

  /** For a text whose format prescribes its encoding, such as JSON. */
  public static String withoutMark(String text) {
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  private static Charset charsetOf(byte[] bytes) {
    try (UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
      var unused = reader.read(new char[0]);
      return Charset.forName(reader.getEncoding());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The JDK offers its decoder only for properties, so the whole text becomes one property. */
  private static String asBundle(byte[] bytes) {
    String value =
        new String(bytes, ISO_8859_1)
            .replace("\\", "\\\\")
            .replace("\n", "\\n")
            .replace("\r", "\\r");
    // The last lines complete what would otherwise be a truncated character.
    byte[] file = ("text=|" + value + "\n\n\n").getBytes(ISO_8859_1);
    try {
      return new PropertyResourceBundle(new ByteArrayInputStream(file))
          .getString("text")
          .substring(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
