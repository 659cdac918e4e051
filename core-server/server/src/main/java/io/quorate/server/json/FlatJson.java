package io.quorate.server.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes an object as one line of JSON. Unlike {@link JsonLine}, it loads few classes, so the node
 * thread may call it.
 */
public final class FlatJson {
  private static final JsonFactory FACTORY = newFactory();

  private FlatJson() {}

  static JsonFactory newFactory() {
    return new JsonFactory().setCharacterEscapes(new ControlEscapes());
  }

  /** Writes fields whose values are strings, numbers or lists of them. */
  public static String of(Map<String, ?> fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      for (Map.Entry<String, ?> field : fields.entrySet()) {
        if (field.getValue() instanceof List<?> list) {
          json.writeArrayFieldStart(field.getKey());
          for (Object element : list) {
            json.writeObject(element);
          }
          json.writeEndArray();
        } else {
          json.writeObjectField(field.getKey(), field.getValue());
        }
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /** Text from a client must not begin a line of the audit log, or control a terminal. */
  private static final class ControlEscapes extends CharacterEscapes {
    @Override
    public int[] getEscapeCodesForAscii() {
      return standardAsciiEscapesForJSON();
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int c) {
      return switch (Character.getType(c)) {
        case Character.CONTROL,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR,
            Character.SURROGATE ->
            new SerializedString("\\u" + HexFormat.of().toHexDigits((char) c));
        default -> null;
      };
    }
  }
}
