package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The phase of a rollout, and the question that is open. Each question begins a <i>round</i>, in
 * which no earlier answer counts. Pure.
 */
final class QuestionRounds {
  /** The first round. Any answer shows that its process was alive in this rollout. */
  static final int ROLL_CALL = 1;

  /**
   * @param listed the audience, besides the sessions {@link #upTo}
   * @param addressed the running sessions for which it is meant
   */
  record Question(int round, Step step, List<ReaderProcess> listed, Set<Long> addressed) {}

  private final Options options;
  private final ReaderProcesses members;

  private Phase phase = Phase.PREPARING;
  private int moves;
  private int stage;
  private Question question = new Question(0, Step.CALL, List.of(), Set.of());

  /** All sessions up to this one are asked too, so that a large audience needs no list. */
  private long upTo;

  /** The last round that all processes had to answer. */
  private int lastForAll;

  private boolean isExtended;

  /** The sessions that have missed a deadline. Nobody waits for them until they answer again. */
  private final Set<Long> missed = new HashSet<>();

  /** The sessions whose results count after the release is stored. */
  private final Set<Long> settling = new HashSet<>();

  QuestionRounds(Options options, ReaderProcesses members) {
    this.options = options;
    this.members = members;
  }

  Phase phase() {
    return phase;
  }

  /** Returns a number that rises with each entry into a phase. */
  int moves() {
    return moves;
  }

  /** Returns the number of the present stage; 0 before the first. */
  int stage() {
    return stage;
  }

  boolean isLastStage() {
    return stage == options.stages().steps().size();
  }

  void nextStage() {
    stage++;
  }

  Question question() {
    return question;
  }

  int lastForAll() {
    return lastForAll;
  }

  long upTo() {
    return upTo;
  }

  /** Adds all sessions up to this one to the next questions. 0 adds none. */
  void includeUpTo(long session) {
    upTo = session;
  }

  void enter(Phase next) {
    phase = next;
    moves++;
  }

  /** Begins a round for some processes. */
  void order(Step step, Phase next, List<ReaderProcess> audience) {
    question =
        new Question(
            question.round() + 1,
            step,
            audience.stream().filter(it -> it.session() > upTo).toList(),
            audience.stream().map(ReaderProcess::session).collect(Collectors.toSet()));
    isExtended = false;
    enter(next);
  }

  /** Begins a round that all processes answer. */
  void askAll(Phase next) {
    boolean isFinal = options.mode() == Mode.ASKED || (next == Phase.CONFIRMING && isLastStage());
    order(isFinal ? Step.DECIDE : Step.ASK, next, members.canaries());
    lastForAll = question.round();
  }

  /** Begins the round in which these processes take the stored release. */
  void settle(List<ReaderProcess> readers) {
    readers.forEach(it -> settling.add(it.session()));
    order(Step.STORED, Phase.STORING, List.of());
  }

  boolean isSettling(ReaderProcess process) {
    return settling.contains(process.session());
  }

  boolean isInAudience(ReaderProcess process) {
    return process.session() <= upTo
        || question.listed().stream().anyMatch(it -> it.session() == process.session());
  }

  boolean hasAnswered(ReaderProcess process) {
    return process.hasAnswered(question.round());
  }

  boolean hasDecided(ReaderProcess process) {
    return hasAnswered(process) && (!process.isProvisional() || phase == Phase.APPLYING);
  }

  boolean hasMissedADeadline(ReaderProcess process) {
    return missed.contains(process.session());
  }

  /** Waits again for those of these processes that have answered. */
  void noteAnswers(Collection<ReaderProcess> running) {
    running.stream().filter(this::hasAnswered).forEach(it -> missed.remove(it.session()));
  }

  /** Returns the processes whose answers to this round are still to come. */
  List<ReaderProcess> awaited() {
    List<ReaderProcess> asked =
        switch (phase) {
          case CALLING ->
              members.inSilentGroups(ROLL_CALL).stream().filter(this::isInAudience).toList();
          case ASKING_FIRST -> members.where(this::isInAudience);
          case APPLYING -> members.canaries();
          case SETTLING -> members.where(this::isSettling);
          default -> members.running();
        };
    boolean mustBeFinal = phase == Phase.ASKING || phase == Phase.CONFIRMING;
    return asked.stream()
        .filter(it -> !it.isGone() && (members.isChosen(it) || !hasMissedADeadline(it)))
        .filter(it -> !hasAnswered(it) || (mustBeFinal && it.isProvisional()))
        .filter(it -> it.fault().isEmpty() || phase == Phase.SETTLING)
        .toList();
  }

  /** Notes the end of the time for the answers. Returns false if the round gets that time again. */
  boolean expire() {
    List<ReaderProcess> late = awaited();
    if (!isExtended && late.stream().anyMatch(ReaderProcess::isProvisional)) {
      isExtended = true; // another release came first, so the readers check again
      enter(phase);
      return false;
    }
    late.forEach(it -> missed.add(it.session()));
    return true;
  }
}
