package io.quorate.recipes.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Stages;
import io.quorate.server.sim.SimEnvironment;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * One attempt to change the configuration, and what the run has seen of it. No other change has the
 * same value, so each value names its origin.
 */
final class ConfigChange {
  enum Way {
    PLAIN,
    FORCED,
    DRY_RUN,
    ASKED,
    STAGED
  }

  /** What the value does to a process. */
  enum Effect {
    NONE,
    INVALID,
    HARMFUL,
    /** Like an overload that only the whole fleet can cause. */
    HARMFUL_IN_LAST_STAGE,
    FATAL,
    /** It ends each process that checks it. */
    FATAL_CHECK
  }

  /** A process that has used the value before it was stored. */
  private static final class Canary {
    long session;

    /** By the clock of the driver. */
    long sinceNanos;

    boolean wasHealthy;
    boolean owesAnswer;

    /** Whether a stage has observed it. In the last one, a process can also come late. */
    boolean isObserved;

    /** Whether the restart command has ended it. */
    boolean isRestarted;

    final Set<String> keys = new TreeSet<>();
  }

  /** A reader that had reported before the change began. */
  record Witness(long session, String application, List<String> keys) {}

  final String value;
  final Way way;
  final Effect effect;
  final List<String> keys;
  final Stages stages;

  final List<Witness> witnesses = new ArrayList<>();

  private final SimEnvironment environment;
  private final ClientContext driver;
  private final long begunNanos;
  private final Map<RolloutJob, Canary> canaries = new LinkedHashMap<>();
  private final Set<RolloutJob> checkers = new LinkedHashSet<>();

  /** The process of each application that has started with the value. */
  private final Map<String, RolloutJob> starters = new TreeMap<>();

  private final Set<String> hostsRestartedAfterFailure = new TreeSet<>();
  private final Set<Phase> phases = EnumSet.noneOf(Phase.class);
  private Supplier<Boolean> isInLastStage = () -> false;
  private Outcome outcome = Outcome.RUNNING;
  private long driverSession;
  private int observedStage;
  private int approvedStage;
  private boolean hasFailedCheck;
  private boolean isOverwritten;

  private boolean wasStored;

  ConfigChange(
      SimEnvironment environment,
      ClientContext driver,
      int number,
      Way way,
      Effect effect,
      List<String> keys,
      Stages stages) {
    this.environment = environment;
    this.driver = driver;
    this.value = number + "-" + way + "-" + effect;
    this.way = way;
    this.effect = effect;
    this.keys = keys;
    this.stages = stages;
    this.begunNanos = environment.nowNanos();
  }

  boolean wasStored() {
    return wasStored;
  }

  boolean harms() {
    return effect == Effect.HARMFUL
        || (effect == Effect.HARMFUL_IN_LAST_STAGE
            && isInLastStage.get()
            && outcome == Outcome.RUNNING
            && !wasStored
            && !hasLostDriver());
  }

  boolean hasLostDriver() {
    return !environment.isOpen(driverSession);
  }

  /** A driver without its session cannot withdraw anything, so its result does not count. */
  boolean isOver() {
    return hasLostDriver() || (outcome != Outcome.RUNNING && driver.reliesOn(driverSession));
  }

  boolean hasLostContact(RolloutJob process) {
    long session = Objects.requireNonNull(canaries.get(process)).session;
    return !environment.isOpen(session) || !process.context.reliesOn(session);
  }

  // ---- events of the writer

  void drivenBy(Rollout rollout) {
    isInLastStage = () -> rollout.status().stage() == stages.steps().size();
  }

  void progressed(Phase phase) {
    phases.add(phase);
    driverSession = driverSession == 0 ? driver.client().sessionId() : driverSession;
  }

