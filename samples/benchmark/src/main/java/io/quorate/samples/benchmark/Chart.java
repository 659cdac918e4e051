package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Results.Result;
import io.quorate.samples.benchmark.Workload.Group;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The bar chart of the README: how long an application waits with Quorate, ZooKeeper and etcd. */
final class Chart {
  private record Bar(Side side, String name, String colour) {}

  private static final List<Bar> BARS =
      List.of(
          new Bar(Side.QUORATE, "Quorate", "#2f81f7"),
          new Bar(Side.CURATOR, "ZooKeeper with Curator", "#d29922"),
          new Bar(Side.ETCD, "etcd with jetcd", "#8c959f"));

  private static final int WIDTH = 900;
  private static final int BAR_X = 330;
  private static final int BAR_WIDTH_MAX = 330;
  private static final int ROW = 17;
  private static final int JOB = ROW * BARS.size() + 12;
  private static final int TOP = 36;

  private Chart() {}

  /** Returns an SVG. Its colours can be read on a white and on a black page. */
  static String of(Results results) {
    List<Result> jobs =
        Stream.of(Group.NETWORK, Group.CACHED, Group.COLD)
            .flatMap(
                group ->
                    results.workloads().stream()
                        .filter(each -> Workload.of(each.workload()).group == group))
            .toList();
    if (jobs.isEmpty()) {
      throw new IllegalArgumentException(
          "the chart needs the workloads with a network. Run the benchmark with --targets first");
    }
    double longest =
        jobs.stream()
            .flatMapToDouble(job -> BARS.stream().mapToDouble(bar -> job.figure(bar.side())))
            .max()
            .orElseThrow();
    StringBuilder svg = new StringBuilder();
    add(
        svg,
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='14' fill='#6e7781'>%n",
        WIDTH,
        TOP + JOB * jobs.size());
    add(
        svg,
        "<text x='%d' y='20' text-anchor='middle' font-weight='bold'>Median wait with a round trip"
            + " of %d ms between the servers (shorter is better)</text>%n",
        WIDTH / 2,
        Network.ROUND_TRIP_MILLIS);
    for (int i = 0; i < jobs.size(); i++) {
      addJob(svg, jobs.get(i), TOP + JOB * i, longest);
    }
    return svg.append("</svg>\n").toString();
  }

  private static void addJob(StringBuilder svg, Result job, int top, double longest) {
    add(
        svg,
        "<text x='%d' y='%d' text-anchor='end'>%s</text>%n",
        BAR_X - 10,
        top + ROW + 12,
        Workload.of(job.workload()).title);
    int y = top;
    for (Bar bar : BARS) {
      double width = Math.max(1, BAR_WIDTH_MAX * job.figure(bar.side()) / longest);
      add(
          svg,
          "<rect x='%d' y='%d' width='%.1f' height='14' rx='2' fill='%s'/>%n",
          BAR_X,
          y,
          width,
          bar.colour());
      add(
          svg,
          "<text x='%.1f' y='%d' font-size='12'><tspan font-weight='bold'>%s</tspan> %s</text>%n",
          BAR_X + width + 8,
          y + 11,
          job.print(bar.side()),
          bar.name());
      y += ROW;
    }
  }

  private static void add(StringBuilder svg, String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values));
  }
}
