package io.quorate.server.config;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Numbers with a unit as people write them. The smallest unit counts as 1. */
public enum Quantity {
  NUMBER("a whole number", Map.of("", 1L)),
  SIZE(
      "a size with its unit (B, KiB, MiB, GiB)",
      Map.of("B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30)),
  DURATION(
      "a duration with its unit (ms, s, m, h)",
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L));

  private static final Pattern TEXT = Pattern.compile("([0-9](?:_?[0-9]){0,17})\\s*([A-Za-z]*)");

  private final String expected;

  @SuppressWarnings("ImmutableEnumChecker") // made by Map.of
  private final Map<String, Long> units;

  Quantity(String expected, Map<String, Long> units) {
    this.expected = expected;
    this.units = units;
  }

  /** Describes the form of the text, to follow the word "expected". */
  public String expected() {
    return expected;
  }

  /** Parses {@code 64MiB} and the like; {@link IllegalArgumentException} otherwise. */
  public long parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    Long unit = matcher.matches() ? units.get(matcher.group(2)) : null;
    if (unit == null) {
      throw new IllegalArgumentException("expected " + expected + ", found \"" + text + "\"");
    }
    long number = Long.parseLong(matcher.group(1).replace("_", ""));
    if (number > Long.MAX_VALUE / unit) {
      throw new IllegalArgumentException("\"" + text + "\" is too large");
    }
    return number * unit;
  }

  /** A text for {@link #parse}, in the largest unit that is exact. */
  public String print(long number) {
    Map.Entry<String, Long> unit =
        units.entrySet().stream()
            .filter(each -> each.getValue() == 1 || (number != 0 && number % each.getValue() == 0))
            .max(Map.Entry.comparingByValue())
            .orElseThrow();
    return String.format(Locale.ROOT, "%d%s", number / unit.getValue(), unit.getKey());
  }
}
