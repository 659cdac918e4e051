package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Leads the writer of one rollout through its phases. It has no clock, thread or I/O. The driver
 * performs the action of each {@link Phase} that the machine enters, and reports what happens.
 *
 * <pre>
 * Phase         The writer waits for...                   Next phase
 * PREPARING     the first list of the processes           CALLING; if forced, STORING
 * CALLING       a living process in each group            ASKING_FIRST
 * ASKING_FIRST  its check of the values                   ASKING
 * ASKING        the checks of all processes               a stage; without stages, STORING;
 *                                                           in a dry run, ENDED
 *   a stage:
 * RESTARTING    a start with the values, if a key needs   ASKING, and then the stage again
 *                 one
 * APPLYING      the chosen processes to take the values   OBSERVING
 * OBSERVING     the time of the observation               CHECKING
 * CHECKING      the writer's own check                    CONFIRMING
 * CONFIRMING    a fresh answer of all processes           the next stage, or WAITING; the same stage
 *                                                           if evidence is missing; after the last
 *                                                           stage, STORING
 * WAITING       an approval                               CHECKING
 *
 * STORING       the transaction                           SETTLING
 * SETTLING      all processes to take the release         ENDED
 * WITHDRAWING   the end of the starts with the values     ENDED
 * </pre>
 *
 * <p>A rollback without stages begins with ASKING, and a release without readers with STORING. The
 * last stage can also wait for its approval before it begins. If a chosen process leaves just
 * before the transaction, CONFIRMING is repeated.
 *
 * <p>A failure leads to ENDED, through WITHDRAWING if a process has started with the values. This
 * class has the timeouts of the phases, and passes each event on:
 *
 * <ul>
 *   <li>{@link Asking} leads through the phases before the stages, {@link StageSequence} through
 *       the stages, {@link RestartTrials} through RESTARTING, and {@link Conclusion} to the end.
 *   <li>{@link ReaderProcesses} and {@link Restarts} choose the processes.
 *   <li>{@link Evidence} knows which keys are proven, and {@link Judgement} finds faults.
 *   <li>{@link QuestionRounds} has the phase, and knows whose answers are missing.
 *   <li>{@link Sentences} and {@link StopReason} have the texts.
 * </ul>
 */
final class RolloutMachine {
  /** The health checks of a start may fail for the observation, but at least for this time. */
  private static final Duration GRACE_MIN = Duration.ofSeconds(10);

  /**
   * The place of the machine, and the content of its present order.
   *
   * @param move rises with each entry into a phase
   * @param listed the audience, besides the sessions up to {@code upTo}
   */
  record Position(
      int move,
      Phase phase,
      int stage,
      Step step,
      int round,
      List<ReaderProcess> listed,
      long upTo,
      Order.Starts starts) {}

  /**
   * The readers as the driver sees them.
   *
   * @param running the processes that follow a changed value
   * @param stoppedCleanly the reports whose readers have announced their stop
   * @param hosts the groups of all visible readers, by {@link Restarts#hostKey}
   */
  record Readers(
      Collection<ReaderProcess> running,
      Set<String> stoppedCleanly,
      Map<String, Set<ReaderGroup>> hosts,
      long nanos) {}

  private final Options options;
  private final ReaderProcesses members;
  private final Restarts restarts;
  private final QuestionRounds rounds;
  private final Judgement judgement;
  private final Conclusion conclusion;
  private final Asking asking;
  private final RestartTrials trials;
  private final StageSequence stages;

  RolloutMachine(Options options, ChangedValues changes) {
    this.options = options;
    this.members = new ReaderProcesses(options);
    this.restarts = new Restarts(options, members);
    this.rounds = new QuestionRounds(options, members);
    Evidence evidence = new Evidence(options, members, changes.paths());
    Sentences sentences = new Sentences(changes.values());
    this.judgement = new Judgement(options, changes, members, evidence, rounds, sentences);
    this.conclusion = new Conclusion(options, changes, members, restarts, rounds, sentences);
    this.asking = new Asking(options, changes, members, evidence, rounds, judgement, conclusion);
    this.trials = new RestartTrials(options, members, evidence, restarts, rounds, conclusion);
    this.stages =
        new StageSequence(
            options, members, evidence, restarts, rounds, judgement, trials, conclusion);
  }

  // ---- events

  void see(Readers readers) {
    stages.setTime(readers.nanos());
    members.update(readers.running(), readers.stoppedCleanly());
    restarts.see(readers.hosts());
    rounds.noteAnswers(readers.running());
    if (conclusion.isOpen() && conclusion.failsFor(fault())) {
      return;
    }
    switch (rounds.phase()) {
      case PREPARING -> asking.begin();
      case RESTARTING -> trials.follow();
      case WITHDRAWING -> conclusion.followWithdrawal(false);
      case CALLING, ASKING_FIRST, ASKING, APPLYING, CONFIRMING, SETTLING -> {
        if (rounds.awaited().isEmpty()) {
          endRound();
        }
      }
      default -> {}
    }
  }

