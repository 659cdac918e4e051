package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.protocol.AppliedValues;
import io.quorate.recipes.config.internal.protocol.Policies;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.server.http.HttpApi;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists, reviews and publishes releases with a client of the user. The methods wait for the
 * ensemble.
 */
record ConfigReleases(HttpApi http, LocalNode node, User user, Budget budget) {
  private static final int LIST_MAX = 500;

  record Change(String key, String kind, List<String> difference) {}

  record Detail(Release release, List<Change> changes) {}

  /**
   * @param revision from which the user started; empty for a new znode
   * @param data null for a deletion
   */
  record Edit(
      @JsonSetter(nulls = Nulls.FAIL) String path,
      @JsonSetter(nulls = Nulls.FAIL) String revision,
      byte @Nullable [] data) {}

  /**
   * Has either edits, or a root with the number of a release.
   *
   * @param newest from the review; a rollback must not revert a release that the user has not seen
   * @param staging null for no stages but those of a policy
   */
  record Proposal(
      @JsonSetter(nulls = Nulls.AS_EMPTY, contentNulls = Nulls.FAIL) List<Edit> edits,
      @JsonSetter(nulls = Nulls.AS_EMPTY) String root,
      @Nullable Long rollbackTo,
      @Nullable Long undo,
      long newest,
      @JsonSetter(nulls = Nulls.AS_EMPTY) String message,
      @Nullable Staging staging,
      @JsonSetter(nulls = Nulls.AS_EMPTY, contentNulls = Nulls.FAIL) List<String> withoutEvidence,
      boolean force,
      boolean dryRun) {}

  record Staging(@JsonSetter(nulls = Nulls.FAIL) String steps, int seconds, boolean approval) {
    static Staging of(Stages it) {
      return new Staging(it.text(), (int) it.observation().toSeconds(), it.needsApproval());
    }

    Stages toStages() {
      try {
        return new Stages(
            Stages.parse(steps).steps(), Duration.ofSeconds(seconds), approval, List.of());
      } catch (IllegalArgumentException e) {
        throw HttpProblem.Code.INVALID_REQUEST.because("%s", String.valueOf(e.getMessage()));
      }
    }
  }

  record Obstacle(String path, String text) {}

  /**
   * @param root the path to which the keys of the changes are relative
   * @param problems one message for each of their policies that this server cannot read
   * @param applied the changed values that came from {@code quorate config apply}
   */
  record Review(
      String root,
      List<Change> changes,
      List<Obstacle> obstacles,
      long newest,
      List<Staging> policies,
      List<String> problems,
      List<String> applied) {}

  private record Plan(String root, Function<Releases, Draft> draft, List<Obstacle> obstacles) {}

  List<Release> all(String root) {
    return ask(root, Releases::listAsync).stream().limit(LIST_MAX).toList();
  }

  Detail one(String root, long number) {
    Release release =
        ask(root, Releases::listAsync).stream()
            .filter(it -> it.number() == number)
            .findFirst()
            .orElseThrow(
                () ->
                    HttpProblem.Code.NOT_FOUND.because(
                        "The history of %s has no release %d that you may read.", root, number));
    return new Detail(release, describe(ask(root, it -> it.changesAsync(number)), budget));
  }

  Review review(Proposal proposal) {
    Plan plan = plan(proposal);
    long newest = proposal.rollbackTo() == null ? 0 : ask(plan.root(), Releases::newestAsync);
    List<ValueChange> changes =
        plan.obstacles().isEmpty()
            ? ask(plan.root(), plan.draft().andThen(Draft::changesAsync))
            : List.of();
    try (ReadableTree tree = node.tree(user, budget)) {
      List<Policies.Policy> found =
          proposal.edits().stream()
              .flatMap(edit -> new Policies(tree).nearest(ConfigValues.valid(edit.path())).stream())
              .toList();
      List<Staging> policies =
          found.stream()
              .flatMap(it -> Stream.ofNullable(it.stages()))
              .distinct()
              .map(Staging::of)
              .toList();
      List<String> problems =
          found.stream()
              .map(Policies.Policy::problem)
              .filter(problem -> !problem.isEmpty())
              .distinct()
              .toList();
      List<String> applied =
          changes.stream()
              .map(it -> ZnodePath.pathOf(plan.root(), it.key()))
              .filter(path -> AppliedValues.include(tree, path))
              .toList();
      return new Review(
          plan.root(),
          describe(changes, budget),
          plan.obstacles(),
          newest,
          policies,
          problems,
          applied);
    }
  }

