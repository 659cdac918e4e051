package io.quorate.samples.languages;

import java.nio.file.Path;
import java.util.Locale;

/** A folder of {@code samples/languages}. */
enum Language {
  SHELL("bash", ".sh"),
  PYTHON("python3", ".py"),
  NODE("node", ".mjs");

  static final Path ROOT = Path.of("..", "languages");

  final String interpreter;
  final String suffix;

  Language(String interpreter, String suffix) {
    this.interpreter = interpreter;
    this.suffix = suffix;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
