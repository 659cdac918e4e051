package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Asks the running processes to check the values, before anybody uses them. A check can end its
 * process. So a roll call first finds a living process in each group, which then takes that risk
 * for the others. Pure.
 */
final class Asking {
  /** The roll call begins with so many processes of each group. */
  private static final int CALLED_FIRST = 3;

  private final Options options;
  private final ChangedValues changes;
  private final ReaderProcesses members;
  private final Evidence evidence;
  private final QuestionRounds rounds;
  private final Judgement judgement;
  private final Conclusion conclusion;

  Asking(
      Options options,
      ChangedValues changes,
      ReaderProcesses members,
      Evidence evidence,
      QuestionRounds rounds,
      Judgement judgement,
      Conclusion conclusion) {
    this.options = options;
    this.changes = changes;
    this.members = members;
    this.evidence = evidence;
    this.rounds = rounds;
    this.judgement = judgement;
    this.conclusion = conclusion;
  }

  void begin() {
    if (options.mode() == Mode.FORCED) {
      conclusion.excuse(changes.paths());
      conclusion.store();
    } else if (options.mode() == Mode.ASKED && members.all().isEmpty()) {
      var unused = accept(); // nobody can be asked
    } else if (isEmergency()) {
      rounds.askAll(Phase.ASKING);
    } else {
      rounds.order(
          Step.CALL,
          Phase.CALLING,
          ReaderProcesses.bestOfEachGroup(members.running(), CALLED_FIRST));
    }
  }

  /** A rollback must work while the stored values keep all readers down. */
  private boolean isEmergency() {
    return options.isRollback() && options.mode() != Mode.STAGED;
  }

  /** If the first processes of a group are silent, the roll call is repeated for all. */
  void afterRollCall() {
    if (rounds.upTo() == 0
        && !members.inSilentGroups(QuestionRounds.ROLL_CALL).stream()
            .allMatch(rounds::isInAudience)) {
      rounds.includeUpTo(Long.MAX_VALUE);
      rounds.order(Step.CALL, Phase.CALLING, List.of());
      return;
    }
    rounds.includeUpTo(0);
    List<ReaderProcess> first =
        ReaderProcesses.bestOfEachGroup(
            members.where(it -> it.hasAnswered(QuestionRounds.ROLL_CALL)), 1);
    if (first.isEmpty() && !evidence.silent().isEmpty()) {
      refuseSilence();
    } else {
      askFirst(first);
    }
  }

  private void askFirst(List<ReaderProcess> some) {
    some.forEach(members::askFirst);
    if (some.isEmpty()) {
      rounds.askAll(Phase.ASKING);
    } else {
      rounds.order(Step.FIRST, Phase.ASKING_FIRST, some);
    }
  }

  /** One process of a group may stop in order during its check. Another one then replaces it. */
  void afterFirstAnswers() {
    List<ReaderProcess> further = new ArrayList<>();
    for (ReaderProcess it :
        members.where(it -> rounds.isInAudience(it) && !rounds.hasAnswered(it))) {
      // If it refuses without a check, the check is still untested.
      if (it.fault().isPresent() && conclusion.failsFor(judgement.rejection())) {
        return;
      }
      List<ReaderProcess> peers = members.where(peer -> peer.group().equals(it.group()));
      Optional<ReaderProcess> next =
          peers.stream()
              .filter(peer -> !peer.isGone() && !rounds.hasMissedADeadline(peer))
              .min(Comparator.comparing(peer -> !peer.hasAnswered(QuestionRounds.ROLL_CALL)));
      if (!members.hasStopped(it)) {
        conclusion.fail(StopReason.lostWhileChecking(it, options.deadline()));
        return;
      } else if (next.isEmpty() || members.first().stream().filter(peers::contains).count() > 1) {
        conclusion.fail(StopReason.stoppedWhileChecking(it));
        return;
      }
      further.add(next.get());
    }
    askFirst(further);
  }

  /** Returns whether the stages can begin. Otherwise it has concluded the rollout. */
  boolean afterAllAnswers() {
    boolean isSilence =
        members.readers().stream().anyMatch(ReaderProcess::isTrusted)
            && members.running().stream().noneMatch(rounds::hasAnswered);
    if (isSilence && !isEmergency()) {
      refuseSilence();
      return false;
    }
    return accept();
  }

  private void refuseSilence() {
    conclusion.fail(StopReason.noAnswerAtAll(members.readers(), options.deadline()));
  }

  /** No process has refused the values. Returns whether the stages can begin. */
  private boolean accept() {
    conclusion.setUnvalidated(evidence.unchecked());
    List<Key> doubtful =
        options.mode() == Mode.STAGED || isEmergency() ? List.of() : judgement.misspelled();
    List<Key> refused = doubtful.stream().filter(key -> !options.excuses(key)).toList();
    if (!refused.isEmpty()) {
      conclusion.fail(StopReason.unknownKeys(refused));
      return false;
    }
    conclusion.excuse(Sentences.names(doubtful));
    List<ReaderProcess> silent =
        members.readers().stream().filter(it -> !rounds.hasDecided(it)).toList();
    Sentences.answers(options, members, evidence, silent).forEach(conclusion::note);
    if (options.mode() == Mode.DRY_RUN) {
      conclusion.end(Outcome.CHECKED, Sentences.DRY_RUN);
    } else if (options.mode() != Mode.STAGED) {
      conclusion.store();
    }
    return options.mode() == Mode.STAGED;
  }
}
