package io.quorate.samples.benchmark;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A load with a name. */
final class Workload {
  /** The figure by which the sides are compared. */
  enum Unit {
    RATE("%,.0f/s"),
    /** The median. */
    LATENCY("%.3g ms"),
    /** The mean of sequential operations. Unlike the median, it includes rare stalls. */
    MEAN("%.3g ms"),
    LONGEST_WAIT("%,.0f ms"),
    /** The longest one. */
    PAUSE("%.1f s"),
    /** The time of the whole round. */
    DURATION("%.2f s"),
    HEAP("%.0f bytes"),
    /** See {@link Measured#share}. */
    SHARE("%.0f%%");

    private final String format;

    Unit(String format) {
      this.format = format;
    }

    double of(Measured measured) {
      return switch (this) {
        case RATE -> measured.perSecond();
        case LATENCY -> measured.medianNanos() / 1e6;
        case MEAN -> 1e3 / measured.perSecond();
        case LONGEST_WAIT -> measured.longestNanos() / 1e6;
        case PAUSE -> measured.longestNanos() / 1e9;
        case DURATION -> measured.nanos() / 1e9;
        case HEAP -> (double) measured.heapBytes();
        case SHARE -> 100.0 * measured.count() / (measured.count() + measured.failed());
      };
    }

    /** Returns how many times as good as the other result the first one is. */
    double ratio(Measured subject, Measured other) {
      return this == RATE || this == SHARE ? of(subject) / of(other) : of(other) / of(subject);
    }

    String print(double value) {
      return String.format(Locale.ROOT, format, value);
    }
  }

  /** Workloads with the same sides and the same kind of result. They share a table. */
  enum Group {
    /** Each round has new servers and a new client. */
    COLD("Across a network, without warm-up", Unit.LATENCY, Side.CURATOR, Side.ETCD, Side.QUORATE),
    NETWORK("Across a network", Unit.LATENCY, Side.CURATOR, Side.ETCD, Side.QUORATE),
    CACHED("A cached lock across a network", Unit.MEAN, Side.CURATOR, Side.ETCD, Side.QUORATE),
    BUSY("Grants of a busy lock", Unit.RATE, Side.CURATOR, Side.REDISSON, Side.QUORATE),
    BUSY_WAIT(
        "The longest wait for a busy lock",
        Unit.LONGEST_WAIT,
        Side.CURATOR,
        Side.REDISSON,
        Side.QUORATE),
    ORDERS("A lock for each order", Unit.RATE, Side.REDISSON, Side.QUORATE),
    PERMITS("Grants of a semaphore", Unit.RATE, Side.CURATOR, Side.QUORATE),
    PYTHON("Locks in Python", Unit.RATE, Side.KAZOO, Side.QUORATE),
    /** The workloads of the {@link Timeline}. */
    ONE_WRITE("One write across a network", Unit.LATENCY, Side.ZOOKEEPER, Side.QUORATE),
    JOBS("Scheduled jobs begin after their time", Unit.LATENCY, Side.QUORATE),
    FAILOVER("The leader fails", Unit.PAUSE, Side.CURATOR, Side.QUORATE),
    DISK_HANGS(
        "The longest write while one disk hangs",
        Unit.PAUSE,
        Side.ZOOKEEPER,
        Side.ZOOKEEPER_ON_QUORATE,
        Side.HTTP,
        Side.QUORATE),
    DISK_SLOW(
        "A follower's sync takes 1 s",
        Unit.SHARE,
        Side.ZOOKEEPER,
        Side.ZOOKEEPER_ON_QUORATE,
        Side.HTTP,
        Side.QUORATE),
    DISKS_STALL(
        "All disks stall",
        Unit.SHARE,
        Side.ZOOKEEPER,
        Side.ZOOKEEPER_ON_QUORATE,
        Side.HTTP,
        Side.QUORATE),
    RAW("Requests without a client library", Unit.RATE, Side.ZOOKEEPER, Side.QUORATE),
    TLS(
        "Writes with TLS",
        Unit.RATE,
        Side.ZOOKEEPER_TLS,
        Side.ZOOKEEPER,
        Side.QUORATE,
        Side.QUORATE_TLS),
    CALLS(
        "One call after the other",
        Unit.RATE,
        Side.ZOOKEEPER,
        Side.CURATOR,
        Side.ZOOKEEPER_ON_QUORATE,
        Side.QUORATE),
    RECIPES("Recipes", Unit.RATE, Side.CURATOR, Side.QUORATE),
    SHARED("Counters, barriers, groups and caches", Unit.RATE, Side.CURATOR, Side.QUORATE),
    QUEUE(
        "Items of a work queue",
        Unit.RATE,
        Side.RABBITMQ,
        Side.DB_SCHEDULER,
        Side.CURATOR,
        Side.QUORATE),
    QUEUE_IDLE(
        "An idle work queue",
        Unit.LATENCY,
        Side.RABBITMQ,
        Side.DB_SCHEDULER,
        Side.CURATOR,
        Side.QUORATE),
    BACKLOG("A work queue with a backlog", Unit.RATE, Side.QUORATE_EMPTY, Side.QUORATE),
    FLEET("A fleet with 50 callers", Unit.DURATION, Side.CURATOR, Side.ETCD, Side.QUORATE),
    ASK("Asking the readers before a release", Unit.DURATION, Side.QUORATE),
    /** Runs late, because its znodes stay in the servers. */
    YCSB("A million znodes", Unit.RATE, Side.ZOOKEEPER, Side.QUORATE),
    TREE_SIZE(
        "The cost of a large tree", Unit.RATE, Side.ZOOKEEPER, Side.QUORATE_EMPTY, Side.QUORATE),
    HEAP("Memory", Unit.HEAP, Side.ZOOKEEPER, Side.QUORATE),
    RESTART("All servers fail", Unit.PAUSE, Side.ZOOKEEPER, Side.QUORATE);

