package io.quorate.recipes.config;

import static io.quorate.recipes.config.internal.RolloutTexts.sentence;
import static io.quorate.recipes.config.internal.RolloutTexts.time;

import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.config.internal.Instruction.Step;
import io.quorate.recipes.config.internal.ReaderProcess;
import io.quorate.recipes.config.internal.ReportedKeys;
import io.quorate.recipes.config.internal.RolloutTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes all decisions of one rollout. It has no clock, thread or I/O.
 *
 * <p>The driver performs the action of each {@link Phase} that the machine enters, and reports what
 * happens. The phases in brackets occur only with stages:
 *
 * <pre>
 * [ASKING, and for each early stage: APPLYING OBSERVING CHECKING CONFIRMING WAITING]
 * ASKING STORING APPLYING [OBSERVING CHECKING CONFIRMING]
 * </pre>
 */
final class RolloutMachine {

  /** The ways to release. */
  enum Mode {
    DRY_RUN,
    FORCED,
    ASKED,
    STAGED
  }

  private final Mode mode;
  private final Stages stages;
  private final Duration deadline;
  private final boolean hasCheck;
  private final boolean allowsUnknownKeys;

  private final SortedMap<Long, ReaderProcess> processes = new TreeMap<>();

  /** The sessions that use the new values. None is ever removed or replaced. */
  private final Set<Long> chosen = new TreeSet<>();

  /** The sessions that certainly read a value, but have not answered. Some may have died of it. */
  private final Set<Long> unheard = new HashSet<>();

  private final List<String> lines = new ArrayList<>();
  private List<String> newNames = List.of();
  private List<String> refusedKeys = List.of();
  private Phase phase = Phase.PREPARING;
  private Outcome outcome = Outcome.RUNNING;
  private String reason = "";
  private Step step = Step.ASK;
  private int moves;
  private int round;
  private int stage;
  private long release;
  private long nowNanos;
  private long stageNanos;
  private boolean isOvertime;
  private boolean isApproved;
  private boolean hasSkippedStages;
  private boolean isStored;
  private int storedRound;

  RolloutMachine(
      Mode mode, Stages stages, Duration deadline, boolean hasCheck, boolean allowsUnknownKeys) {
    this.mode = mode;
    this.stages = stages;
    this.deadline = deadline;
    this.hasCheck = hasCheck;
    this.allowsUnknownKeys = allowsUnknownKeys;
  }

  // ---- events

  /**
   * The release deletes a value that is in use, and creates these values, which no process reads.
   * That is how a misspelled file name looks.
   */
  void renames(List<String> paths) {
    newNames = paths;
  }

  /** These processes read a changed value now. */
  void see(Collection<ReaderProcess> running, long nanos) {
    nowNanos = nanos;
    processes.values().removeIf(it -> !isChosen(it) && it.rejection().isEmpty());
    processes.replaceAll((session, it) -> it.gone());
    for (ReaderProcess it : running) {
      processes.put(it.session(), it);
      if (it.hasAnswered(1)) {
        unheard.remove(it.session());
      } else if (it.isTrusted()) {
        unheard.add(it.session());
      }
    }

    Optional<String> fault = all().flatMap(it -> faultOf(it).stream()).findFirst();
    if (stage > 0 && fault.isPresent()) {
      fail(fault.get());
    } else if (phase == Phase.PREPARING) {
      begin();
    } else if (phase == Phase.ASKING) {
      if (all().allMatch(it -> it.hasDecided(round) || (isOvertime && !it.isProvisional()))) {
        afterAsking();
      }
    } else if ((phase == Phase.APPLYING || phase == Phase.CONFIRMING) && silent().isEmpty()) {
      afterAnswers();
    }
  }

  /** The {@link #timeout} has passed, and {@link #see} has shown all answers up to then. */
  void timedOut() {
    switch (phase) {
      case ASKING -> {
        if (!isOvertime && all().anyMatch(ReaderProcess::isProvisional)) {
          isOvertime = true; // another release came first, so the readers check again
          enter(Phase.ASKING);
        } else {
          afterAsking();
        }
      }
      case APPLYING, CONFIRMING -> afterAnswers();
      case OBSERVING -> enter(Phase.CHECKING);
      case CHECKING -> fail("the check did not finish within " + time(Rollout.CHECK_TIMEOUT));
      default -> throw new IllegalStateException(phase + " has no timeout.");
    }
  }

