package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Results.Result;
import java.util.List;
import java.util.Locale;

/** The bar chart of the README: how many times as fast as ZooKeeper Quorate is. */
final class Chart {
  /** The bars, if their workloads were measured. */
  private static final List<String> BARS =
      List.of(
          "reads-16x32",
          "mixed-16x32",
          "writes-16x32",
          "creates-16x32",
          "writes-16x1",
          "writes-1x1",
          "lock-one",
          "lock-ten",
          "config",
          "register",
          "queue-one");

  private static final int WIDTH = 820;
  private static final int BAR_X = 310;
  private static final int BAR_WIDTH_MAX = 330;
  private static final int ROW = 26;
  private static final int TOP = 44;

  private Chart() {}

  /** Returns an SVG. Its colours can be read on a white and on a black page. */
  static String of(Results results) {
    List<Result> bars =
        results.workloads().stream().filter(each -> BARS.contains(each.workload())).toList();
    double most = bars.stream().mapToDouble(Chart::ratio).max().orElse(1);
    double one = BAR_X + BAR_WIDTH_MAX / most;
    StringBuilder svg = new StringBuilder();
    int height = TOP + ROW * bars.size() + 8;
    add(
        svg,
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='14' fill='#6e7781'>%n",
        WIDTH,
        height);
    add(
        svg,
        "<text x='%d' y='20' font-weight='bold'>How many times as fast as" + " ZooKeeper</text>%n",
        BAR_X);
    for (int i = 0; i < bars.size(); i++) {
      Result bar = bars.get(i);
      int y = TOP + ROW * i;
      double width = BAR_WIDTH_MAX * ratio(bar) / most;
      add(
          svg,
          "<text x='%d' y='%d' text-anchor='end'>%s</text>%n",
          BAR_X - 10,
          y + 14,
          Workload.of(bar.workload()).title);
      add(
          svg,
          "<rect x='%d' y='%d' width='%.1f' height='18' rx='2' fill='#2f81f7'/>%n",
          BAR_X,
          y,
          width);
      add(
          svg,
          "<text x='%.1f' y='%d'><tspan font-weight='bold'>%.1f</tspan> (%,.0f/s)</text>%n",
          Math.max(BAR_X + width, one) + 8,
          y + 14,
          ratio(bar),
          bar.median(Side.QUORATE, Measured::perSecond));
    }
    add(
        svg,
        "<path d='M%.1f %dV%d' stroke='#d29922' stroke-width='2'/>%n",
        one,
        TOP - 6,
        height - 6);
    add(svg, "<text x='%.1f' y='%d' fill='#d29922'>ZooKeeper = 1</text>%n", one + 4, TOP - 6);
    return svg.append("</svg>\n").toString();
  }

  private static void add(StringBuilder svg, String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values));
  }

  private static double ratio(Result result) {
    Side other = result.rounds().containsKey(Side.ZOOKEEPER) ? Side.ZOOKEEPER : Side.CURATOR;
    return Results.median(result.ratios(other));
  }
}