  /** The driver runs the writer's check, so the observation of this stage is over. */
  void observed(RolloutStatus status, boolean passes) {
    require(
        status.stage() == observedStage || isApproved(), "StagePasses", "went on without approval");
    observedStage = status.stage();
    hasFailedCheck |= !passes;
    List<String> chosen =
        status.processes().stream()
            .filter(it -> it.state() == RolloutStatus.State.CHOSEN)
            .map(RolloutStatus.Mark::sessionId)
            .toList();
    for (Canary canary : canaries.values()) {
      if (!canary.isRestarted
          && (!isInLastStage.get() || chosen.contains(Zxid.format(canary.session)))) {
        canary.isObserved = true;
        canary.owesAnswer = true;
        require(
            driver.process().nanos() - canary.sinceNanos >= stages.observation().toNanos(),
            "StagePasses",
            "was not observed for long enough");
      }
    }
  }

  /** The writer's command restarts a host. */
  void restarting(String host, Phase phase) {
    if (phase == Phase.WITHDRAWING) {
      hostsRestartedAfterFailure.add(host);
    }
    canaries.forEach((process, canary) -> canary.isRestarted |= process.host().equals(host));
  }

  void approving(int stage) {
    approvedStage = stage;
  }

  void ended(Outcome result) {
    outcome = result;
    boolean isTrue =
        switch (result) {
          case RELEASED, FAILED -> wasStored();
          case CHECKED, REFUSED -> !wasStored() && canaries.isEmpty();
          case ROLLED_BACK -> !wasStored();
          case UNKNOWN -> true;
          case RUNNING, UNCHANGED -> false;
        };
    require(isTrue, "OutcomeIsTrue", "ended as " + result);
    RecipeMonitor monitor = driver.monitor();
    if (result == Outcome.ROLLED_BACK && !hasLostDriver() && driver.reliesOn(driverSession)) {
      starters
          .values()
          .forEach(
              it ->
                  require(
                      hostsRestartedAfterFailure.contains(it.host()),
                      "FailedStartIsRestarted",
                      "stays in " + it));
      monitor.markIf(!starters.isEmpty(), Mark.START_WITHDRAWN);
    }
    monitor.markIf(result == Outcome.RELEASED && !starters.isEmpty(), Mark.RELEASED_AFTER_RESTART);
    monitor.markIf(
        result == Outcome.REFUSED && effect == Effect.FATAL_CHECK && !checkers.isEmpty(),
        Mark.FATAL_CHECK_REFUSED);
    monitor.markIf(
        result == Outcome.REFUSED && effect == Effect.INVALID && way == Way.ASKED,
        Mark.INVALID_VALUE_REFUSED);
    monitor.markIf(
        result == Outcome.REFUSED
            && way == Way.ASKED
            && checkers.isEmpty()
            && phases.contains(Phase.CALLING),
        Mark.SILENCE_REFUSED);
    monitor.markIf(result == Outcome.RELEASED && canaries.size() > 1, Mark.RELEASED_IN_STAGES);
    monitor.markIf(result == Outcome.RELEASED && approvedStage > 0, Mark.RELEASED_AFTER_APPROVAL);
    if (result == Outcome.ROLLED_BACK && !wasStored()) {
      monitor.markIf(isOverwritten, Mark.CANDIDATE_OVERWRITTEN);
      canaries.forEach(
          (process, canary) -> {
            SimProcess machine = process.context.process();
            monitor.markIf(
                harms() && process.unhealthyNanos() > begunNanos, Mark.HARMFUL_VALUE_WITHDRAWN);
            monitor.markIf(machine.isDead() && effect == Effect.FATAL, Mark.FATAL_VALUE_WITHDRAWN);
            monitor.markIf(
                !machine.isDead() && !machine.isAwake() && canary.owesAnswer,
                Mark.FROZEN_CANARY_FAILED_STAGE);
          });
    }
  }

  // ---- events of the readers

  void checkedBy(RolloutJob process) {
    checkers.add(process);
    require(
        effect != Effect.FATAL_CHECK
            || !phases.contains(Phase.ASKING_FIRST)
            || checkers.stream()
                    .filter(it -> it.application().equals(process.application()))
                    .count()
                == 1,
        "OneIsAskedFirst",
        "has ended " + checkers);
  }

  /** The first values of a reader include this one, although it is not stored. */
  void startedWith(RolloutJob process) {
    require(
        phases.contains(Phase.RESTARTING),
        "OthersGetStoredValue",
        "has reached the start of " + process);
    require(
        starters.computeIfAbsent(process.application(), any -> process).equals(process),
        "AtMostOneStart",
        "has also reached " + process);
  }

