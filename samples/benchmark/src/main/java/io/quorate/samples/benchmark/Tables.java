package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Results.Result;
import io.quorate.samples.benchmark.Workload.Group;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results as Markdown: a table for each group of workloads. */
final class Tables {
  private Tables() {}

  static String of(Results results) {
    return results.conditions()
        + "\n"
        + Arrays.stream(Group.values())
            .map(group -> table(group, results))
            .collect(Collectors.joining());
  }

  private static String table(Group group, Results results) {
    List<Result> rows =
        results.workloads().stream()
            .filter(each -> Workload.of(each.workload()).group == group)
            .toList();
    if (rows.isEmpty()) {
      return "";
    }
    List<Side> sides =
        Arrays.stream(Side.values())
            .filter(side -> rows.stream().anyMatch(row -> row.rounds().containsKey(side)))
            .toList();
    List<String> heads = new ArrayList<>(List.of(""));
    sides.forEach(side -> heads.add(side.title));
    if (!group.measuresPause()) {
      heads.addAll(List.of("median ms", "99% ms", "CPU s per million"));
    }
    List<List<String>> lines = new ArrayList<>();
    lines.add(heads);
    lines.add(Collections.nCopies(heads.size(), "---"));
    rows.forEach(row -> lines.add(cells(group, row, sides)));
    return "\n**"
        + group.title
        + "**\n\n"
        + lines.stream()
            .map(line -> "| " + String.join(" | ", line) + " |\n")
            .collect(Collectors.joining());
  }

  private static List<String> cells(Group group, Result row, List<Side> sides) {
    Stream<String> results =
        sides.stream().map(side -> row.rounds().containsKey(side) ? result(group, row, side) : "");
    Stream<String> details =
        group.measuresPause()
            ? Stream.empty()
            : Stream.of(
                details(row, sides, "%.2f", each -> each.medianNanos() / 1e6),
                details(row, sides, "%.1f", each -> each.slowNanos() / 1e6),
                details(row, sides, "%.0f", each -> each.cpuNanos() / 1e3 / each.count()));
    return Stream.of(Stream.of(Workload.of(row.workload()).title), results, details)
        .flatMap(cells -> cells)
        .toList();
  }

  private static String result(Group group, Result row, Side side) {
    String result =
        group.measuresPause()
            ? String.format(
                Locale.ROOT,
                "%.1f s, %.0f failed",
                row.median(side, each -> each.longestNanos() / 1e9),
                row.median(side, Measured::failed))
            : String.format(Locale.ROOT, "%,.0f/s", row.median(side, Measured::perSecond));
    return side == group.subject() || side == Side.LIMIT
        ? result
        : result + ratio(group.subject(), row.ratios(side));
  }

  private static String ratio(Side subject, List<Double> rounds) {
    return String.format(
        Locale.ROOT,
        ", %s %.1fx (%.1f to %.1f)",
        subject.title,
        Results.median(rounds),
        Collections.min(rounds),
        Collections.max(rounds));
  }

  /** Returns the medians of all services, in the order of the columns. */
  private static String details(
      Result row, List<Side> sides, String format, ToDoubleFunction<Measured> value) {
    return sides.stream()
        .filter(side -> side != Side.LIMIT)
        .map(side -> String.format(Locale.ROOT, format, row.median(side, value)))
        .collect(Collectors.joining(", "));
  }
}
