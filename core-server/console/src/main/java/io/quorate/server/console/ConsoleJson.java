package io.quorate.server.console;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.web.HttpProblem;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads and writes records. Zxids and session ids are texts, because JavaScript rounds longs. */
final class ConsoleJson {
  /** Unknown fields may come from a newer release on another server. */
  static final ObjectMapper MAPPER =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private ConsoleJson() {}

  static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the body of a request, or throws an {@link HttpProblem}. */
  static <T> T parse(byte[] json, Class<T> type) {
    try {
      T value = MAPPER.readValue(json, type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      // The message of the parser could quote the data.
    }
    throw HttpProblem.Code.INVALID_REQUEST.because("Expected JSON with the fields of this method.");
  }

  /** Reads JSON that a server has written. */
  static <T> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
