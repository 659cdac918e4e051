package io.quorate.server.console;

import io.quorate.data.ZnodePath;
import java.util.Locale;
import java.util.Map;

/** The parameters of a request. An invalid one is a {@link Problem}. */
record Query(Map<String, String> parameters) {
  /** Returns an empty text for a missing parameter. */
  String text(String name) {
    return parameters.getOrDefault(name, "");
  }

  /** Reads a number in decimal or with {@code 0x}. */
  long number(String name, long otherwise) {
    String text = text(name).strip();
    try {
      return text.isEmpty() ? otherwise : Long.decode(text);
    } catch (NumberFormatException e) {
      throw new Problem("Expected a number for %s, found %s.".formatted(name, text));
    }
  }

  /** Returns the parameter {@code path}, or the root. */
  String path() {
    return valid(parameters.getOrDefault("path", ZnodePath.ROOT));
  }

  static String valid(String path) {
    String problem = ZnodePath.problemWith(path);
    if (problem != null) {
      throw new Problem("%s is not a valid path: %s.".formatted(path, problem));
    }
    return path;
  }

  /** Whether a text contains a parameter, in upper or lower case. */
  boolean matches(String name, String text) {
    String wanted = text(name).strip().toLowerCase(Locale.ROOT);
    return wanted.isEmpty() || text.toLowerCase(Locale.ROOT).contains(wanted);
  }
}
