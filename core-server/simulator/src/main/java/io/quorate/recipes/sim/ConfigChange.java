package io.quorate.recipes.sim;

import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.Stages;
import io.quorate.server.sim.SimEnvironment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    HARMFUL_ONCE_STORED,
    FATAL
  }

  /** A process that has used the value before it was stored. */
  private static final class Canary {
    long session;

    /** By the clock of the driver. */
    long sinceNanos;

    boolean wasHealthy;
    boolean owesAnswer;
  }

  final String value;
  final Way way;
  final Effect effect;
  final List<String> keys;
  final Stages stages;

  /** The sessions that could try the value, and had reported before the change began. */
  final List<Long> witnesses = new ArrayList<>();

  private final SimEnvironment environment;
  private final ClientContext driver;
  private final long begunNanos;
  private final Map<RolloutJob, Canary> canaries = new LinkedHashMap<>();
  private Supplier<Boolean> isInLastStage = () -> false;
  private Outcome outcome = Outcome.RUNNING;
  private long driverSession;
  private int observedStage;
  private int approvedStage;
  private boolean hasFailedCheck;
  private boolean isOverwritten;

  /** The stored values just before this one; null until it is stored. */
  private @Nullable Map<String, String> replaced;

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
    return replaced != null;
  }

  boolean harms() {
    return effect == Effect.HARMFUL || (effect == Effect.HARMFUL_ONCE_STORED && wasStored());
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

  void progressed() {
    driverSession = driverSession == 0 ? driver.client().sessionId() : driverSession;
  }

  /** The driver runs the writer's check, so the observation of this stage is over. */
  void observed(int stage, boolean passes) {
    observedStage = stage;
    hasFailedCheck |= !passes;
    for (Canary canary : canaries.values()) {
      canary.owesAnswer = true;
      require(
          driver.process().nanos() - canary.sinceNanos >= stages.observation().toNanos(),
          "StagePasses",
          "was not observed for long enough");
    }
  }

  void approving(int stage) {
    approvedStage = stage;
  }

  void ended(Outcome result, boolean isStoredNow) {
    outcome = result;
    boolean isTrue =
        switch (result) {
          case RELEASED, FAILED -> wasStored();
          case CHECKED, REFUSED -> !wasStored() && canaries.isEmpty();
          case ROLLED_BACK -> !isStoredNow;
          case UNKNOWN -> true;
          case RUNNING, UNCHANGED -> false;
        };
    require(isTrue, "OutcomeIsTrue", "ended as " + result);
    RecipeMonitor monitor = driver.monitor();
    monitor.markIf(
        result == Outcome.REFUSED && effect == Effect.INVALID && way == Way.ASKED,
        Mark.INVALID_VALUE_REFUSED);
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

  void triedBy(RolloutJob process) {
    require(way == Way.STAGED, "OnlyChosenTry", "is not stored, but used by " + process);
    if (canaries.containsKey(process)) {
      return;
    }
    // A percentage or a label does not tell how many processes the driver knows.
    String step = stages.steps().get(Math.min(observedStage, stages.steps().size() - 2));
    require(
        !step.chars().allMatch(Character::isDigit) || canaries.size() < Integer.parseInt(step),
        canaries.keySet().stream().anyMatch(this::hasLostContact)
            ? "CanaryIsNotReplaced"
            : "OnlyChosenTry",
        "reached " + process + " in the stage " + step);
    require(
        !step.contains("=") || step.equals("zone=" + process.zone()),
        "OnlyChosenTry",
        "left " + step);
    requirePassedStage();
    Canary canary = new Canary();
    canary.session = process.context.client().sessionId();
    canary.sinceNanos = driver.process().nanos();
    canary.wasHealthy = process.unhealthyNanos() < begunNanos;
    canaries.put(process, canary);
  }

  void probed(RolloutJob process, boolean isHealthy) {
    Canary canary = canaries.get(process);
    if (canary != null && (isHealthy || !canary.wasHealthy)) {
      canary.owesAnswer = false;
    }
  }

  // ---- events of the log

  void stored(Map<String, String> before) {
    replaced = before;
    require(way != Way.DRY_RUN, "StoredInLastStage", "was stored");
    require(
        outcome == Outcome.RUNNING || outcome == Outcome.UNKNOWN,
        "OutcomeIsTrue",
        "was stored after " + outcome);
    if (way == Way.STAGED) {
      require(
          isInLastStage.get()
              && (canaries.isEmpty()
                  ? witnesses.stream().noneMatch(environment::isOpen)
                  : observedStage > 0),
          "StoredInLastStage",
          "was stored after stage " + observedStage + " of " + stages);
      requirePassedStage();
      require(
          canaries.values().stream().allMatch(it -> environment.isOpen(it.session)),
          "StagePasses",
          "was stored after a session had ended");
      require(
          !isOverwritten, "NoWriteIsLost", "replaced a value that was written during its stages");
    }
  }

  void otherValueStored(String key) {
    isOverwritten |= keys.contains(key) && !canaries.isEmpty();
  }

  void undone(String key, String restored) {
    require(
        way == Way.STAGED && replaced != null && restored.equals(replaced.get(key)),
        "NoWriteIsLost",
        "was replaced by the older " + restored);
    driver.monitor().mark(Mark.RELEASE_UNDONE);
  }

  private void requirePassedStage() {
    require(
        canaries.values().stream().noneMatch(it -> it.owesAnswer),
        "StagePasses",
        "went on without a fresh, healthy answer");
    require(!hasFailedCheck, "StagePasses", "went on after a failed check");
    require(
        !stages.needsApproval() || approvedStage >= observedStage,
        "StagePasses",
        "went on without approval");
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
