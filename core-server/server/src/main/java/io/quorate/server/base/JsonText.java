package io.quorate.server.base;

import java.util.HexFormat;

/** Writes strings of JSON (RFC 8259). */
public final class JsonText {
  private JsonText() {}

  /** Returns the text in quotes. The result is one line, whatever the text contains. */
  public static String quote(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean endsLine = c == '\u2028' || c == '\u2029';
      if (Character.isISOControl(c)
          || endsLine
          || c == '"'
          || c == '\\'
          || Character.isSurrogate(c)) {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
