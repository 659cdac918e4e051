package io.quorate.server.console;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parameters of a request. An invalid one is an {@link HttpProblem}. */
record Query(Map<String, String> parameters) {
  /** A search takes time in proportion to this length times that of the searched text. */
  private static final int SEARCH_CHARS_MAX = 256;

  private static final int NAMES_MAX = 20;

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
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected a number for %s, found %s.".formatted(name, text));
    }
  }

  /** Returns the parameter {@code path}, or the root. */
  String path() {
    return valid(parameters.getOrDefault("path", ZnodePath.ROOT));
  }

  /** Returns the namespace to which the views are limited; the root for all. */
  String environment() {
    return valid(parameters.getOrDefault("environment", ZnodePath.ROOT));
  }

  boolean isInEnvironment(String path) {
    return ZnodePath.isInSubtree(path, environment());
  }

  /** Returns the root of a configuration. */
  String root() {
    return ConfigValues.valid(
        parameters.getOrDefault(
            "root", Attachments.absolute(environment(), ConfigZnodes.DEFAULT_ROOT)));
  }

  /** Reads a short list with commas. */
  List<String> names(String name) {
    List<String> names =
        Stream.of(text(name).split(",", -1))
            .map(String::strip)
            .filter(it -> !it.isEmpty())
            .toList();
    if (names.size() > NAMES_MAX) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected at most %d names for %s.", NAMES_MAX, name);
    }
    return names;
  }

  /** Returns the parameter {@code kind}; null if it is missing. */
  @Nullable RecipeKind kind() {
    try {
      return text("kind").isEmpty() ? null : RecipeKind.valueOf(text("kind"));
    } catch (IllegalArgumentException e) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected one of %s for kind, found %s."
              .formatted(List.of(RecipeKind.values()), text("kind")));
    }
  }

  static String valid(String path) {
    String problem = ZnodePath.problemWith(path);
    if (problem != null) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "%s is not a valid path: %s.".formatted(path, problem));
    }
    return path;
  }

  /** Whether a text contains a parameter, in upper or lower case. */
  boolean matches(String name, String text) {
    String wanted = lowerCase(text(name).strip());
    if (wanted.length() > SEARCH_CHARS_MAX) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected at most %d characters to search for, found %d."
              .formatted(SEARCH_CHARS_MAX, wanted.length()));
    }
    return wanted.isEmpty() || lowerCase(text).contains(wanted);
  }

  /** {@link String#toLowerCase} needs quadratic time for a word of capital sigmas. */
  private static String lowerCase(String text) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = Character.toLowerCase(chars[i]);
    }
    return new String(chars);
  }
}
