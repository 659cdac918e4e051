package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.group.internal.ItemList;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Counts the recipes, and finds those that need attention. Used for one request. */
final class Summary {
  private static final int FINDINGS_MAX = 100;
  private static final int INSTANCES_NAMED_MAX = 3;

  private final ReadableTree tree;
  private final Query query;
  private final Set<String> environments = new TreeSet<>();
  private final long nowMillis = System.currentTimeMillis();
  private final Map<RecipeKind, Tally> tallies = new EnumMap<>(RecipeKind.class);
  private final List<Finding> findings = new ArrayList<>();
  private final Set<String> gaps = new LinkedHashSet<>();
  private final Set<String> configRoots = new TreeSet<>();

  /**
   * @param severe whether something has failed or is unsafe
   * @param text continues a sentence that begins with the path
   * @param sinceMillis when it began; 0 if that is unknown
   * @param view the view with the details, whose root is the path; empty for that of the recipe
   */
  record Finding(
      RecipeKind kind,
      String path,
      boolean severe,
      String text,
      String next,
      long sinceMillis,
      String view) {
    Finding(
        RecipeKind kind, String path, boolean severe, String text, String next, long sinceMillis) {
      this(kind, path, severe, text, next, sinceMillis, "");
    }
  }

  /**
   * @param findings also counts those that the list leaves out
   */
  record Tally(int recipes, int findings) {
    Tally plus(Tally other) {
      return new Tally(recipes + other.recipes, findings + other.findings);
    }
  }

  /**
   * @param findings the severe ones first
   * @param gaps says what was not checked; empty if everything was
   * @param environments all paths with a folder of services or of configuration
   */
  record Result(
      Map<RecipeKind, Tally> tallies,
      List<Finding> findings,
      Set<String> gaps,
      Set<String> configRoots,
      Set<String> environments) {}

  private Summary(ReadableTree tree, Query query) {
    this.tree = tree;
    this.query = query;
  }

  static Result of(ReadableTree tree, Query query) {
    Summary summary = new Summary(tree, query);
    for (RecipeKind kind : RecipeKind.values()) {
      summary.tallies.put(kind, new Tally(0, 0));
    }
    try {
      summary.gaps.addAll(new RecipeFinder(tree).find(path -> true, summary::check));
      // These come last, so that a flood of reports cannot hide a lock with two holders.
      new ConfigFleet(tree).subtreesIn(Topics.ROLLOUTS).forEach(summary::checkRollouts);
      new ConfigFleet(tree).subtreesIn(Topics.READERS).forEach(summary::checkReaders);
    } catch (HttpProblem e) {
      summary.gaps.add("The check ended early, because the tree is too large or too busy.");
    }
    return new Result(
        summary.tallies, summary.findings, summary.gaps, summary.configRoots, summary.environments);
  }

  private void check(RecipeKind kind, String path) {
    String parent = kind == RecipeKind.SERVICE ? ZnodePath.parent(path) : "";
    String folder = kind == RecipeKind.CONFIG ? Releases.rootOf(path) : parent;
    if (kind == RecipeKind.CONFIG) {
      configRoots.add(folder);
    }
    if (folder.endsWith(ConfigZnodes.DEFAULT_ROOT) || folder.endsWith(ServiceZnodes.ROOT)) {
      environments.add(ZnodePath.parent(folder));
    }
    if (!query.isInEnvironment(path)) {
      return;
    }
    tallies.merge(kind, new Tally(1, 0), Tally::plus);
    switch (kind) {
      case LOCK, ELECTION -> checkLock(kind, path);
      case JOB -> JobZnodes.statusAt(tree, path).ifPresent(this::checkJob);
      case QUEUE -> checkQueue(path);
      case PARTITIONER -> checkItems(path);
      case SERVICE -> checkService(path);
      case CONFIG -> checkConfig(path);
    }
  }

  private void checkLock(RecipeKind kind, String path) {
    LockQueue queue = LockQueue.inspect(tree, path);
    for (String warning : queue.warnings()) {
      add(new Finding(kind, path, true, "can have two holders at once", warning, 0));
    }
    for (SickCandidate it : SickCandidate.read(tree, path)) {
      add(
          new Finding(
              kind,
              path,
              false,
              "has an unhealthy candidate",
              it.id() + ": " + it.reason(),
              it.sinceMillis()));
    }
    long sinceMillis = Recipes.longWaitSinceMillis(tree, path, queue);
    if (sinceMillis > 0) {
      String next =
          queue.holders().stream()
              .findFirst()
              .map(holder -> Timeline.ownerOf(tree, path + "/" + holder.name()).name())
              .map(name -> "Check its holder" + (name.isEmpty() ? "." : ", " + name + "."))
              .or(
                  () ->
                      queue.pauses(tree, path).stream()
                          .findFirst()
                          .map(pause -> "It waits for " + pause.reason() + "."))
              .orElse("Nobody holds it. Check the limit of its permits.");
      long waiters = QueueInspector.waiting(queue, Recipes.describe(tree, path));
      String text = "keeps " + (waiters == 1 ? "a client" : waiters + " calls") + " waiting";
      add(new Finding(kind, path, false, text, next, sinceMillis));
    }
  }

  private void checkJob(JobStatus job) {
    if (!job.problem().isEmpty()) {
      String text = job.isDamaged() ? "has a damaged state" : "needs a newer build";
      add(
          new Finding(
              RecipeKind.JOB, job.path(), job.overdueMillis() < nowMillis, text, job.problem(), 0));
    } else if (job.overdueMillis() < nowMillis) {
      String next =
          job.runners() == 0
              ? "No process runs it. Start one, or delete the job if it is retired."
              : "Check whether a run hangs or fails.";
      add(new Finding(RecipeKind.JOB, job.path(), true, "is overdue", next, job.overdueMillis()));
    } else if (job.failure().isPresent()) {
      long planned = job.failure().get();
      long since = job.lastAttemptAt(planned).map(JobState.Entry::startMillis).orElse(planned);
      String next = "Read the cause on its page. Then repeat the run, or dismiss the failure.";
      add(new Finding(RecipeKind.JOB, job.path(), false, "has failed", next, since));
    }
  }

