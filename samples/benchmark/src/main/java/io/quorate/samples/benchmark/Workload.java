package io.quorate.samples.benchmark;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A load with a name. */
final class Workload {
  /** Workloads with the same sides and the same kind of result. They share a table. */
  enum Group {
    FAILOVER("The leader fails", Side.CURATOR, Side.QUORATE),
    RAW("Requests without a client library", Side.ZOOKEEPER, Side.QUORATE),
    TLS("Writes with TLS", Side.ZOOKEEPER_TLS, Side.ZOOKEEPER, Side.QUORATE, Side.QUORATE_TLS),
    CALLS(
        "One call after the other",
        Side.ZOOKEEPER,
        Side.CURATOR,
        Side.ZOOKEEPER_ON_QUORATE,
        Side.QUORATE),
    RECIPES("Recipes", Side.CURATOR, Side.QUORATE),
    /** Runs late, because its znodes stay in the servers. */
    YCSB("A million znodes", Side.ZOOKEEPER, Side.QUORATE),
    RESTART("All servers fail", Side.ZOOKEEPER, Side.QUORATE);

    final String title;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<Side> sides;

    Group(String title, Side... sides) {
      this.title = title;
      this.sides = List.of(sides);
    }

    /** Returns the side that is compared with the others. */
    Side subject() {
      return sides.get(sides.size() - 1);
    }

    /** Whether the result is the longest pause instead of a rate. */
    boolean measuresPause() {
      return this == FAILOVER || this == RESTART;
    }

    /** Returns how good a result is: the rate, or the inverse of the longest pause. */
    double score(Measured measured) {
      return measuresPause() ? 1e9 / measured.longestNanos() : measured.perSecond();
    }
  }

  /** The work of one round. It checks its results, and throws if anything is missing. */
  @FunctionalInterface
  interface Job {
    Measured run(Round round) throws Exception;
  }

  static final List<Workload> ALL =
      Stream.of(
              FailoverWorkloads.all(),
              RawWorkloads.all(),
              CallWorkloads.all(),
              RecipeWorkloads.all())
          .flatMap(Collection::stream)
          .sorted(Comparator.comparing((Workload each) -> each.group))
          .toList();

  final Group group;
  final String id;
  final String title;
  final Fault fault;
  private final Job job;

  Workload(Group group, String id, String title, Job job) {
    this(group, id, title, Fault.NONE, job);
  }

  Workload(Group group, String id, String title, Fault fault, Job job) {
    this.group = group;
    this.id = id;
    this.title = title;
    this.fault = fault;
    this.job = job;
  }

  static Workload of(String id) {
    return ALL.stream()
        .filter(each -> each.id.equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no workload %s, only %s"
                        .formatted(
                            id,
                            ALL.stream().map(each -> each.id).collect(Collectors.joining(" ")))));
  }

  /** Returns the sides to measure. The limit is included only for writes. */
  List<Side> sides() {
    return id.startsWith("writes-")
        ? Stream.concat(group.sides.stream(), Stream.of(Side.LIMIT)).toList()
        : group.sides;
  }

  Measured run(Round round) throws Exception {
    return job.run(round);
  }
}
