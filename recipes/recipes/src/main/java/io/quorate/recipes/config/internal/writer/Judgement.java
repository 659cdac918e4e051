package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.TrialState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Judges what the processes have reported. It changes nothing. Pure. */
final class Judgement {
  /** A stage fails when so many chosen processes of a group have stopped, and fewer still run. */
  private static final int STOPS_MAX = 3;

  private final Options options;
  private final ChangedValues changes;
  private final ReaderProcesses members;
  private final Evidence evidence;
  private final QuestionRounds rounds;
  private final Sentences sentences;

  Judgement(
      Options options,
      ChangedValues changes,
      ReaderProcesses members,
      Evidence evidence,
      QuestionRounds rounds,
      Sentences sentences) {
    this.options = options;
    this.changes = changes;
    this.members = members;
    this.evidence = evidence;
    this.rounds = rounds;
    this.sentences = sentences;
  }

  /** Returns the first fault that a process shows during a stage. */
  Optional<StopReason> faultInStage(Duration inStage) {
    return members.counted().stream().flatMap(it -> faultOf(it, inStage).stream()).findFirst();
  }

  private Optional<StopReason> faultOf(ReaderProcess it, Duration inStage) {
    if (it.fault().isPresent()) {
      return it.fault().map(fault -> StopReason.rejectedBy(it, sentences.describe(fault)));
    } else if (it.failure().isPresent()) {
      boolean isStart = !members.isChosen(it) && it.is(TrialState.FAILED);
      return it.failure()
          .map(
              why ->
                  isStart
                      ? StopReason.startFailed(it, why)
                      : StopReason.unhealthy(it, inStage, why));
    } else if (!members.isChosen(it)) {
      return Optional.empty();
    } else if (members.hasStopped(it)) {
      return hasStoppedSuddenly(it)
          ? Optional.of(StopReason.stoppedWhileTaking(it))
          : Optional.empty();
    } else if (it.isGone()) {
      return Optional.of(StopReason.crashed(it, inStage));
    }
    return it.is(TrialState.DROPPED) || it.is(TrialState.UNSTORED)
        ? Optional.of(StopReason.returnedToOldValue(it, inStage))
        : Optional.empty();
  }

  /** An exception in a listener can end a process in order. */
  private boolean hasStoppedSuddenly(ReaderProcess it) {
    return rounds.phase() == Phase.APPLYING
        && rounds.question().addressed().contains(it.session())
        && !members.wasRecycled(it)
        && !evidence.hasAny(it.group())
        && it.answers().stream().allMatch(answer -> answer.round() < rounds.question().round());
  }

  /** A report that cannot be read may contain a refusal. */
  Optional<StopReason> unreadableAnswer() {
    return members.where(it -> it.isTrusted() && !it.unreadable().isEmpty()).stream()
        .findFirst()
        .map(StopReason::unreadableAnswer);
  }

  /** Returns the refusal of the processes that have checked the values. */
  Optional<StopReason> rejection() {
    List<ReaderProcess> readers = members.readers();
    return readers.stream().anyMatch(it -> it.fault().isPresent())
        ? Optional.of(StopReason.refusedBy(sentences.rejections(readers)))
        : Optional.empty();
  }

  /** Finds a key, an application or a label of the next stages without a process that answers. */
  Optional<StopReason> missingReaders() {
    List<ReaderGroup> silent =
        evidence.silent().stream().filter(it -> !options.excuses(it)).toList();
    if (!silent.isEmpty()) {
      return Optional.of(StopReason.silentGroups(silent));
    }
    List<Key> unread = evidence.unread().stream().filter(it -> !options.excuses(it)).toList();
    if (!unread.isEmpty()) {
      return Optional.of(StopReason.unreadKeys(unread));
    }
    return options.stages().steps().stream()
        .skip(rounds.stage() - 1)
        .filter(it -> it.contains("=") && members.select(it, rounds.lastForAll()).isEmpty())
        .filter(it -> !members.able(rounds.lastForAll()).isEmpty())
        .findFirst()
        .map(StopReason::nobodyMatches);
  }

  /** Finds a group in which too many chosen processes have stopped. */
  Optional<StopReason> tooManyStops() {
    return ReaderProcesses.byGroup(members.where(members::isChosen)).entrySet().stream()
        .filter(group -> !options.excuses(group.getKey()) && hasLostTooMany(group.getKey()))
        .findFirst()
        .map(
            group ->
                StopReason.stoppedWhileUsing(
                    group.getValue().stream().filter(members::hasStopped).toList()));
  }

  /** A deployment stops some processes, but neither all of a group nor most of the chosen ones. */
  private boolean hasLostTooMany(ReaderGroup group) {
    Predicate<ReaderProcess> isPeer = it -> it.group().equals(group);
    long stopped = members.stoppedCanaries().stream().filter(isPeer).count();
    return members.running().stream().noneMatch(isPeer)
        || (stopped >= STOPS_MAX && stopped > members.canaries().stream().filter(isPeer).count());
  }

  /**
   * A release that deletes a value in use and adds an unread one looks like a misspelled rename.
   */
  List<Key> misspelled() {
    List<Key> unread = evidence.unread();
    boolean deletesUsedValue =
        changes.deleted().stream().anyMatch(path -> !unread.contains(Key.of(path)));
    return Stream.concat(
            evidence.unknown().stream(),
            changes.created().stream()
                .map(Key::of)
                .filter(key -> deletesUsedValue && unread.contains(key)))
        .distinct()
        .toList();
  }
}
