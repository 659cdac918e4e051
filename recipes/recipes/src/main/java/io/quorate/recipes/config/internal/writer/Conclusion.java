package io.quorate.recipes.config.internal.writer;

import static io.quorate.recipes.config.internal.protocol.Texts.sentence;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.Restarts.Start;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Ends a rollout, and collects its result. The release is stored only after the last stage, so a
 * failure has nothing to undo but the starts with the new values. Pure.
 */
final class Conclusion {
  private final Options options;
  private final ChangedValues changes;
  private final ReaderProcesses members;
  private final Restarts restarts;
  private final QuestionRounds rounds;
  private final Sentences sentences;

  private final List<String> lines = new ArrayList<>();
  private final Set<String> withoutEvidence = new TreeSet<>();
  private List<String> missingEvidence = List.of();
  private List<String> unvalidatedKeys = List.of();
  private Outcome outcome = Outcome.RUNNING;
  private String reason = "";
  private long release;
  private boolean isStored;

  Conclusion(
      Options options,
      ChangedValues changes,
      ReaderProcesses members,
      Restarts restarts,
      QuestionRounds rounds,
      Sentences sentences) {
    this.options = options;
    this.changes = changes;
    this.members = members;
    this.restarts = restarts;
    this.rounds = rounds;
    this.sentences = sentences;
  }

  void note(String line) {
    lines.add(line);
  }

  /** Records keys or processes that pass without evidence. */
  void excuse(Collection<String> names) {
    withoutEvidence.addAll(names);
  }

  void setUnvalidated(List<Key> keys) {
    unvalidatedKeys = Sentences.names(keys);
  }

  boolean isStored() {
    return isStored;
  }

  /** Returns whether a fault can still keep the release from being stored. */
  boolean isOpen() {
    return !isStored && rounds.phase() != Phase.WITHDRAWING;
  }

  // ---- success

  /** Lets the driver store the release. */
  void store() {
    members.all().stream().filter(options::overrules).forEach(it -> withoutEvidence.add(it.name()));
    if (!withoutEvidence.isEmpty() && options.mode() != Mode.FORCED) {
      note(Sentences.unproven(withoutEvidence));
    }
    rounds.settle(members.readers());
  }

  void stored(long number) {
    isStored = true;
    release = number;
    note(Sentences.stored(number));
    rounds.enter(Phase.SETTLING);
  }

  /** The processes have had their time to take the stored release. */
  void finish() {
    List<ReaderProcess> readers =
        members.where(it -> rounds.isSettling(it) && !members.hasStopped(it));
    if (readers.stream().anyMatch(it -> it.fault().isPresent())) {
      fail(StopReason.rejectedAfterStoring(sentences.rejections(readers)));
    } else {
      end(
          Outcome.RELEASED,
          Sentences.applied(
              readers, readers.stream().filter(it -> !rounds.hasAnswered(it)).toList()));
    }
  }

  void end(Outcome result, String line) {
    outcome = result;
    reason = result == Outcome.UNKNOWN ? line : reason;
    note(line);
    rounds.enter(Phase.ENDED);
  }

  // ---- failure

  /** The values must not spread further. */
  void fail(StopReason why) {
    if (rounds.phase() == Phase.WITHDRAWING) {
      return;
    }
    explain(why);
    if (!isStored && restarts.hasBegunAny()) {
      withdrawStarts();
    } else {
      endAfterFailure();
    }
  }

  /** Fails if there is a reason, and returns whether there is one. */
  boolean failsFor(Optional<StopReason> why) {
    why.ifPresent(this::fail);
    return why.isPresent();
  }

  /** As {@link #fail}, but the driver can no longer write or see anything. */
  void giveUp(StopReason why) {
    if (rounds.phase() != Phase.WITHDRAWING) {
      explain(why);
    }
    endAfterFailure();
  }

  private boolean wasUsed() {
    return members.hasChosen() || restarts.hasBegunAny();
  }

  private void explain(StopReason why) {
    boolean isInStage = rounds.stage() > 0 && !isStored && (wasUsed() || !restarts.all().isEmpty());
    if (!why.unproven().isEmpty()) {
      missingEvidence = why.unproven().stream().filter(name -> !name.isEmpty()).toList();
    }
    reason = sentence(isInStage ? Sentences.inStage(rounds.stage(), why.text()) : why.text());
    if (isStored || wasUsed()) {
      note(reason);
    }
  }

