package io.quorate.server.cli.shell;

import org.jline.reader.CompletingParsedLine;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;

/**
 * Splits a line of the shell into words. Unlike JLine's own parser, it escapes the quotes in a
 * completed name, so that it can read the line again.
 */
final class ShellParser extends DefaultParser {
  ShellParser() {
    setEofOnUnclosedQuote(true);
  }

  @Override
  public ParsedLine parse(String line, int cursor, ParseContext context) {
    CompletingParsedLine parsed = (CompletingParsedLine) super.parse(line, cursor, context);
    return new ArgumentList(
        line,
        parsed.words(),
        parsed.wordIndex(),
        parsed.wordCursor(),
        parsed.cursor(),
        null,
        parsed.rawWordCursor(),
        parsed.rawWordLength()) {
      @Override
      public CharSequence escape(CharSequence candidate, boolean complete) {
        return candidate.toString().replaceAll("[\\p{javaWhitespace}'\"\\\\]", "\\\\$0");
      }
    };
  }
}
