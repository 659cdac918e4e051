package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.internal.format.Documents;
import java.util.List;

/**
 * Fuzzes configuration values in each format. A value passes the check, or gets a syntax error with
 * a position. A reader lists the fields of any value without an exception.
 */
final class DocumentTarget implements FuzzTarget {
  static final List<String> NAMES = List.of("a.yml", "a.json", "a.properties", "a");

  private static final String YAML =
      """
      # a comment
      base: &base {size: 10, names: [a, "b\\u00e4"], when: 2001-12-14}
      pool:
        <<: *base
        ? [x, y]
        : !!binary aGk=
        text: |
          %s
      ---
      - !!set {a, b}
      - !!omap [a: 0x1f, b: 1.5e3, c: ~]
      - '%<s'
      """;

  /** Returns a choice from {@link #NAMES} and a document of that format, which contains a text. */
  static List<byte[]> seedsWith(String text) {
    String json = "{\"a.b\": [1, 2.5e3, {\"c\": null}], \"d\": \"" + text + "\"}";
    return List.of(
        FuzzInput.seed(YAML.formatted(text).getBytes(UTF_8), 0),
        FuzzInput.seed(YAML.formatted(text).getBytes(UTF_16), 0),
        FuzzInput.seed(json.getBytes(UTF_8), 1),
        FuzzInput.seed(("! a comment\na.b = 1\\\n  2\r\nc\\ \\u00e4:" + text).getBytes(UTF_8), 2),
        FuzzInput.seed(json.getBytes(UTF_8), 3),
        FuzzInput.seed(text.getBytes(UTF_8), 3));
  }

  @Override
  public List<byte[]> seeds() {
    return seedsWith("text");
  }

  /** Aliases can expand a short document up to the limits of the check. */
  @Override
  public long allocatedBytesMax() {
    return 16 * SMALL_BYTES;
  }

  @Override
  public boolean run(FuzzInput input) {
    String name = input.pick(NAMES);
    byte[] document = input.rest();
    Documents.valuesOf(name, document);
    try {
      Documents.check(name, "{\"a\": 1}".getBytes(UTF_8), document);
      return true;
    } catch (DocumentSyntaxException e) {
      assertThat(e.line()).as("line").isPositive();
      assertThat(e.column()).as("column").isPositive();
      return false;
    }
  }
}