  boolean hasStarted(RolloutJob process) {
    return starters.containsValue(process);
  }

  void triedBy(RolloutJob process, List<String> read) {
    require(way == Way.STAGED, "OnlyChosenTry", "is not stored, but used by " + process);
    if (!canaries.containsKey(process)) {
      // Later the machine adds processes for the evidence that it lacks.
      long peers =
          canaries.keySet().stream()
              .filter(it -> it.application().equals(process.application()))
              .count();
      require(
          observedStage > 0
              || hasStarted(process)
              || peers < Integer.parseInt(stages.steps().get(0)),
          "OnlyChosenTry",
          "reached " + process + " in the first stage");
      if (observedStage < stages.steps().size()) {
        requirePassedStage();
      }
      Canary canary = new Canary();
      canary.session = process.context.client().sessionId();
      canary.sinceNanos = driver.process().nanos();
      canary.wasHealthy = hasStarted(process) || process.unhealthyNanos() < begunNanos;
      canaries.put(process, canary);
    }
    Objects.requireNonNull(canaries.get(process)).keys.addAll(read);
  }

  void probed(RolloutJob process, boolean isHealthy) {
    Canary canary = canaries.get(process);
    if (canary != null && (isHealthy || !canary.wasHealthy)) {
      canary.owesAnswer = false;
    }
  }

  // ---- events of the log

  void stored() {
    wasStored = true;
    require(way != Way.DRY_RUN, "StoredInLastStage", "was stored");
    require(
        outcome == Outcome.RUNNING || outcome == Outcome.UNKNOWN,
        "OutcomeIsTrue",
        "was stored after " + outcome);
    List<Witness> running =
        witnesses.stream().filter(it -> environment.isOpen(it.session())).toList();
    require(
        way != Way.ASKED || running.isEmpty() || !checkers.isEmpty(),
        "SilenceRefuses",
        "was stored without an answer");
    if (way == Way.STAGED) {
      require(
          isInLastStage.get() && observedStage > 0,
          "StoredInLastStage",
          "was stored after stage " + observedStage + " of " + stages);
      requirePassedStage();
      require(
          observedStage == stages.steps().size() || isApproved(),
          "StagePasses",
          "was stored without approval");
      require(
          canaries.values().stream()
              .allMatch(it -> !it.isObserved || it.isRestarted || environment.isOpen(it.session)),
          "StagePasses",
          "was stored after a session had ended");
      keys.forEach(key -> requireEvidence(key, running));
      require(
          !isOverwritten, "NoWriteIsLost", "replaced a value that was written during its stages");
    }
  }

  void otherValueStored(String key) {
    isOverwritten |= keys.contains(key) && !canaries.isEmpty();
  }

  private void requireEvidence(String key, List<Witness> running) {
    List<String> proven =
        canaries.entrySet().stream()
            .filter(it -> it.getValue().isObserved && it.getValue().keys.contains(key))
            .map(it -> it.getKey().application())
            .toList();
    require(!proven.isEmpty(), "EachKeyHasEvidence", "was stored, although nobody has used " + key);
    running.stream()
        .filter(it -> it.keys().contains(key))
        .forEach(
            it ->
                require(
                    proven.contains(it.application()),
                    "EachKeyHasEvidence",
                    "was stored, although " + it.application() + " has not used " + key));
  }

  private boolean isApproved() {
    return !stages.needsApproval() || approvedStage >= observedStage;
  }

  private void requirePassedStage() {
    require(
        canaries.values().stream().noneMatch(it -> it.owesAnswer && !it.isRestarted),
        "StagePasses",
        "went on without a fresh, healthy answer");
    require(!hasFailedCheck, "StagePasses", "went on after a failed check");
  }

  private void require(boolean holds, String rule, String fault) {
    if (!holds) {
      driver
          .monitor()
          .report(
              "R36 " + rule,
              driver.program(),
              value + " " + fault + "; canaries: " + canaries.keySet());
    }
  }
}
