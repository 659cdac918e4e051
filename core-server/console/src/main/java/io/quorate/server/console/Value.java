package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The data of a znode, made readable.
 *
 * @param format for example "JSON" or "text"
 * @param text for the eye: JSON is indented, and binary data is hexadecimal
 * @param data the bytes; null if they are too many to show or edit in full
 */
record Value(String format, String text, int bytes, boolean isText, byte @Nullable [] data) {
  static final int SHOWN_BYTES_MAX = 64 << 10;
  private static final int PREVIEW_CHARS_MAX = 80;
  private static final int BYTES_PER_LINE = 16;

  /** Deep JSON grows a lot when it is indented. Beyond this length, it counts as text. */
  private static final int INDENTED_CHARS_MAX = 4 * SHOWN_BYTES_MAX;

  static Value of(byte[] data) {
    boolean isComplete = data.length <= SHOWN_BYTES_MAX;
    byte[] whole = isComplete ? data : null;
    String text = textOf(data, SHOWN_BYTES_MAX);
    if (text == null) {
      return new Value("binary", hex(data), data.length, false, whole);
    }
    String json = isComplete ? indented(text) : null;
    if (json != null) {
      return new Value("JSON", json, data.length, true, whole);
    }
    String format = text.isEmpty() ? "empty" : "text";
    return new Value(format, text, data.length, true, whole);
  }

  /** Returns the beginning of a long text. */
  static String shortened(String text) {
    return text.length() > PREVIEW_CHARS_MAX ? text.substring(0, PREVIEW_CHARS_MAX) + "…" : text;
  }

  /** Returns one short line. */
  static String preview(byte[] data) {
    String text = textOf(data, PREVIEW_CHARS_MAX);
    return text == null
        ? data.length + " binary bytes"
        : text.replaceAll("\\s+", " ") + (data.length > PREVIEW_CHARS_MAX ? "…" : "");
  }

  /** Decodes the first bytes as UTF-8. Returns null if they are no text. */
  static @Nullable String textOf(byte[] data, int bytesMax) {
    int length = Math.min(data.length, bytesMax);
    CharBuffer text = CharBuffer.allocate(length);
    boolean isUtf8 =
        !UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(data, 0, length), text, length == data.length)
            .isError();
    text.flip();
    return isUtf8
            && text.chars().noneMatch(c -> Character.isISOControl(c) && "\t\n\r".indexOf(c) < 0)
        ? text.toString()
        : null;
  }

  /**
   * Returns null unless the text is one JSON object or array. Keeps each number as it is written.
   */
  private static @Nullable String indented(String text) {
    String stripped = text.strip();
    if (!stripped.startsWith("{") && !stripped.startsWith("[")) {
      return null;
    }
    DefaultPrettyPrinter printer =
        new DefaultPrettyPrinter(
                Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER))
            .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
    StringWriter out = new StringWriter();
    try (JsonParser parser = ConsoleJson.MAPPER.createParser(stripped);
        JsonGenerator generator =
            ConsoleJson.MAPPER.createGenerator(out).setPrettyPrinter(printer)) {
      do {
        if (parser.nextToken().isNumeric()) {
          generator.writeNumber(parser.getText());
        } else {
          generator.copyCurrentEvent(parser);
        }
      } while (!parser.getParsingContext().inRoot()
          && out.getBuffer().length() <= INDENTED_CHARS_MAX);
      generator.flush();
      return parser.nextToken() == null ? out.toString() : null;
    } catch (IOException e) {
      return null;
    }
  }

  private static String hex(byte[] data) {
    StringJoiner lines = new StringJoiner("\n");
    for (int at = 0; at < Math.min(data.length, SHOWN_BYTES_MAX); at += BYTES_PER_LINE) {
      int end = Math.min(data.length, at + BYTES_PER_LINE);
      lines.add(
          "%04x  %-47s  %s"
              .formatted(
                  at,
                  HexFormat.ofDelimiter(" ").formatHex(data, at, end),
                  new String(data, at, end - at, StandardCharsets.ISO_8859_1)
                      .replaceAll("[^ -~]", ".")));
    }
    return lines.toString();
  }
}
