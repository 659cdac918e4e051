package io.quorate.server.console;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Compares two values line by line. */
final class Difference {
  private static final int CONTEXT_LINES = 3;

  /** The time of a comparison grows with the square of this number. */
  private static final int LINES_MAX = 2_000;

  private Difference() {}

  /**
   * Returns a unified diff without the names of files. Each line begins with a blank, {@code -},
   * {@code +} or {@code @}. It is empty if the values are equal.
   */
  static List<String> of(byte[] before, byte[] after) {
    if (Arrays.equals(before, after)) {
      return List.of();
    }
    List<String> lines = of(Value.of(before).text(), Value.of(after).text());
    return lines.isEmpty()
        ? List.of("@ The values differ only in a part that the console does not show.")
        : lines;
  }

  /** Keeps carriage returns and a last empty line, so that their changes show. */
  private static List<String> linesOf(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("\n", -1));
  }

  private static List<String> of(String before, String after) {
    List<String> old = linesOf(before);
    List<String> now = linesOf(after);
    if (Math.max(old.size(), now.size()) > LINES_MAX) {
      return Stream.concat(old.stream().map("-"::concat), now.stream().map("+"::concat)).toList();
    }
    return UnifiedDiffUtils.generateUnifiedDiff(
            "", "", old, DiffUtils.diff(old, now), CONTEXT_LINES)
        .stream()
        .skip(2)
        .toList();
  }
}