  /** A process keeps what it has built from its start values, so it must start once more. */
  private void withdrawStarts() {
    var unused = restarts.takeDue();
    for (Start start : restarts.all()) {
      ReaderProcess process = start.process;
      if (process != null
          && options.restartable() != null
          && restarts.obstacle(process).isEmpty()) {
        note(Sentences.restarting(process));
        start.replacedAbove = Math.max(process.session(), members.newestSession());
        start.isRestarting = true;
        restarts.run(process);
      }
    }
    rounds.includeUpTo(0);
    rounds.order(Step.WITHDRAW, Phase.WITHDRAWING, List.of());
  }

  void followWithdrawal(boolean isLate) {
    boolean isDone = true;
    for (Start start : restarts.all()) {
      if (start.replacedAbove != 0) {
        Optional<ReaderProcess> next = restarts.replacementOf(start);
        next.ifPresent(it -> note(Sentences.replacedBy(it)));
        start.replacedAbove = next.isPresent() ? 0 : start.replacedAbove;
        start.process = next.isPresent() ? null : start.process;
        isDone &= next.isPresent();
      } else if (start.process != null) {
        isDone &= restarts.processOf(start).filter(it -> it.is(TrialState.STARTED)).isEmpty();
      }
    }
    if (isDone || isLate) {
      endAfterFailure();
    }
  }

  private void endAfterFailure() {
    if (isStored) {
      end(Outcome.FAILED, Sentences.staysStored(release));
    } else if (!wasUsed()) {
      end(Outcome.REFUSED, Sentences.nothingChanged(reason));
    } else {
      restarts.all().stream()
          .flatMap(it -> Stream.ofNullable(it.process))
          .forEach(it -> note(Sentences.mustRestart(it)));
      long spared =
          members.readers().stream()
              .filter(it -> !members.isChosen(it) && it.hasVerdict() && !it.isGone())
              .count();
      end(Outcome.ROLLED_BACK, Sentences.rolledBack(rounds.isLastStage() ? 0 : spared));
    }
  }

  // ---- the status

  List<String> withoutEvidence() {
    return Texts.names(withoutEvidence);
  }

  RolloutStatus status(String id, String message) {
    return new RolloutStatus(
        id,
        message,
        changes.paths(),
        options.mode() == Mode.STAGED ? options.stages().steps() : List.of(),
        rounds.stage(),
        rounds.phase(),
        outcome,
        reason,
        release,
        members.all().stream().filter(it -> !isReplaced(it)).map(this::markOf).toList(),
        Sentences.names(
            members.counted().stream().flatMap(it -> it.keys(Use.START).stream()).toList()),
        unvalidatedKeys,
        missingEvidence,
        withoutEvidence(),
        List.copyOf(lines));
  }

  /** Spring Boot claims a start with one session, and continues it with another. */
  private boolean isReplaced(ReaderProcess member) {
    return restarts.all().stream()
        .anyMatch(
            it ->
                it.ticket == member.session()
                    && it.process != null
                    && it.process.session() != it.ticket);
  }

  Mark markOf(ReaderProcess it) {
    return new Mark(
        Zxid.format(it.session()),
        it.name(),
        it.group().application(),
        it.group().identity(),
        it.host(),
        stateOf(it),
        it.fault().map(sentences::describe).or(it::failure).orElse(""));
  }

  private State stateOf(ReaderProcess it) {
    if (!options.counts(it)) {
      return State.IGNORED;
    } else if (it.fault().isPresent()) {
      return State.REJECTED;
    } else if (it.failure().isPresent()) {
      return State.UNHEALTHY;
    } else if (it.isGone()) {
      return members.hasStopped(it) ? State.STOPPED : State.LOST;
    } else if (!isStored && (members.isChosen(it) || it.is(TrialState.STARTING))) {
      return State.CHOSEN;
    } else if (!it.hasVerdict()) {
      return State.UNCHECKED;
    } else if (isStored ? !rounds.isSettling(it) : !it.mayRead()) {
      return State.UNAFFECTED;
    } else if (!it.keys(Use.START).isEmpty()) {
      return State.UNPROVEN;
    }
    return isStored && rounds.hasAnswered(it) ? State.APPLIED : State.ACCEPTED;
  }
}
