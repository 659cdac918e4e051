package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows which keys each group has proven. A key is proven if a process has used its new value, or
 * has started with it, and has then passed a stage. Pure.
 */
final class Evidence {
  /** A key for which a group owes evidence. */
  record Gap(ReaderGroup group, Key key, Use use) {}

  private final Options options;
  private final ReaderProcesses members;
  private final List<String> paths;
  private final Set<Gap> proven = new HashSet<>();

  /**
   * @param paths the changed values
   */
  Evidence(Options options, ReaderProcesses members, List<String> paths) {
    this.options = options;
    this.members = members;
    this.paths = paths;
  }

  /** Returns the processes whose verdicts describe a running application. */
  private List<ReaderProcess> witnesses() {
    return members.where(it -> !members.hasStopped(it) || members.isChosen(it));
  }

  /** Returns the keys that the processes name, and each value that none of them knows. */
  private SortedSet<Key> keys() {
    SortedSet<Key> keys = new TreeSet<>();
    witnesses().stream()
        .flatMap(ReaderProcess::verdicts)
        .flatMap(Verdict::allKeys)
        .forEach(keys::add);
    Set<String> known = keys.stream().map(Key::path).collect(Collectors.toSet());
    paths.stream().filter(path -> !known.contains(path)).map(Key::of).forEach(keys::add);
    return keys;
  }

  /** Notes what these processes have shown in a stage that has passed. */
  void add(List<ReaderProcess> canaries) {
    for (Key key : keys()) {
      for (ReaderProcess it : canaries) {
        Use use = it.useOf(key).orElse(Use.OVERRIDDEN);
        if (!use.reads()) {
          continue;
        }
        if (it.is(TrialState.STARTED)) {
          proven.add(new Gap(it.group(), key, Use.START));
        }
        if (it.is(TrialState.STARTED)
            || (use == Use.LIVE
                && it.answers().stream().allMatch(answer -> hasUsed(answer, key)))) {
          proven.add(new Gap(it.group(), key, Use.LIVE));
        }
      }
    }
  }

  private static boolean hasUsed(RoundAnswer answer, Key key) {
    Verdict verdict = answer.verdict();
    if (verdict == null || verdict.useOf(key).filter(Use::needsEvidence).isEmpty()) {
      return true; // another reader of the process has this key
    }
    Key listed = verdict.keys(Use.LIVE).contains(key) ? key : Key.of(key.path());
    return answer.standing() == TrialState.TRYING && !answer.unused().contains(listed);
  }

  /** Requires that a running process of the group uses the live keys once more. */
  void doubt(ReaderGroup group) {
    proven.removeIf(it -> it.group.equals(group) && it.use == Use.LIVE);
  }

  boolean hasAny(ReaderGroup group) {
    return proven.stream().anyMatch(it -> it.group.equals(group));
  }

  /** Returns the gaps that the writer has not excused. */
  List<Gap> gaps() {
    return allGaps().filter(it -> !options.excuses(it.group) && !options.excuses(it.key)).toList();
  }

  private Stream<Gap> allGaps() {
    List<ReaderProcess> all = witnesses();
    return keys().stream()
        .flatMap(key -> all.stream().flatMap(it -> gapOf(it, key).stream()))
        .distinct()
        .filter(gap -> !proven.contains(gap));
  }

  private static Optional<Gap> gapOf(ReaderProcess member, Key key) {
    return member
        .useOf(key)
        .filter(Use::needsEvidence)
        .map(use -> new Gap(member.group(), key, use));
  }

  /** Returns the keys that no process reads. */
  List<Key> unread() {
    List<ReaderProcess> all = witnesses();
    return keys().stream()
        .filter(key -> all.stream().noneMatch(it -> it.useOf(key).filter(Use::reads).isPresent()))
        .toList();
  }

  /** Returns the new keys that all their readers take for misspelled. */
  List<Key> unknown() {
    List<ReaderProcess> all = witnesses();
    return keys().stream()
        .filter(
            key ->
                all.stream()
                    .flatMap(it -> it.useOf(key).stream())
                    .min(Comparator.naturalOrder())
                    .equals(Optional.of(Use.UNKNOWN)))
        .toList();
  }

  /** Returns the keys that some processes read, but none validates. */
  List<Key> unchecked() {
    List<Verdict> all = witnesses().stream().flatMap(ReaderProcess::verdicts).toList();
    return all.stream()
        .flatMap(it -> it.unchecked().stream())
        .distinct()
        .filter(key -> all.stream().noneMatch(it -> validates(it, key)))
        .toList();
  }

  private static boolean validates(Verdict verdict, Key key) {
    return verdict.useOf(key).filter(Use::reads).isPresent()
        && !verdict.unchecked().contains(key)
        && !verdict.unchecked().contains(Key.of(key.path()));
  }

  /** Returns the groups that may read a changed value, but have not said whether they use it. */
  List<ReaderGroup> silent() {
    return ReaderProcesses.byGroup(witnesses()).entrySet().stream()
        .filter(it -> it.getValue().stream().anyMatch(ReaderProcess::isTrusted))
        .filter(it -> isSilent(it.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A process that has never read a key does not speak for one that fell silent after its call. */
  private static boolean isSilent(List<ReaderProcess> group) {
    return group.stream().noneMatch(ReaderProcess::hasVerdict)
        || (group.stream().flatMap(ReaderProcess::verdicts).noneMatch(Verdict::reads)
            && group.stream().anyMatch(it -> !it.hasVerdict() && !it.answers().isEmpty()));
  }

  /** Returns the names of all that lacks evidence at the end of the stages, with an excuse. */
  List<String> excused() {
    return Stream.of(
            allGaps().map(it -> options.excuses(it.key) ? it.key.name() : it.group.application()),
            unread().stream().map(Key::name),
            silent().stream().map(ReaderGroup::application))
        .flatMap(names -> names)
        .toList();
  }
}