  private void checkQueue(String path) {
    QueueReader reader = new QueueReader(tree, path);
    String problem = reader.problem();
    if (!problem.isEmpty()) {
      add(new Finding(RecipeKind.QUEUE, path, false, "is unreadable", problem, 0));
      return;
    }
    QueueReader.Glance queue = reader.glance(nowMillis);
    if (queue.backlogMillis(nowMillis) > QueueReader.OLD_BACKLOG.toMillis()) {
      String next =
          queue.consumers() == 0
              ? "It has no consumer. Start one, or delete the queue if it is retired."
              : "Check whether its handlers hang or are too slow.";
      add(
          new Finding(
              RecipeKind.QUEUE, path, true, "keeps items waiting", next, queue.dueMillis()));
    }
    if (queue.dead() > 0) {
      String text = "has " + count(queue.dead(), "dead letter");
      String next =
          queue.blockedKeys() == 0
              ? "Read the cause, and then retry or delete each one."
              : "A dead letter blocks its key until you retry or delete it.";
      add(new Finding(RecipeKind.QUEUE, path, queue.blockedKeys() > 0, text, next, 0));
    }
  }

  private void checkItems(String path) {
    tree.budget().checkTime();
    String problem = ItemList.problemAt(tree, path);
    if (!problem.isEmpty()) {
      add(new Finding(RecipeKind.PARTITIONER, path, false, "has an unreadable list", problem, 0));
    }
  }

  private void checkService(String path) {
    ServiceCheck service = ServiceCheck.of(tree, path);
    List<Instance> all = service.all().list();
    if (!service.isComplete()) {
      gaps.add("Only the first instances of a very large service were checked.");
    }
    if (service.missingInUse() > 0) {
      add(
          new Finding(
              RecipeKind.SERVICE,
              path,
              true,
              "runs on " + count(service.missingInUse(), "missing instance"),
              "They have crashed or cannot reach the servers, and will soon be forgotten.",
              0));
    }
    List<Instance> unhealthy = all.stream().filter(each -> each.health() != Health.UP).toList();
    boolean isDown = service.isDown();
    if (!isDown && unhealthy.isEmpty()) {
      return;
    }
    String names =
        unhealthy.stream()
            .limit(INSTANCES_NAMED_MAX)
            .map(
                each ->
                    "%s is %s."
                        .formatted(
                            Value.shortened(each.id()),
                            each.health().name().toLowerCase(Locale.ROOT)))
            .collect(Collectors.joining(" "));
    String text =
        isDown
            ? (service.hasCallers() ? "has callers, but" : "has") + " no available instance"
            : "has " + count(unhealthy.size(), "unhealthy instance");
    String next =
        names.isEmpty() ? "Start or resume an instance, unless the service is retired." : names;
    add(
        new Finding(
            RecipeKind.SERVICE,
            path,
            isDown && (service.hasCallers() || !all.isEmpty()),
            text,
            next,
            0));
  }

  private void checkConfig(String path) {

    if (ConfigValues.errorIn(path, null, ReadableTree.dataOf(tree.require(path))) != null) {
      String next = "Correct it, or roll it back.";
      add(new Finding(RecipeKind.CONFIG, path, true, "has a syntax error", next, 0));
    }
  }

  private void checkReaders(String root) {
    new Fleet(tree)
        .readers(root).stream()
            .collect(Collectors.groupingBy(ReaderStatus::path, TreeMap::new, Collectors.toList()))
            .forEach(
                (path, readers) -> {
                  checkState(path, readers, ReaderStatus.State.REJECTED);
                  checkState(path, readers, ReaderStatus.State.NEEDS_RESTART);
                });
  }

  private void checkState(String path, List<ReaderStatus> all, ReaderStatus.State state) {
    List<ReaderStatus> readers = all.stream().filter(it -> it.state() == state).toList();
    if (readers.isEmpty()) {
      return;
    }
    boolean rejects = state == ReaderStatus.State.REJECTED;
    long processes = readers.stream().map(ReaderStatus::sessionId).distinct().count();
    String text =
        (rejects ? "is rejected by " : "needs a restart of ")
            + processes
            + (processes == 1 ? " process" : " processes");
    ReaderStatus first = readers.get(0);
    String next = first.name() + ": " + first.reason();
    add(new Finding(RecipeKind.CONFIG, path, rejects, text, next, 0, "processes"));
  }

  private void checkRollouts(String root) {
    if (new Fleet(tree)
        .rollouts(root).stream().anyMatch(it -> it.phase() == RolloutStatus.Phase.WAITING)) {
      String text = "has a rollout that waits for approval";
      add(new Finding(RecipeKind.CONFIG, root, false, text, "Approve or abort it.", 0, "rollouts"));
    }
  }

  private void add(Finding finding) {
    if (!query.isInEnvironment(finding.path())) {
      return;
    }
    tallies.merge(finding.kind(), new Tally(0, 1), Tally::plus);
    findings.add(finding);
    findings.sort(Comparator.comparing(each -> !each.severe()));
    if (findings.size() > FINDINGS_MAX) {
      findings.remove(FINDINGS_MAX);
      gaps.add("The list shows only the first %d findings.".formatted(FINDINGS_MAX));
    }
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
