package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.writer.Evidence.Gap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Leads from one stage to the next. A stage is repeated with a further process, or with a restart,
 * while {@link Evidence} is missing. Pure.
 */
final class StageSequence {
  private final Options options;
  private final ReaderProcesses members;
  private final Evidence evidence;
  private final Restarts restarts;
  private final QuestionRounds rounds;
  private final Judgement judgement;
  private final RestartTrials trials;
  private final Conclusion conclusion;

  /** Whether the next widening of the audience is approved. The last stage keeps its approval. */
  private boolean isApproved;

  private long nowNanos;
  private long begunNanos;

  StageSequence(
      Options options,
      ReaderProcesses members,
      Evidence evidence,
      Restarts restarts,
      QuestionRounds rounds,
      Judgement judgement,
      RestartTrials trials,
      Conclusion conclusion) {
    this.options = options;
    this.members = members;
    this.evidence = evidence;
    this.restarts = restarts;
    this.rounds = rounds;
    this.judgement = judgement;
    this.trials = trials;
    this.conclusion = conclusion;
  }

  void setTime(long nanos) {
    nowNanos = nanos;
  }

  /** Returns for how long the chosen processes have had the values. */
  Duration elapsed() {
    return Duration.ofNanos(nowNanos - begunNanos);
  }

  void beginNext() {
    rounds.nextStage();
    resume();
  }

  /** Begins or continues the present stage. All processes have just answered. */
  void resume() {
    List<Gap> forStarts =
        evidence.gaps().stream()
            .filter(it -> it.use() == Use.START && !restarts.has(it.group()))
            .toList();
    begunNanos = nowNanos;
    if (conclusion.failsFor(judgement.missingReaders())) {
      return;
    }
    if (rounds.isLastStage() && needsApproval()) {
      conclusion.note(Sentences.awaitsApprovalBefore(rounds.stage()));
      rounds.enter(Phase.WAITING);
    } else if (!forStarts.isEmpty()) {
      trials.begin(forStarts);
    } else {
      widen();
    }
  }

  private boolean needsApproval() {
    return options.stages().needsApproval() && !isApproved;
  }

  private void widen() {
    members.choose(
        members.select(options.stages().steps().get(rounds.stage() - 1), rounds.lastForAll()));
    rounds.includeUpTo(rounds.isLastStage() ? members.newestSession() : 0);
    if (members.hasUnobserved()) {
      isApproved &= rounds.isLastStage();
      rounds.order(Step.TRY, Phase.APPLYING, members.canaries());
    } else if (rounds.isLastStage()) {
      rounds.askAll(Phase.CONFIRMING);
    } else {
      leave(); // a stage that adds no process is skipped
    }
  }

  /** The approval can come hours later, so the stage must pass once more. */
  void approved() {
    isApproved = true;
    members.forgetStops();
    conclusion.note(Sentences.approved(rounds.stage()));
    if (members.hasChosen()) {
      rounds.enter(Phase.CHECKING);
    } else {
      rounds.askAll(Phase.ASKING);
    }
  }

  /** The chosen processes have answered after the observation. */
  void afterConfirming() {
    List<FailureShares> requests = FailureShares.of(members);
    Optional<FailureShares> worse = requests.stream().filter(FailureShares::isWorse).findFirst();
    if (worse.isPresent()) {
      restarts.all().forEach(it -> it.isRevoked = it.group.equals(worse.get().group()));
      conclusion.fail(StopReason.of(worse.get().toString()));
      return;
    }
    List<ReaderProcess> canaries = members.observed();
    if (members.hasUnobserved() && !canaries.isEmpty()) {
      conclusion.note(Sentences.passed(rounds.stage(), canaries, options.stages().observation()));
      requests.forEach(it -> conclusion.note(Sentences.inStage(rounds.stage(), it + ".")));
    }
    members.markObserved();
    evidence.add(canaries);
    leave();
  }

  /** The last stage must find the evidence complete. No stage may lose all processes of a group. */
  private void leave() {
    if (conclusion.failsFor(judgement.missingReaders())) {
      return;
    }
    Set<ReaderGroup> deserted = members.desertedGroups();
    // The values may have caused the stops.
    deserted.forEach(evidence::doubt);
    if (conclusion.failsFor(judgement.tooManyStops())) {
      return;
    }
    boolean needsAll = rounds.stage() >= options.stages().steps().size() - 1;
    List<Gap> gaps =
        evidence.gaps().stream().filter(it -> needsAll || deserted.contains(it.group())).toList();
    if (!gaps.isEmpty()) {
      repeatFor(gaps);
    } else if (rounds.isLastStage()) {
      conclusion.excuse(evidence.excused());
      conclusion.store();
    } else if (needsApproval()) {
      conclusion.note(Sentences.awaitsApprovalAfter(rounds.stage()));
      rounds.enter(Phase.WAITING);
    } else {
      members.forgetStops();
      beginNext();
    }
  }

  /** Repeats the stage with one more process that reads each key, or else with a restart. */
  private void repeatFor(List<Gap> gaps) {
    List<Gap> forStarts = new ArrayList<>();
    for (Gap gap : gaps) {
      Optional<ReaderProcess> further =
          gap.use() == Use.LIVE
              ? members.furtherReader(gap.group(), gap.key(), rounds.lastForAll())
              : Optional.empty();
      if (further.isPresent()) {
        members.choose(List.of(further.get()));
      } else if (gap.use() == Use.LIVE && members.observeAgainForWorkers(gap.group())) {
        continue;
      } else if (restarts.has(gap.group())
          || members.running().stream().noneMatch(it -> it.group().equals(gap.group()))) {
        conclusion.fail(StopReason.unused(gap));
        return;
      } else if (gap.use() == Use.START || !members.hasUnobserved()) {
        // If a process has just been chosen, a live key first gets another observation.
        forStarts.add(gap);
      }
    }
    begunNanos = nowNanos;
    isApproved &= rounds.isLastStage();
    if (!members.hasUnobserved() || forStarts.stream().anyMatch(it -> it.use() == Use.START)) {
      trials.begin(forStarts);
    } else {
      rounds.order(Step.TRY, Phase.APPLYING, members.canaries());
    }
  }
}
