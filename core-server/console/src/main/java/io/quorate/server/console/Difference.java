package io.quorate.server.console;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/** Compares two values line by line. */
final class Difference {
  private static final int CONTEXT_LINES = 3;

  /** The time of a comparison grows with the square of this number. */
  private static final int LINES_MAX = 500;

  /** The limit for values that differ in few lines. */
  private static final int SIMILAR_LINES_MAX = 5_000;

  private Difference() {}

  /**
   * Returns a unified diff without the names of files. Each line begins with a blank, {@code -},
   * {@code +} or {@code @}. It is empty if the values are equal, and it says if it is incomplete.
   */
  static List<String> of(byte[] before, byte[] after) {
    if (Arrays.equals(before, after)) {
      return List.of();
    }
    List<String> old = linesOf(before);
    List<String> now = linesOf(after);
    int mismatch = Arrays.mismatch(old.toArray(), now.toArray());
    int commonLines = mismatch < 0 ? old.size() : mismatch;
    int start = Math.max(0, commonLines - CONTEXT_LINES);
    int linesMax = areSimilar(old, now) ? SIMILAR_LINES_MAX : LINES_MAX;
    List<String> oldPart = old.subList(start, Math.min(old.size(), start + linesMax));
    List<String> nowPart = now.subList(start, Math.min(now.size(), start + linesMax));
    List<String> diff =
        UnifiedDiffUtils.generateUnifiedDiff(
            "", "", oldPart, DiffUtils.diff(oldPart, nowPart), CONTEXT_LINES);
    List<String> lines = new ArrayList<>(diff.subList(Math.min(2, diff.size()), diff.size()));
    if (Math.max(before.length, after.length) > Value.SHOWN_BYTES_MAX
        || Math.max(old.size(), now.size()) > start + linesMax) {
      lines.add("@ The values are too long to compare in full. They may differ further.");
    } else if (lines.isEmpty()) {
      lines.add("@ The values differ only in their layout, such as the white space of JSON.");
    }
    return lines;
  }

  /**
   * Returns the lines of a diff with one sign as one short line. If no line has changed, returns
   * the beginning of the data.
   */
  static String preview(List<String> diff, String sign, byte[] data) {
    if (diff.stream().allMatch(line -> line.startsWith("@"))) {
      return Value.preview(data);
    }
    return Value.shortened(
        diff.stream()
            .filter(line -> line.startsWith(sign))
            .map(line -> line.substring(1).strip())
            .collect(Collectors.joining(" ")));
  }

  /** Returns whether a comparison ends soon. */
  private static boolean areSimilar(List<String> old, List<String> now) {
    AtomicInteger left = new AtomicInteger(LINES_MAX * LINES_MAX / 4);
    BiPredicate<String, String> isEqual =
        (one, other) -> {
          if (left.decrementAndGet() < 0) {
            throw new CancellationException();
          }
          return one.equals(other);
        };
    try {
      return Math.max(old.size(), now.size()) <= SIMILAR_LINES_MAX
          && DiffUtils.diff(old, now, isEqual) != null;
    } catch (CancellationException e) {
      return false;
    }
  }

  /** Keeps carriage returns and a last empty line, so that their changes show. */
  private static List<String> linesOf(byte[] data) {
    return data.length == 0 ? List.of() : List.of(Value.of(data).text().split("\n", -1));
  }
}