  private Optional<StopReason> fault() {
    Optional<StopReason> inStage =
        rounds.stage() > 0 ? judgement.faultInStage(stages.elapsed()) : Optional.empty();
    return options.mode() == Mode.FORCED ? inStage : inStage.or(judgement::unreadableAnswer);
  }

  /** The {@link #timeout} has passed, and {@link #see} has shown all answers up to then. */
  void timedOut() {
    switch (rounds.phase()) {
      case OBSERVING -> rounds.enter(Phase.CHECKING);
      case CHECKING -> conclusion.fail(StopReason.lateCheck());
      case RESTARTING -> trials.timedOut();
      case WITHDRAWING -> conclusion.followWithdrawal(true);
      default -> {
        if (rounds.expire()) {
          endRound();
        }
      }
    }
  }

  private void endRound() {
    List<ReaderProcess> silent =
        members.canaries().stream().filter(it -> !rounds.hasDecided(it)).toList();
    if (!silent.isEmpty() && rounds.phase() != Phase.SETTLING) {
      conclusion.fail(StopReason.noAnswerOf(silent, timeout().orElseThrow()));
      return;
    }
    switch (rounds.phase()) {
      case CALLING -> asking.afterRollCall();
      case ASKING_FIRST -> asking.afterFirstAnswers();
      case ASKING -> afterAsking();
      case APPLYING -> rounds.enter(Phase.OBSERVING);
      case CONFIRMING -> stages.afterConfirming();
      case SETTLING -> conclusion.finish();
      default -> throw new IllegalStateException(rounds.phase() + " has no round.");
    }
  }

  private void afterAsking() {
    if (conclusion.failsFor(judgement.rejection())) {
      return;
    }
    if (rounds.stage() > 0) {
      stages.resume();
    } else if (asking.afterAllAnswers()) {
      stages.beginNext();
    }
  }

  /** The writer's check has passed. */
  void checked() {
    rounds.askAll(Phase.CONFIRMING);
  }

  void approved() {
    stages.approved();
  }

  /** The command for a withdrawn start has succeeded. */
  void restarted(ReaderProcess target) {
    trials.commandSucceeded(target);
  }

  void restartFailed(ReaderProcess target, String why) {
    trials.commandFailed(target, why);
  }

  /** Nothing was stored. One more round shows whether that process has crashed. */
  void canaryLeftBeforeCommit() {
    rounds.askAll(Phase.CONFIRMING);
  }

  void stored(long number) {
    conclusion.stored(number);
  }

  /** The values must not spread further. */
  void fail(String why) {
    conclusion.fail(StopReason.of(why));
  }

  /** As {@link #fail}, but the driver can no longer write or see anything. */
  void giveUp(String why) {
    conclusion.giveUp(StopReason.of(why));
  }

  void end(Outcome result, String line) {
    conclusion.end(result, line);
  }

  void note(String line) {
    conclusion.note(line);
  }

  // ---- effects, which the driver reads after each event

  /** Returns how long the present phase may last. */
  Optional<Duration> timeout() {
    Duration deadline = options.deadline();
    return Optional.ofNullable(
        switch (rounds.phase()) {
          case CALLING, ASKING_FIRST, ASKING, CONFIRMING, SETTLING -> deadline;
          case APPLYING -> deadline.plus(options.stages().observation());
          case OBSERVING -> options.stages().observation();
          case CHECKING -> Options.CHECK_TIMEOUT;
          case RESTARTING -> options.restartTimeout();
          case WITHDRAWING ->
              restarts.all().stream().anyMatch(it -> it.replacedAbove != 0)
                  ? options.restartTimeout()
                  : deadline;
          case PREPARING, WAITING, STORING, ENDED -> null;
        });
  }

  int move() {
    return rounds.moves();
  }

  Position position() {
    Duration grace = Collections.max(List.of(GRACE_MIN, options.stages().observation()));
    QuestionRounds.Question open = rounds.question();
    return new Position(
        rounds.moves(),
        rounds.phase(),
        rounds.stage(),
        open.step(),
        open.round(),
        open.listed(),
        rounds.upTo(),
        restarts.toOrder(open.step(), grace));
  }

  boolean isStored() {
    return conclusion.isStored();
  }

  /** Returns the processes that must still run when the release is stored. */
  List<ReaderProcess> canaries() {
    return members.canaries();
  }

  /** Returns the processes for which the restart command must run now, each only once. */
  List<ReaderProcess> takeRestarts() {
    return restarts.takeDue();
  }

  List<String> withoutEvidence() {
    return conclusion.withoutEvidence();
  }

  RolloutStatus status(String id, String message) {
    return conclusion.status(id, message);
  }

  Mark markOf(ReaderProcess process) {
    return conclusion.markOf(process);
  }
}
