package io.quorate.recipes.config.internal.format;

import io.quorate.recipes.config.DocumentSyntaxException;

/** Finds the line and the column of an error in a document. */
final class SyntaxErrors {
  private SyntaxErrors() {}

  static DocumentSyntaxException at(String key, String text, int index, String problem) {
    String start = text.substring(0, index).replace("\r\n", "\n").replace('\r', '\n');
    int line = 1 + (int) start.chars().filter(c -> c == '\n').count();
    int column = start.length() - start.lastIndexOf('\n');
    return new DocumentSyntaxException(key, line, column, problem);
  }
}