  /** The writer's check has passed. */
  void checked() {
    order(step, Phase.CONFIRMING);
  }

  /** The approval can come hours later, so the stage must pass once more. */
  void approved() {
    isApproved = true;
    if (chosen.isEmpty()) {
      order(Step.DECIDE, Phase.ASKING);
    } else {
      enter(Phase.CHECKING);
    }
  }

  void stored(long number) {
    isStored = true;
    storedRound = round;
    release = number;
    lines.add("Stored release " + number + ".");
    // A process that has missed one deadline is not waited for again.
    affected()
        .filter(it -> mode == Mode.FORCED || it.hasAnswered(round - 1))
        .forEach(it -> chosen.add(it.session()));
    enter(Phase.APPLYING);
  }

  /** The values must not spread further. */
  void fail(String why) {
    if (isStored && mode == Mode.STAGED) {
      explain(why);
      enter(Phase.UNDOING);
    } else {
      giveUp(why);
    }
  }

  /** As {@link #fail}, but a stored release must stay. */
  void giveUp(String why) {
    if (isStored) {
      explain(why);
      end(Outcome.FAILED, "Release " + release + " was not undone.");
    } else if (chosen.isEmpty()) {
      reason = sentence(why);
      end(Outcome.REFUSED, reason + " Nothing was changed.");
    } else {
      explain(why);
      end(
          Outcome.ROLLED_BACK,
          RolloutTexts.rolledBack(affected().filter(it -> !isChosen(it)).count()));
    }
  }

  void undone() {
    end(Outcome.ROLLED_BACK, "Rolled back. Release " + release + " was undone.");
  }

  void end(Outcome result, String line) {
    outcome = result;
    reason = result == Outcome.UNKNOWN ? line : reason;
    lines.add(line);
    enter(Phase.ENDED);
  }

  // ---- decisions

  private void begin() {
    if (mode == Mode.FORCED || (mode == Mode.ASKED && processes.isEmpty())) {
      order(Step.STORED, Phase.STORING);
    } else {
      order(mode == Mode.ASKED ? Step.DECIDE : Step.ASK, Phase.ASKING);
    }
  }

  private void afterAsking() {
    if (all().anyMatch(it -> it.rejection().isPresent())) {
      fail("Refused by " + RolloutTexts.rejections(affected().toList()));
    } else if (!silent().isEmpty()) {
      failForSilence();
    } else if (!allowsUnknownKeys && chosen.isEmpty() && !unknownKeys().isEmpty()) {
      refuseUnknownKeys();
    } else if (hasSkippedStages && !eligible().isEmpty()) {
      hasSkippedStages = false;
      lines.add("Further processes have answered, so the stages begin.");
      firstStage();
    } else if (stage > 0) {
      order(Step.STORED, Phase.STORING);
    } else {
      lines.addAll(RolloutTexts.accepted(affected().toList(), round));
      switch (mode) {
        case DRY_RUN -> end(Outcome.CHECKED, RolloutTexts.dryRun(affected().count()));
        case STAGED -> firstStage();
        default -> order(Step.STORED, Phase.STORING);
      }
    }
  }

  private List<String> unknownKeys() {
    return Stream.concat(newNames.stream(), reportedKeys().unknown().stream()).toList();
  }

  /** Names all that the writer would allow, so that no typo hides behind an intended rename. */
  private void refuseUnknownKeys() {
    refusedKeys = unknownKeys();
    List<String> reasons = new ArrayList<>();
    if (!newNames.isEmpty()) {
      reasons.add(RolloutTexts.refusalOfRename(newNames));
    }
    if (!reportedKeys().unknown().isEmpty()) {
      reasons.add(RolloutTexts.refusalOfUnknown(reportedKeys()));
    }
    fail(String.join(" ", reasons) + RolloutTexts.unchecked(affected().toList(), round));
  }

  private ReportedKeys reportedKeys() {
    return ReportedKeys.of(affected().toList());
  }

  private void firstStage() {
    Optional<String> unmatched =
        stages.steps().stream().filter(it -> select(it).isEmpty()).findFirst();
    if (eligible().isEmpty() && !unheard.isEmpty()) {
      fail("No process that could try the release has answered");
    } else if (eligible().isEmpty()) {
      lines.add("Not proven: no running process can try this release.");
      hasSkippedStages = stages.steps().size() > 1;
      enterStage(stages.steps().size());
    } else if (unmatched.isPresent()) {
      failForStep(unmatched.get());
    } else {
      noteUntried();
      enterStage(1);
    }
  }

