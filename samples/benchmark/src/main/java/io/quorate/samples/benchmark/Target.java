package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Results.Result;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A result that Quorate should reach.
 *
 * @param rivals the ratio to the fastest of them counts; empty if Quorate's own figure counts
 * @param goal the lowest ratio, or the highest figure; {@link #NO_WORSE} if there is no number
 */
record Target(String workload, List<Side> rivals, double goal) {
  /** The reader compares the result with that of the previous release. */
  private static final double NO_WORSE = 0;

  private static final List<Side> BOTH = List.of(Side.CURATOR, Side.ETCD);
  private static final List<Side> REDISSON = List.of(Side.REDISSON);
  private static final List<Side> QUEUES = List.of(Side.RABBITMQ, Side.DB_SCHEDULER, Side.CURATOR);
  private static final List<Side> KAZOO = List.of(Side.KAZOO);
  private static final List<Side> ZOOKEEPER = List.of(Side.ZOOKEEPER);

  private static final Set<Workload.Group> LONG =
      Set.of(
          Workload.Group.ORDERS,
          Workload.Group.QUEUE,
          Workload.Group.QUEUE_IDLE,
          Workload.Group.FLEET,
          Workload.Group.ASK,
          Workload.Group.RESTART);

  private static final List<Target> ALL =
      List.of(
          new Target("lock-follower", BOTH, 1.5),
          new Target("lock-cold", BOTH, 1.3),
          new Target("lock-paced", BOTH, 1),
          new Target("lock-leader", BOTH, 1.05),
          new Target("lock-new", BOTH, 1.5),
          new Target("hand-over", BOTH, 1.5),
          new Target("hand-over-cold", BOTH, NO_WORSE),
          new Target("notify", BOTH, 1.5),
          new Target("lock-cached", List.of(Side.CURATOR), 100),
          new Target("lock-192", REDISSON, 1.5),
          new Target("lock-960", REDISSON, 4),
          new Target("lock-work", REDISSON, NO_WORSE),
          new Target("lock-wait", REDISSON, NO_WORSE),
          new Target("lock-six", List.of(Side.CURATOR), 1.2),
          new Target("lock-orders", REDISSON, 1),
          new Target("permits", List.of(Side.CURATOR), 5),
          new Target("python-32", KAZOO, 2),
          new Target("python-new", KAZOO, 1.5),
          new Target("python-one", KAZOO, 1.2),
          new Target("fleet-register-500", BOTH, 1),
          new Target("fleet-load-500", BOTH, 1),
          new Target("fleet-register-2000", BOTH, 1),
          new Target("fleet-load-2000", BOTH, 1),
          new Target("queue-batches", QUEUES, 2),
          new Target("queue-singles", QUEUES, 1.5),
          new Target("queue-idle", QUEUES, 1),
          new Target("ask-250", List.of(), 2),
          new Target("ask-500", List.of(), 2),
          new Target("ask-1000", List.of(), 2),
          new Target("writes-1x1", ZOOKEEPER, 1.2),
          new Target("writes-million", ZOOKEEPER, 6),
          new Target("writes-million", List.of(Side.QUORATE_EMPTY), 0.85),
          new Target("leader-freeze", List.of(), 2),
          new Target("reads-16x32", ZOOKEEPER, NO_WORSE),
          new Target("heap", ZOOKEEPER, NO_WORSE),
          new Target("kill-all", ZOOKEEPER, 1.5));

  /**
   * Returns the workloads that have a target. The short form needs a number as the goal, and has no
   * time for a long warm-up or restart.
   */
  static List<Workload> workloads(boolean shortForm) {
    List<String> ids =
        ALL.stream()
            .filter(each -> !shortForm || each.goal != NO_WORSE)
            .map(Target::workload)
            .toList();
    return Workload.ALL.stream()
        .filter(each -> ids.contains(each.id))
        .filter(each -> !shortForm || !LONG.contains(each.group))
        .toList();
  }

  /** Returns whether a target compares this workload with another side. */
  static boolean needsRivals(Workload workload) {
    return ALL.stream()
        .anyMatch(each -> each.workload.equals(workload.id) && !each.rivals.isEmpty());
  }

  /** Returns a table with the targets whose workloads were measured. */
  static String table(Results results) {
    return Tables.markdown(
        "Targets",
        List.of("", "Quorate", "compared with", "limit", "ratio", "target", "reached"),
        ALL.stream()
            .flatMap(target -> results.find(target.workload).map(target::cells).stream())
            .toList());
  }

  private List<String> cells(Result result) {
    Workload measured = Workload.of(workload);
    String title =
        (measured.group.unit == Workload.Unit.PAUSE
                ? measured.group.title.toLowerCase(Locale.ROOT) + ": "
                : "")
            + measured.title;
    String own = result.print(Side.QUORATE);
    String limit = result.rounds().containsKey(Side.LIMIT) ? result.print(Side.LIMIT) : "";
    if (rivals.isEmpty()) {
      String atMost = "at most " + measured.group.unit.print(goal);
      return List.of(
          title, own, "", limit, "", atMost, verdict(result.figure(Side.QUORATE) <= goal));
    }
    Side fastest =
        Collections.min(
            rivals, Comparator.comparingDouble(each -> Results.median(result.ratios(each))));
    List<Double> rounds = result.ratios(fastest);
    double ratio = Results.median(rounds);
    return List.of(
        title,
        own,
        fastest.title + ", " + result.print(fastest),
        limit,
        String.format(
            Locale.ROOT,
            "%.2f (%.2f to %.2f)",
            ratio,
            Collections.min(rounds),
            Collections.max(rounds)),
        goal == NO_WORSE ? "no worse than before" : String.format(Locale.ROOT, "%.2f", goal),
        goal == NO_WORSE ? "" : verdict(ratio >= goal));
  }

  private static String verdict(boolean reached) {
    return reached ? "yes" : "NO";
  }
}
