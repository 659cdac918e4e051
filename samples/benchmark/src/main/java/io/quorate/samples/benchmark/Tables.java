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
  /** A column with a figure of all services. */
  private record Detail(String head, String format, ToDoubleFunction<Measured> value) {}

  private static final Detail MEDIAN =
      new Detail("median ms", "%.2f", each -> each.medianNanos() / 1e6);
  private static final Detail SLOW = new Detail("99% ms", "%.1f", each -> each.slowNanos() / 1e6);
  private static final Detail LONGEST =
      new Detail("longest ms", "%.1f", each -> each.longestNanos() / 1e6);
  private static final Detail CPU =
      new Detail("CPU s per million", "%.0f", each -> each.cpuNanos() / 1e3 / each.count());

  private Tables() {}

  static String of(Results results) {
    String roundTrip =
        results.roundTripNanos() == 0
            ? ""
            : String.format(
                Locale.ROOT,
                "\nThe measured round trip of the network is %.2f ms.\n",
                results.roundTripNanos() / 1e6);
    return results.conditions()
        + "\n"
        + roundTrip
        + Arrays.stream(Group.values())
            .map(group -> table(group, results))
            .collect(Collectors.joining());
  }

  private static String table(Group group, Results results) {
    List<Result> rows =
        results.workloads().stream()
            .filter(each -> Workload.of(each.workload()).group == group)
            .toList();
    List<Side> sides =
        Arrays.stream(Side.values())
            .filter(side -> rows.stream().anyMatch(row -> row.rounds().containsKey(side)))
            .toList();
    List<String> heads = new ArrayList<>(List.of(""));
    sides.forEach(side -> heads.add(side.title));
    details(group).forEach(each -> heads.add(each.head()));
    return markdown(
        group.title, heads, rows.stream().map(row -> cells(group, row, sides)).toList());
  }

  /** Returns a table with a title, or nothing if it has no rows. */
  static String markdown(String title, List<String> heads, List<List<String>> rows) {
    if (rows.isEmpty()) {
      return "";
    }
    List<List<String>> lines = new ArrayList<>();
    lines.add(heads);
    lines.add(Collections.nCopies(heads.size(), "---"));
    lines.addAll(rows);
    return "\n**"
        + title
        + "**\n\n"
        + lines.stream()
            .map(line -> "| " + String.join(" | ", line) + " |\n")
            .collect(Collectors.joining());
  }

  private static List<Detail> details(Group group) {
    if (group == Group.ASK) {
      return List.of(
          new Detail("longest s", "%.2f", each -> each.longestNanos() / 1e9),
          new Detail("ms per reader", "%.2f", each -> each.nanos() / 1e6 / each.count()),
          new Detail("CPU ms per reader", "%.2f", each -> each.cpuNanos() / 1e6 / each.count()));
    }
    if (group == Group.BACKLOG) {
      return List.of(
          new Detail("lock: median ms", "%.1f", MEDIAN.value()),
          new Detail("heap of a server, bytes per item", "%.0f", Measured::heapBytes));
    }
    if (group == Group.QUEUE || group == Group.QUEUE_IDLE) {
      return List.of(); // PostgreSQL has many processes, whose time is unknown.
    }
    return switch (group.unit) {
      // The round of a busy lock cancels its longest waits, which would distort these columns.
      case RATE -> group.isBusy() ? List.of() : List.of(MEDIAN, SLOW, CPU);
      case LATENCY -> List.of(SLOW, CPU);
      case MEAN -> List.of(SLOW, LONGEST, CPU);
      case LONGEST_WAIT -> List.of(MEDIAN);
      case DURATION ->
          List.of(
              new Detail("lock: median ms", "%.0f", MEDIAN.value()),
              new Detail("lock: longest ms", "%.0f", LONGEST.value()),
              new Detail("CPU s", "%.1f", each -> each.cpuNanos() / 1e9));
      case PAUSE, HEAP, SHARE -> List.of();
    };
  }

  private static List<String> cells(Group group, Result row, List<Side> sides) {
    Stream<String> results =
        sides.stream().map(side -> row.rounds().containsKey(side) ? result(group, row, side) : "");
    Stream<String> details = details(group).stream().map(each -> cell(row, sides, each));
    return Stream.of(Stream.of(Workload.of(row.workload()).title), results, details)
        .flatMap(cells -> cells)
        .toList();
  }

  private static String result(Group group, Result row, Side side) {
    String result = row.print(side);
    if (group.unit == Workload.Unit.PAUSE) {
      result += String.format(Locale.ROOT, ", %.0f failed", row.median(side, Measured::failed));
    }
    return side == group.subject() || side == Side.LIMIT || group.hasSickDisks()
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
  private static String cell(Result row, List<Side> sides, Detail detail) {
    return sides.stream()
        .filter(side -> side != Side.LIMIT)
        .map(side -> String.format(Locale.ROOT, detail.format(), row.median(side, detail.value())))
        .collect(Collectors.joining(", "));
  }
}
