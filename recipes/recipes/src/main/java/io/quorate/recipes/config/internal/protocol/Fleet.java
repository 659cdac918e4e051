package io.quorate.recipes.config.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.internal.ReleaseLabel;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads who runs which configuration, and the rollouts and policies. Applications use the methods
 * of {@link Releases} instead.
 */
public final class Fleet {
  private static final int PATHS_MAX = 10;
  private static final int MARKS_MAX = 1_500;
  private static final int LINE_CHARS_MAX = 2_500;
  private static final Codec<RolloutStatus> JSON = Places.json(RolloutStatus.class);

  /** The progress that the writers of rollouts show to other clients. */
  public static final Reports<RolloutStatus> PROGRESS =
      new Reports<>(
          Topics.ROLLOUTS,
          Codec.of(
              "a progress",
              JSON::encode,
              bytes -> copy(JSON.decode(bytes), Texts::reason, true, MARKS_MAX)));

  private static final Codec<Stages> STAGES = Places.json(Stages.class);
  private static final Reports<Stages> POLICIES =
      new Reports<>(
          Protection.ALL,
          Codec.of(
              "a policy",
              stages -> encodePolicy(stages, true),
              data -> STAGES.decode(Protection.decode(data).note().getBytes(UTF_8))));

  private final ZnodeReader tree;
  private final Places places;

  /**
   * Creates a view.
   *
   * @param tree the znodes that the user may read
   */
  public Fleet(ZnodeReader tree) {
    this.tree = tree;
    this.places = new Places(tree.namespace());
  }

  /**
   * {@return the running readers of the values at and below a path}
   *
   * @param root a value or a folder
   */
  public List<ReaderStatus> readers(String root) {
    String path = places.absolute(root);
    return around(ReaderReport.ALL, root)
        .filter(
            it ->
                it.value().follows(it.subject(), path)
                    || it.value()
                        .roots(it.subject())
                        .anyMatch(at -> ZnodePath.isInSubtree(at, path)))
        .map(it -> ReaderReport.statusOf(it, places.relative(it.subject())))
        .sorted(
            Comparator.comparing(ReaderStatus::application)
                .thenComparing(ReaderStatus::name)
                .thenComparing(ReaderStatus::path))
        .toList();
  }

  /**
   * {@return the running rollouts of the values at and below a path, the oldest first}
   *
   * @param root a value or a folder
   */
  public List<RolloutStatus> rollouts(String root) {
    Set<String> proposed =
        entries(places.candidates(root)).map(Attachments::nameOf).collect(Collectors.toSet());
    return around(PROGRESS, root)
        .filter(
            it ->
                ZnodePath.isInSubtree(it.subject(), places.absolute(root))
                    || proposed.contains(it.value().id() + Places.ORDER))
        .sorted(Comparator.comparingLong(it -> it.stat().czxid()))
        .map(it -> copy(it.value(), places::relative, true, MARKS_MAX))
        .toList();
  }

  /** Returns the protection that stands for a policy. */
  public static byte[] encodePolicy(Stages stages, boolean coversAll) {
    return new Protection(
            coversAll, ReleaseLabel.UNDER_POLICY, new String(STAGES.encode(stages), UTF_8))
        .encode();
  }

  /**
   * {@return the nearest policy at or above a path}
   *
   * @param path a value or a folder
   */
  public Optional<Stages> policy(String path) {
    return places.upwards(path).stream()
        .map(Protection::pathOf)
        .flatMap(at -> POLICIES.decode(at, tree.get(at)).stream())
        .map(Filed::value)
        .findFirst();
  }

  /**
   * {@return the policies at and below a path, by their paths}
   *
   * @param root a value or a folder
   */
  public SortedMap<String, Stages> policies(String root) {
    SortedMap<String, Stages> all = new TreeMap<>();
    POLICIES
        .readBelow(tree, places.absolute(root))
        .forEach(it -> all.put(places.relative(it.subject()), it.value()));
    return all;
  }

  /** Returns the paths of the orders of a rollout, also for its values outside the root. */
  public List<String> orders(String root, String id) {
    return Stream.concat(
            Stream.of(places.absolute(root)),
            around(PROGRESS, root).filter(it -> it.value().id().equals(id)).map(Filed::subject))
        .distinct()
        .flatMap(subject -> entries(Topics.CANDIDATES.folder(subject)))
        .filter(entry -> Attachments.nameOf(entry).equals(id + Places.ORDER))
        .distinct()
        .toList();
  }

  private Stream<String> entries(String path) {
    return Attachments.isEntry(path)
        ? Stream.of(path)
        : tree.children(path).stream().flatMap(child -> entries(ZnodePath.child(path, child)));
  }

  /** Returns the entries about a path, its ancestors and its descendants. */
  private <T> Stream<Filed<T>> around(Reports<T> reports, String root) {
    return Stream.concat(
        places.upwards(root).stream()
            .skip(1)
            .flatMap(at -> reports.read(tree, at, Integer.MAX_VALUE).stream()),
        reports.readBelow(tree, places.absolute(root)).stream());
  }

  /**
   * Returns the data that shows a status to other clients.
   *
   * @param isOpen whether all of them may read the values, which the texts can quote
   */
  public static byte[] progressOf(RolloutStatus status, Places places, boolean isOpen) {
    return JSON.encode(copy(status, places::absolute, isOpen, MARKS_MAX));
  }

  /** Returns a status for a list of rollouts. */
  public static RolloutStatus withoutProcesses(RolloutStatus status) {
    return copy(status, path -> path, true, 0);
  }

  /** Returns a status of limited size without control characters. */
  private static RolloutStatus copy(
      RolloutStatus it, UnaryOperator<String> path, boolean isOpen, int marksMax) {
    UnaryOperator<String> text = each -> isOpen ? Texts.clean(each, LINE_CHARS_MAX) : "";
    UnaryOperator<List<String>> texts = all -> isOpen ? all.stream().map(text).toList() : List.of();
    return new RolloutStatus(
        Texts.name(it.id()),
        text.apply(it.message()),
        it.paths().stream().limit(PATHS_MAX).map(path).toList(),
        it.stages().stream().map(Texts::reason).toList(),
        it.stage(),
        Objects.requireNonNull(it.phase()),
        Objects.requireNonNull(it.outcome()),
        text.apply(it.reason()),
        it.release(),
        it.processes().stream()
            .limit(marksMax)
            .map(
                mark ->
                    new RolloutStatus.Mark(
                        Texts.name(mark.sessionId()),
                        Texts.name(mark.name()),
                        Texts.name(mark.application()),
                        Texts.reason(mark.identity()),
                        Texts.name(mark.host()),
                        Objects.requireNonNull(mark.state()),
                        text.apply(mark.reason())))
            .toList(),
        texts.apply(Texts.names(it.unprovenKeys())),
        texts.apply(Texts.names(it.unvalidatedKeys())),
        texts.apply(Texts.names(it.missingEvidence())),
        // The console must know that there are some, even if it may not show them.
        isOpen || it.withoutEvidence().isEmpty()
            ? Texts.names(it.withoutEvidence())
            : List.of("..."),
        texts.apply(it.lines()));
  }
}