    final String title;
    final Unit unit;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<Side> sides;

    Group(String title, Unit unit, Side... sides) {
      this.title = title;
      this.unit = unit;
      this.sides = List.of(sides);
    }

    /** Returns the side that is compared with the others. */
    Side subject() {
      return sides.get(sides.size() - 1);
    }

    /** Whether the servers have a {@link Network} between them. */
    boolean isDelayed() {
      return (unit == Unit.LATENCY && this != QUEUE_IDLE)
          || isBusy()
          || List.of(CACHED, ORDERS, PERMITS, PYTHON).contains(this);
    }

    /** Names the processes that the group shares. Many clients or znodes stay in some of them. */
    String processes() {
      return switch (this) {
        case QUEUE, QUEUE_IDLE -> "queue";
        case SHARED, BACKLOG, FLEET, ASK -> name().toLowerCase(Locale.ROOT);
        default -> isDelayed() ? "network" : hasSickDisks() ? "disks" : "loopback";
      };
    }

    /** Whether the workloads are {@link DiskWorkloads}. */
    boolean hasSickDisks() {
      return this == DISK_HANGS || this == DISK_SLOW || this == DISKS_STALL;
    }

    /** Whether each client knows all servers, instead of using a fixed one. */
    boolean failsOver() {
      return this == FAILOVER || this == DISK_HANGS || this == DISKS_STALL;
    }

    /** Whether the workloads are {@link BusyWorkloads}. */
    boolean isBusy() {
      return this == BUSY || this == BUSY_WAIT;
    }
  }

  /** The work of one round. It checks its results, and throws if anything is missing. */
  @FunctionalInterface
  interface Job {
    Measured run(Round round) throws Exception;
  }

  static final List<Workload> ALL =
      Stream.of(
              NetworkWorkloads.all(),
              BusyWorkloads.all(),
              PythonWorkloads.all(),
              FailoverWorkloads.all(),
              DiskWorkloads.all(),
              RawWorkloads.all(),
              CallWorkloads.all(),
              FleetWorkloads.all(),
              AskWorkloads.all(),
              JobWorkloads.all(),
              SharedWorkloads.all(),
              QueueWorkloads.all(),
              RecipeWorkloads.all())
          .flatMap(Collection::stream)
          .sorted(Comparator.comparing((Workload each) -> each.group))
          .toList();

  final Group group;
  final String id;
  final String title;
  final Fault fault;
  private final Job job;
  private final boolean hasLimit;

  Workload(Group group, String id, String title, Job job) {
    this(group, id, title, Fault.NONE, job);
  }

  Workload(Group group, String id, String title, Fault fault, Job job) {
    this(group, id, title, fault, job, false);
  }

  private Workload(Group group, String id, String title, Fault fault, Job job, boolean hasLimit) {
    this.group = group;
    this.id = id;
    this.title = title;
    this.fault = fault;
    this.job = job;
    this.hasLimit = hasLimit;
  }

  /** Returns this workload with one more side, the limit, which does this job. */
  Workload withLimit(Job limit) {
    return new Workload(
        group,
        id,
        title,
        fault,
        round -> (round.side() == Side.LIMIT ? limit : job).run(round),
        true);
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

  /** Returns the sides to measure. */
  List<Side> sides() {
    return hasLimit
        ? Stream.concat(group.sides.stream(), Stream.of(Side.LIMIT)).toList()
        : group.sides;
  }

  Measured run(Round round) throws Exception {
    return job.run(round);
  }
}