  /** Starts a rollout, which outlives the request, and returns its id. */
  String publish(Proposal proposal) {
    if (proposal.message().getBytes(UTF_8).length > ReleaseLabel.BYTES_MAX) {
      throw HttpProblem.Code.TOO_LARGE.because(
          "Expected a message of at most %d bytes.", ReleaseLabel.BYTES_MAX);
    }
    Plan plan = plan(proposal);
    if (!plan.obstacles().isEmpty()) {
      throw HttpProblem.Code.CONFLICT.because(
          "Nothing was published. " + plan.obstacles().get(0).text());
    }
    Optional<Stages> stages = Optional.ofNullable(proposal.staging()).map(Staging::toStages);
    budget.checkTime();
    return await(
            http.startRollout(
                user,
                ConfigValues.valid(plan.root()),
                releases -> start(plan.draft().apply(releases), proposal, stages)))
        .id();
  }

  private static Rollout start(Draft draft, Proposal proposal, Optional<Stages> stages) {
    if (!proposal.message().isBlank()) {
      draft.message(proposal.message());
    }
    if (proposal.rollbackTo() != null) {
      draft.after(Math.max(0, proposal.newest()));
    }
    Rollout rollout = draft.rollout();
    stages.ifPresent(rollout::stages);
    rollout.withoutEvidence(proposal.withoutEvidence().toArray(String[]::new));
    if (proposal.force()) {
      rollout.force();
    }
    return proposal.dryRun() ? rollout.dryRun() : rollout;
  }

  /** Returns a rollout that the user has started on this server, or throws its failure. */
  RolloutStatus started(String id) {
    return await(http.rolloutStatus(user, id));
  }

  private Plan plan(Proposal proposal) {
    Long rollbackTo = proposal.rollbackTo();
    Long undo = proposal.undo();
    if (rollbackTo != null) {
      return new Plan(proposal.root(), releases -> releases.rollbackTo(rollbackTo), List.of());
    }
    if (undo != null) {
      return new Plan(proposal.root(), releases -> releases.undo(undo), List.of());
    }
    // The narrowest root needs the fewest permissions.
    String root =
        proposal.edits().stream()
            .map(edit -> ConfigValues.valid(edit.path()))
            .reduce(ConfigReleases::commonAncestor)
            .orElseThrow(
                () ->
                    HttpProblem.Code.INVALID_REQUEST.because(
                        "Expected edits, rollbackTo or undo."));
    List<Obstacle> obstacles = new ArrayList<>();
    Map<String, ZnodeStat> stats = new HashMap<>();
    try (ReadableTree tree = node.tree(user, budget)) {
      ConfigValues values = new ConfigValues(tree);
      for (Edit edit : proposal.edits()) {
        FoundZnode znode = values.find(edit.path());
        ConfigValues.SyntaxError error = values.check(edit.path(), edit.data());
        if (!ConfigValues.revisionOf(znode).equals(edit.revision())) {
          obstacles.add(
              new Obstacle(
                  edit.path(),
                  "Somebody has changed %s since you began. Your text is kept."
                      .formatted(edit.path())));
        } else if (error != null) {
          obstacles.add(new Obstacle(edit.path(), error.message()));
        } else if (znode != null) {
          stats.put(edit.path(), znode.stat());
        }
      }
    }
    return new Plan(root, releases -> draft(releases, proposal.edits(), stats), obstacles);
  }

  private static String commonAncestor(String one, String other) {
    return ZnodePath.isInSubtree(other, one) ? one : commonAncestor(ZnodePath.parent(one), other);
  }

  private static Draft draft(Releases releases, List<Edit> edits, Map<String, ZnodeStat> stats) {
    Draft draft = releases.draft();
    for (Edit edit : edits) {
      String key = releases.keyOf(edit.path());
      byte[] data = edit.data();
      draft =
          (data == null ? draft.delete(key) : draft.put(key, data))
              .expect(key, stats.get(edit.path()));
    }
    return draft;
  }

  static List<Change> describe(List<ValueChange> changes, Budget budget) {
    List<Change> described = new ArrayList<>();
    for (ValueChange it : changes) {
      budget.checkTime();
      List<String> lines =
          Difference.of(
              Objects.requireNonNullElse(it.before(), new byte[0]),
              Objects.requireNonNullElse(it.after(), new byte[0]));
      lines.forEach(line -> budget.spend(line.length()));
      described.add(new Change(it.key(), it.kind(), lines));
    }
    return described;
  }

  private <T> T ask(String root, Function<Releases, CompletableFuture<T>> request) {
    String valid = ConfigValues.valid(root);
    budget.checkTime();
    return await(http.withReleases(user, valid, request));
  }

  private static <T> T await(CompletableFuture<T> answer) {
    return Budget.await(
        answer,
        "The ensemble does not answer. If you were publishing, check the list of releases later.");
  }
}