  /** A stage proves nothing about other applications, or about values that it does not read. */
  private void noteUntried() {
    Set<Long> early = new HashSet<>();
    stages.steps().subList(0, stages.steps().size() - 1).forEach(it -> early.addAll(select(it)));
    Map<String, String> untried = new TreeMap<>();
    eligible().forEach(it -> untried.putIfAbsent(it.role(), it.name()));
    all().filter(it -> early.contains(it.session())).forEach(it -> untried.remove(it.role()));
    if (!early.isEmpty() && !untried.isEmpty()) {
      lines.add(
          "Not proven: only the last stage reaches processes like "
              + RolloutTexts.list(untried.values())
              + ".");
    }
  }

  private void enterStage(int number) {
    stage = number;
    stageNanos = nowNanos;
    isApproved = false;
    String wanted = stages.steps().get(stage - 1);
    List<Long> sessions = select(wanted);
    boolean isLast = stage == stages.steps().size();
    if (isLast && chosen.isEmpty() && stages.needsApproval()) {
      lines.add("Stage " + stage + " stores the release for all. Waiting for approval.");
      enter(Phase.WAITING);
    } else if (isLast) {
      order(Step.DECIDE, Phase.ASKING);
    } else if (sessions.isEmpty()) {
      failForStep(wanted);
    } else if (chosen.addAll(sessions)) {
      order(Step.TRY, Phase.APPLYING);
    } else {
      enterStage(stage + 1);
    }
  }

  private void afterAnswers() {
    if (mode != Mode.STAGED) {
      finish();
    } else if (!silent().isEmpty()) {
      failForSilence();
    } else if (phase == Phase.APPLYING && isWorthObserving()) {
      enter(Phase.OBSERVING);
    } else if (isStored) {
      finish();
    } else if (stages.needsApproval() && !isApproved) {
      lines.add(passed() + " Waiting for approval.");
      enter(Phase.WAITING);
    } else {
      lines.add(isApproved ? "Stage " + stage + ": approved." : passed());
      enterStage(stage + 1);
    }
  }

  private boolean isWorthObserving() {
    return hasCheck || chosen().stream().anyMatch(it -> it.canTry() || !it.hasUnprovenKeys());
  }

  private void finish() {
    if (all().anyMatch(it -> it.rejection().isPresent())) {
      fail("Rejected by " + RolloutTexts.rejections(affected().toList()));
    } else {
      end(Outcome.RELEASED, RolloutTexts.applied(affected().toList(), round));
    }
  }

  private Optional<String> faultOf(ReaderProcess it) {
    String after = " after " + time(Duration.ofNanos(nowNanos - stageNanos));
    if (it.rejection().isPresent()) {
      return it.rejection().map(why -> it.name() + " rejected the value (" + why + ")");
    } else if (it.failure().isPresent() && (isChosen(it) || it.isAffected())) {
      return it.failure().map(why -> it.name() + " became unhealthy" + after + " (" + why + ")");
    } else if (isChosen(it) && it.isGone()) {
      return Optional.of(it.name() + " stopped or lost its session" + after);
    } else if (isChosen(it) && !isStored && !it.canTry()) {
      return Optional.of(it.name() + " returned to the old value" + after);
    }
    return Optional.empty();
  }

  private void failForSilence() {
    List<ReaderProcess> silent = silent();
    silent.forEach(it -> processes.put(it.session(), it.gone()));
    fail(RolloutTexts.namesOf(silent) + " did not answer within " + time(timeout().orElseThrow()));
  }

  private void failForStep(String wanted) {
    fail("no process that can try the release matches " + wanted);
  }

  // ---- the choice of processes

  private List<Long> select(String wanted) {
    List<ReaderProcess> eligible = eligible();
    if (wanted.contains("=")) {
      return eligible.stream()
          .filter(it -> it.hasLabel(wanted))
          .map(ReaderProcess::session)
          .toList();
    }
    long number = Long.parseLong(wanted.replace("%", ""));
    long count = wanted.endsWith("%") ? (number * eligible.size() + 99) / 100 : number;
    return eligible.stream().limit(count).map(ReaderProcess::session).toList();
  }

