package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.UserRole;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Counts the services whose calls are at risk, the overdue and failed jobs, the backlogs and dead
 * letters of queues, and the processes that do not use their stored configuration. The meters have
 * no names as tags, because their readers need no permission. One thread calls {@link #update}.
 */
final class FindingMeters {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Keeps the search of a large tree below one percent of a processor. */
  private static final int PAUSE_FACTOR = 100;

  private final QuorateServer server;
  private final LocalNode node;
  private volatile int unavailable;
  private volatile int onMissing;
  private volatile int rejecting;
  private volatile int needingRestart;

  /** When each job becomes overdue. That happens without a change of the tree. */
  private volatile List<Long> overdueMillis = List.of();

  private volatile int failedJobs;

  /** A backlog ages, and a delayed item becomes due, without a change of the tree. */
  private volatile List<QueueReader.Glance> queues = List.of();

  private long lastCostNanos;
  private long nodeStartedNanos;
  private long zxid = -1;
  private long nextNanos = System.nanoTime() + INTERVAL.toNanos();

  FindingMeters(QuorateServer server, LocalNode node) {
    this.server = server;
    this.node = node;
    register();
  }

  private void register() {
    nodeStartedNanos = server.status().more().startedNanos();
    ServerMeters meters = new ServerMeters(server.options().meters(), server.id());
    meters.gauge(
        "quorate.server.services.unavailable",
        "Services that have callers, but no available instance.",
        () -> unavailable);
    meters.gauge(
        "quorate.server.services.on.missing",
        "Services whose calls go to missing instances.",
        () -> onMissing);
    meters.gauge(
        "quorate.server.jobs.overdue",
        "Jobs that should have begun a run more than a minute ago.",
        () -> overdueMillis.stream().filter(it -> it < System.currentTimeMillis()).count());
    meters.gauge(
        "quorate.server.jobs.failed",
        "Jobs with a failure that nobody has repeated or dismissed.",
        () -> failedJobs);
    meters.gauge(
        "quorate.server.queues.backlog.age.seconds",
        "Longest time for which an item has been due. Paused queues do not count.",
        () -> ofQueues(it -> it.backlogMillis(System.currentTimeMillis())).max().orElse(0) / 1e3);
    meters.gauge(
        "quorate.server.queues.waiting",
        "Items that wait in all queues, also delayed ones.",
        () -> ofQueues(QueueReader.Glance::waiting).sum());
    meters.gauge(
        "quorate.server.queues.dead.letters",
        "Dead letters in all queues.",
        () -> ofQueues(QueueReader.Glance::dead).sum());
    meters.gauge(
        "quorate.server.queues.blocked.keys",
        "Keys that a dead letter blocks.",
        () -> ofQueues(QueueReader.Glance::blockedKeys).sum());
    meters.gauge(
        "quorate.server.config.rejecting",
        "Processes that reject their stored configuration.",
        () -> rejecting);
    meters.gauge(
        "quorate.server.config.needing.restart",
        "Processes that are still unhealthy after a rollback.",
        () -> needingRestart);
  }

  private LongStream ofQueues(ToLongFunction<QueueReader.Glance> number) {
    return queues.stream().mapToLong(number);
  }

  void update() {
    if (server.status().more().startedNanos() != nodeStartedNanos) {
      register(); // a rebuild has removed the meters
    }
    if (System.nanoTime() - nextNanos < 0) {
      return;
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    try (ReadableTree tree =
        node.tree(new User(List.of(), UserRole.ADMIN, "console"), new Budget())) {
      if (tree.state().zxid() == zxid) {
        return;
      }
      try {
        countRecipes(tree);
      } finally {
        // A large tree must not use up the time for the reports.
        countProcesses(new ReadableTree(tree.state(), tree.user(), new Budget()));
      }
      zxid = tree.state().zxid();
    } catch (HttpProblem e) {
      // The server is busy, or the tree is too large. The next search tries again.
    }
    // A single slow search has only loaded classes, and must not delay an alert.
    long costNanos = threads.getCurrentThreadCpuTime() - startNanos;
    nextNanos = System.nanoTime() + PAUSE_FACTOR * Math.min(costNanos, lastCostNanos);
    lastCostNanos = costNanos;
  }

  private void countProcesses(ReadableTree tree) {
    Map<ReaderStatus.State, Set<String>> sessions = new EnumMap<>(ReaderStatus.State.class);
    try {
      for (String root : new ConfigFleet(tree).subtreesIn(Topics.READERS)) {
        for (ReaderStatus it : new Fleet(tree).readers(root)) {
          sessions.computeIfAbsent(it.state(), any -> new HashSet<>()).add(it.sessionId());
        }
      }
    } finally {
      rejecting = sessions.getOrDefault(ReaderStatus.State.REJECTED, Set.of()).size();
      needingRestart = sessions.getOrDefault(ReaderStatus.State.NEEDS_RESTART, Set.of()).size();
    }
  }

  /** A search that ends early still publishes what it has found. */
  private void countRecipes(ReadableTree tree) {
    List<Long> jobs = new ArrayList<>();
    Set<String> failed = new HashSet<>();
    Consumer<JobStatus> checkJob =
        job -> {
          jobs.add(job.overdueMillis());
          job.failure().ifPresent(last -> failed.add(job.path()));
        };
    List<QueueReader.Glance> glances = new ArrayList<>();
    Set<String> down = new HashSet<>();
    Set<String> atRisk = new HashSet<>();
    Consumer<String> check =
        path -> {
          tree.budget().spend(path.length());
          ServiceCheck service = ServiceCheck.of(tree, path);
          if (service.isDown() && service.hasCallers()) {
            down.add(path);
          } else if (service.missingInUse() > 0) {
            atRisk.add(path);
          }
        };
    try {
      new RecipeFinder(tree).findCalled(check);
      tree.walk(
          ZnodePath.ROOT,
          (path, znode) -> {
            if (znode.childCount() == 0
                || path.length() > ReadableTree.PATH_CHARS_MAX
                || QueueReader.isFolder(tree, path)) {
              return false;
            }
            if (path.endsWith("/" + ZnodePath.MISSING) && path.lastIndexOf('/') > 0) {
              check.accept(ZnodePath.parent(path));
            }
            JobZnodes.statusAt(tree, path).ifPresent(checkJob);
            if (QueueReader.isAt(tree, path)) {
              glances.add(new QueueReader(tree, path).glance(System.currentTimeMillis()));
            }
            return znode.descendants() > znode.childCount() && !ZnodePath.isHidden(path);
          });
    } finally {
      unavailable = down.size();
      onMissing = atRisk.size();
      overdueMillis = jobs;
      failedJobs = failed.size();
      queues = glances;
    }
  }
}
