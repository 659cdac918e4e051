package io.quorate.recipes.config.internal.format;

import java.util.ArrayList;
import java.util.List;

/**
 * A logical line of a properties file. A backslash continues a line, except in a comment.
 *
 * @param end the index of its line end, or the length of the text
 */
public record PropertyLine(int start, int end, boolean isComment) {
  /** Returns all lines of a text, including the empty ones. */
  public static List<PropertyLine> split(String text) {
    List<PropertyLine> lines = new ArrayList<>();
    for (int at = 0; at < text.length(); at += width(text, at)) {
      int start = at;
      boolean isBlank = true;
      boolean isComment = false;
      for (; !isEnd(text, at); at++) {
        char c = text.charAt(at);
        isComment |= isBlank && (c == '#' || c == '!');
        if (c == '\\' && !isComment) {
          isBlank &= isEnd(text, at + 1);
          at += width(text, at + 1);
        } else {
          isBlank &= " \t\f".indexOf(c) >= 0;
        }
      }
      lines.add(new PropertyLine(start, Math.min(at, text.length()), isComment));
    }
    return lines;
  }

  private static boolean isEnd(String text, int at) {
    return at >= text.length() || text.charAt(at) == '\r' || text.charAt(at) == '\n';
  }

  private static int width(String text, int at) {
    return text.startsWith("\r\n", at) ? 2 : 1;
  }
}