  /** Returns the chosen processes, and then the best one of each role in turn. */
  private List<ReaderProcess> eligible() {
    Comparator<ReaderProcess> chosenFirst = Comparator.comparing(it -> !isChosen(it));
    List<ReaderProcess> best =
        all()
            .filter(it -> isChosen(it) || (it.hasAnswered(1) && it.canTry()))
            .sorted(chosenFirst.thenComparingInt(ReaderProcess::weakness))
            .toList();
    Map<String, Integer> counts = new HashMap<>();
    Map<Long, Integer> turns = new HashMap<>();
    best.forEach(it -> turns.put(it.session(), counts.merge(it.role(), 1, Integer::sum)));
    return best.stream()
        .sorted(chosenFirst.thenComparingInt(it -> turns.getOrDefault(it.session(), 0)))
        .toList();
  }

  private Stream<ReaderProcess> all() {
    return processes.values().stream();
  }

  private Stream<ReaderProcess> affected() {
    return all().filter(ReaderProcess::isAffected);
  }

  private boolean isChosen(ReaderProcess process) {
    return chosen.contains(process.session());
  }

  /** Returns the chosen processes that owe a fresh answer. */
  private List<ReaderProcess> silent() {
    return all().filter(it -> isChosen(it) && !it.isGone() && !it.hasAnswered(round)).toList();
  }

  // ---- outputs

  /** Begins a round, in which no earlier answer counts. */
  private void order(Step next, Phase nextPhase) {
    step = next;
    round++;
    isOvertime = false;
    enter(nextPhase);
  }

  private void enter(Phase next) {
    phase = next;
    moves++;
  }

  private void explain(String why) {
    String line = sentence(stage == 0 ? why : "Stage " + stage + ": " + why);
    reason = reason.isEmpty() ? line : reason;
    lines.add(line);
  }

  private String passed() {
    String text =
        chosen().stream().anyMatch(ReaderProcess::hasUnprovenKeys)
            ? "Stage %d: %s had it for %s, and showed no fault."
            : "Stage %d: %s ran it for %s without a fault.";
    return text.formatted(stage, RolloutTexts.namesOf(chosen()), time(stages.observation()))
        + RolloutTexts.unproven(chosen());
  }

  void note(String line) {
    lines.add(line);
  }

  /** Returns how long the present phase may last. */
  Optional<Duration> timeout() {
    return switch (phase) {
      case ASKING, CONFIRMING -> Optional.of(deadline);
      case APPLYING -> Optional.of(stage == 0 ? deadline : deadline.plus(stages.observation()));
      case OBSERVING -> Optional.of(stages.observation());
      case CHECKING -> Optional.of(Rollout.CHECK_TIMEOUT);
      default -> Optional.empty();
    };
  }

  /**
   * The place of the machine.
   *
   * @param move rises with each entry into a phase
   */
  record Position(int move, Phase phase, Step step, int round, int stage, boolean isStored) {}

  Position position() {
    return new Position(moves, phase, step, round, stage, isStored);
  }

  List<ReaderProcess> chosen() {
    return all().filter(this::isChosen).toList();
  }

  /**
   * Returns the status.
   *
   * @param unread the keys of the changed values that no process reads
   */
  RolloutStatus status(String id, String message, List<String> paths, List<String> unread) {
    ReportedKeys keys = reportedKeys();
    return new RolloutStatus(
        id,
        message,
        paths,
        mode == Mode.STAGED ? stages.steps() : List.of(),
        stage,
        phase,
        outcome,
        reason,
        release,
        all()
            .map(
                it ->
                    new Mark(
                        it.session(),
                        it.name(),
                        it.application(),
                        stateOf(it),
                        it.rejection().or(it::failure).orElse("")))
            .toList(),
        keys.unproven(),
        Stream.concat(keys.unvalidated().stream(), unread.stream()).toList(),
        refusedKeys,
        List.copyOf(lines));
  }

  private State stateOf(ReaderProcess it) {
    if (it.rejection().isPresent()) {
      return State.REJECTED;
    } else if (it.failure().isPresent()) {
      return State.UNHEALTHY;
    } else if (!it.hasAnswered(1)) {
      return it.isGone() ? State.LOST : State.UNCHECKED;
    } else if (!it.isAffected()) {
      return State.UNAFFECTED;
    } else if (isChosen(it) && !isStored) {
      return State.CHOSEN;
    } else if (it.hasUnprovenKeys()) {
      return State.UNPROVEN;
    }
    return isStored && it.hasAnswered(storedRound) ? State.APPLIED : State.ACCEPTED;
  }
}
