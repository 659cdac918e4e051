package io.quorate.recipes.config.internal.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

/** Replaces strings in a valid document, and keeps the rest of its text. */
public final class DocumentStrings {
  private static final JsonFactory JSON = new JsonFactory();

  /** Other white space of Unicode is a part of a value. */
  private static final String YAML_SPACE = " \t\r\n\u0085\u2028\u2029";

  private static final Pattern JSON_STRING =
      Pattern.compile("[ \\t\\r\\n]*+\"[^\"\\\\\\x00-\\x20]*+\"[ \\t\\r\\n]*+");

  private final String text;
  private final UnaryOperator<String> change;
  private final StringBuilder result = new StringBuilder();
  private int copied;

  private DocumentStrings(String text, UnaryOperator<String> change) {
    this.text = text;
    this.change = change;
  }

  /** {@code change} gets and returns strings without quotes and escapes. */
  public static String replace(Documents.Format format, String text, UnaryOperator<String> change) {
    String unmarked = SavedText.withoutMark(text);
    if (!unmarked.equals(text)) {
      // The parser of YAML would skip a second mark, and then count from there.
      return replace(format, unmarked.replaceFirst("^\\uFEFF++", ""), change);
    }
    DocumentStrings document = new DocumentStrings(text, change);
    try {
      switch (format) {
        case JSON -> document.inJson();
        case YAML -> document.inYaml();
        case PROPERTIES -> document.inProperties();
        case TEXT -> document.inText();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return document.result + text.substring(document.copied);
  }

  private void inText() throws IOException {
    if (JSON_STRING.matcher(text).matches()) {
      inJson(); // one string, as Json.of(String.class) stores it
    } else {
      visit(0, text.length(), text, changed -> changed);
    }
  }

  private void inJson() throws IOException {
    try (JsonParser in = JSON.createParser(text.toCharArray())) {
      while (in.nextToken() != null) {
        if (in.hasToken(JsonToken.VALUE_STRING)) {
          int start = (int) in.currentTokenLocation().getCharOffset();
          String value = in.getText();
          visit(
              start,
              (int) in.currentLocation().getCharOffset(),
              value,
              changed -> quote(changed, false));
        }
      }
    }
  }

  private void inYaml() {
    ScannerImpl in = new ScannerImpl(new StreamReader(text), new LoaderOptions());
    while (!in.checkToken(Token.ID.StreamEnd)) {
      if (in.getToken() instanceof ScalarToken scalar
          && Documents.ENCRYPTED.matcher(scalar.getValue()).find()) {
        int start = text.offsetByCodePoints(0, scalar.getStartMark().getIndex());
        int end = text.offsetByCodePoints(0, scalar.getEndMark().getIndex());
        // A block scalar includes its line ends.
        while (YAML_SPACE.indexOf(text.charAt(end - 1)) >= 0) {
          end--;
        }
        int next = end;
        while (next < text.length() && YAML_SPACE.indexOf(text.charAt(next)) >= 0) {
          next++;
        }
        // The parser allows no tab after a quote.
        String space = text.substring(end, next).replace('\t', ' ');
        visit(start, next, scalar.getValue(), changed -> quote(changed, true) + space);
      }
    }
  }

  private void inProperties() {
    for (PropertyLine line : PropertyLine.split(text)) {
      Properties entry = Documents.properties(text.substring(line.start(), line.end()));
      for (String key : entry.stringPropertyNames()) {
        visit(
            line.start(),
            line.end(),
            entry.getProperty(key),
            changed ->
                escape(key, " =:#!")
                    + "="
                    + (changed.startsWith(" ") ? "\\" : "")
                    + escape(changed, ""));
      }
    }
  }

  private void visit(int start, int end, String value, UnaryOperator<String> syntax) {
    String changed = change.apply(value);
    if (!changed.equals(value)) {
      result.append(text, copied, start).append(syntax.apply(changed));
      copied = end;
    }
  }

  private static String quote(String value, boolean isYaml) {
    // YAML does not allow escaped surrogates.
    return value
        .codePoints()
        .mapToObj(
            c ->
                isYaml && c > Character.MAX_VALUE
                    ? "\\U%08x".formatted(c)
                    : escape(Character.toString(c), "\""))
        .collect(Collectors.joining("", "\"", "\""));
  }

  /** Returns ASCII, with the escapes that all three formats share. */
  private static String escape(String value, String special) {
    StringBuilder escaped = new StringBuilder();
    for (char c : value.toCharArray()) {
      if (c < ' ' || c > '~') {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        escaped.append(c == '\\' || special.indexOf(c) >= 0 ? "\\" : "").append(c);
      }
    }
    return escaped.toString();
  }
}
