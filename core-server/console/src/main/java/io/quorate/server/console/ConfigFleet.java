package io.quorate.server.console;

import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.config.internal.protocol.Policies;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** The readers, rollouts and policies of the configuration, as far as a user may read them. */
record ConfigFleet(ReadableTree tree) {
  private static final int READERS_MAX = 1_000;
  private static final int PROBLEMS_MAX = 20;
  private static final int ROLLOUTS_MAX = 20;

  /**
   * @param counts has each process once, with the worst state of its readers
   * @param readers the worst first
   */
  record Processes(
      Map<ReaderStatus.State, Long> counts, List<ReaderStatus> readers, List<String> gaps) {}

  /**
   * @param policies by their paths. The root also has a policy that it inherits
   * @param problems the messages about the first policies that this server cannot read
   */
  record Rollouts(
      List<RolloutStatus> running, SortedMap<String, String> policies, List<String> problems) {}

  /** Returns the top-level znodes with attachments of a topic, even if the root is closed. */
  List<String> subtreesIn(Attachments topic) {
    List<String> found = new ArrayList<>();
    tree.walk(
        topic.folder(ZnodePath.ROOT),
        (path, znode) -> {
          String subject = Attachments.subjectOf(path);
          if (subject.equals(ZnodePath.ROOT)) {
            return true;
          }
          tree.budget().spend(subject.length());
          found.add(subject);
          return false;
        });
    return found;
  }

  Processes processes(Query query) {
    List<ReaderStatus> readers = new Fleet(tree).readers(query.root());
    Map<String, ReaderStatus.State> worst = new HashMap<>();
    readers.forEach(
        it ->
            worst.merge(
                it.sessionId(),
                it.state(),
                BinaryOperator.minBy(Comparator.comparingInt(ConfigFleet::rank))));
    List<ReaderStatus> shown =
        readers.stream()
            .filter(
                it -> query.matches("q", it.name() + " " + it.application() + " " + it.labels()))
            .sorted(Comparator.comparingInt(it -> rank(it.state())))
            .limit(READERS_MAX)
            .toList();
    shown.forEach(it -> tree.budget().spend(it.toString().length()));
    return new Processes(
        worst.values().stream().collect(Collectors.groupingBy(it -> it, Collectors.counting())),
        shown,
        shown.size() == READERS_MAX
            ? List.of("The list ends after %d rows. Use the filter.".formatted(READERS_MAX))
            : List.of());
  }

  private static int rank(ReaderStatus.State state) {
    return switch (state) {
      case REJECTED -> 0;
      case NEEDS_RESTART, OTHER_ENSEMBLE -> 1;
      case UNPROVEN -> 2;
      case PENDING -> 3;
      case APPLIED -> 4;
    };
  }

  Rollouts rollouts(String root) {
    Fleet fleet = new Fleet(tree);
    SortedMap<String, String> policies = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    Policies stored = new Policies(tree);
    SortedMap<String, Policies.Policy> found = stored.below(root);
    stored.nearest(root).ifPresent(policy -> found.put(root, policy));
    found.forEach(
        (path, policy) -> {
          if (policy.problem().isEmpty()) {
            policies.put(path, policy.require().toString());
          } else if (problems.size() < PROBLEMS_MAX) {
            problems.add(policy.problem());
          }
        });
    return new Rollouts(
        fleet.rollouts(root).stream().limit(ROLLOUTS_MAX).map(Fleet::withoutProcesses).toList(),
        policies,
        problems);
  }

  /** Returns a running rollout of any writer, or throws an {@link HttpProblem}. */
  RolloutStatus rollout(String root, String id) {
    return running(root, id)
        .orElseThrow(
            () ->
                HttpProblem.Code.NOT_FOUND.because(
                    "This rollout is not running. The releases show whether it was stored."));
  }

  private Optional<RolloutStatus> running(String root, String id) {
    return new Fleet(tree).rollouts(root).stream().filter(it -> it.id().equals(id)).findFirst();
  }

  /** Returns the changes that a rollout has not stored yet. Their keys are paths. */
  List<ValueChange> proposed(String root, String id) {
    List<ValueChange> changes = new ArrayList<>();
    for (String path : running(root, id).map(RolloutStatus::paths).orElse(List.of())) {
      Znode candidate = tree.get(Topics.CANDIDATES.entry(ConfigValues.valid(path), id));
      if (candidate != null) {
        changes.add(
            new ValueChange(path, new ConfigValues(tree).dataAt(path), Reports.dataOf(candidate)));
      }
    }
    return changes;
  }
}
