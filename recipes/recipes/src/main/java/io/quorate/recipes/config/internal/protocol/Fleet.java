package io.quorate.recipes.config.internal.protocol;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads who runs which configuration, and the rollouts. Applications use the methods of {@link
 * Releases} instead.
 */
public final class Fleet {
  private static final int PATHS_MAX = 10;
  private static final int MARKS_MAX = 1_500;
  private static final int LINE_CHARS_MAX = 2_500;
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
    return around(StoredProgress.ALL, root)
        .filter(
            it ->
                ZnodePath.isInSubtree(it.subject(), places.absolute(root))
                    || proposed.contains(it.value().id() + Places.ORDER))
        .sorted(Comparator.comparingLong(it -> it.stat().czxid()))
        .map(
            it ->
                copy(
                    it.value().toStatus(),
                    path -> places.relative(Texts.reason(path)),
                    true,
                    MARKS_MAX))
        .toList();
  }

  /** Returns the paths of the orders of a rollout, also for its values outside the root. */
  public List<String> orders(String root, String id) {
    return Stream.concat(
            Stream.of(places.absolute(root)),
            around(StoredProgress.ALL, root)
                .filter(it -> it.value().id().equals(id))
                .map(Filed::subject))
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
    return StoredProgress.ALL
        .codec()
        .encode(StoredProgress.of(copy(status, places::absolute, isOpen, MARKS_MAX)));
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
        it.phase(),
        it.outcome(),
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
                        mark.state(),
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
