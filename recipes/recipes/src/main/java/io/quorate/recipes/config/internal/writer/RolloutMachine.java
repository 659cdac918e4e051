package io.quorate.recipes.config.internal.writer;

import static io.quorate.recipes.config.internal.protocol.Texts.sentence;
import static io.quorate.recipes.config.internal.protocol.Texts.time;
import static io.quorate.recipes.config.internal.writer.Sentences.keys;
import static io.quorate.recipes.config.internal.writer.Sentences.namesOf;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.Standing;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.writer.Evidence.Gap;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.Restarts.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes all decisions of the writer of one rollout. It has no clock, thread or I/O. The driver
 * performs the action of each {@link Phase} that the machine enters, and reports what happens.
 *
 * <pre>
 * PREPARING CALLING ASKING_FIRST ASKING [stages] STORING SETTLING ENDED
 *
 * one stage: [RESTARTING ASKING] APPLYING OBSERVING CHECKING CONFIRMING [WAITING CHECKING CONFIRMING]
 * a failure: [WITHDRAWING] ENDED
 * </pre>
 *
 * <p>The release is stored only after the last stage, so a failure never has anything to undo. A
 * stage is repeated with a further process, or with a restart, while {@link Evidence} is missing.
 */
final class RolloutMachine {
  /** The first round. Any answer shows that its process was alive in this rollout. */
  static final int ROLL_CALL = 1;

  /** The roll call begins with so many processes of each group. */
  private static final int CALLED_FIRST = 3;

  /** A stage fails when so many chosen processes of a group have stopped, and fewer still run. */
  private static final int STOPS_MAX = 3;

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
   * What the driver sees.
   *
   * @param running the processes that follow a changed value
   * @param farewells the reports whose readers have stopped in order
   * @param hosts the groups of all visible readers, by {@link Restarts#hostKey}
   */
  record Sight(
      Collection<ReaderProcess> running,
      Set<String> farewells,
      Map<String, Set<ReaderGroup>> hosts,
      long nanos) {}

  private final Options options;
  private final ChangedValues changes;
  private final ReaderProcesses members;
  private final Evidence evidence;
  private final Restarts restarts;
  private final Sentences sentences;

  // ---- the position
  private Phase phase = Phase.PREPARING;
  private Step step = Step.CALL;
  private List<ReaderProcess> listed = List.of();

  /** All sessions up to this one are in the audience too, so that a large one needs no list. */
  private long upTo;

  /** The running sessions to which the present order is addressed. */
  private Set<Long> addressed = Set.of();

  private int moves;
  private int round;
  private int stage;

  /** The last round that all processes had to answer. */
  private int askedRound;

  /** The sessions that have missed a deadline. Nobody waits for them until they answer again. */
  private final Set<Long> missed = new HashSet<>();

  /** The sessions whose results count after the release is stored. */
  private final Set<Long> settling = new HashSet<>();

  private boolean isOvertime;

  /** Whether the next widening of the audience is approved. The last stage keeps its approval. */
  private boolean isApproved;

  /** Whether all chosen processes have passed an observation. */
  private boolean isObserved = true;

  private long nowNanos;
  private long stageNanos;

  // ---- the result
  private final List<String> lines = new ArrayList<>();
  private final Set<String> withoutEvidence = new TreeSet<>();
  private List<String> missingEvidence = List.of();
  private List<String> unvalidatedKeys = List.of();
  private Outcome outcome = Outcome.RUNNING;
  private String reason = "";
  private long release;
  private boolean isStored;

  RolloutMachine(Options options, ChangedValues changes) {
    this.options = options;
    this.changes = changes;
    this.members = new ReaderProcesses(options);
    this.evidence = new Evidence(options, members, changes.paths());
    this.restarts = new Restarts(options, members);
    this.sentences = new Sentences(changes.values());
  }

  // ---- events

  void see(Sight sight) {
    nowNanos = sight.nanos();
    members.update(sight.running(), sight.farewells());
    restarts.see(sight.hosts());
    sight.running().stream()
        .filter(it -> it.hasAnswered(round))
        .forEach(it -> missed.remove(it.session()));
    boolean isInStage = stage > 0 && !isStored && phase != Phase.WITHDRAWING;
    Optional<String> fault =
        members.where(it -> isInStage).stream()
            .flatMap(it -> faultOf(it).stream())
            .findFirst()
            .or(this::unreadableAnswer);
    if (fault.isPresent()) {
      fail(fault.get());
      return;
    }
    switch (phase) {
      case PREPARING -> begin();
      case RESTARTING -> followStarts();
      case WITHDRAWING -> followWithdrawal(false);
      case CALLING, ASKING_FIRST, ASKING, APPLYING, CONFIRMING, SETTLING -> {
        if (awaited().isEmpty()) {
          endRound();
        }
      }
      default -> {}
    }
  }

  /** A report that cannot be read may contain a refusal. */
  private Optional<String> unreadableAnswer() {
    boolean canRefuse = options.mode() != Mode.FORCED && !isStored && phase != Phase.WITHDRAWING;
    return members.where(it -> canRefuse && it.isTrusted() && !it.unreadable().isEmpty()).stream()
        .findFirst()
        .map(
            it ->
                "the writer cannot read the answer of %s, so it counts as a refusal unless you overrule it. %s"
                    .formatted(it.name(), Texts.reason(it.unreadable())));
  }

  /** The {@link #timeout} has passed, and {@link #see} has shown all answers up to then. */
  void timedOut() {
    switch (phase) {
      case OBSERVING -> enter(Phase.CHECKING);
      case CHECKING -> fail("the check did not finish within " + time(Rollout.CHECK_TIMEOUT));
      case RESTARTING -> failForLateStart();
      case WITHDRAWING -> followWithdrawal(true);
      default -> {
        List<ReaderProcess> late = awaited();
        if (!isOvertime && late.stream().anyMatch(ReaderProcess::isProvisional)) {
          isOvertime = true; // another release came first, so the readers check again
          enter(phase);
        } else {
          late.forEach(it -> missed.add(it.session()));
          endRound();
        }
      }
    }
  }

  /** The writer's check has passed. */
  void checked() {
    ask(Phase.CONFIRMING);
  }

  /** The approval can come hours later, so the stage must pass once more. */
  void approved() {
    isApproved = true;
    members.pardonStops();
    note("Stage " + stage + ": approved.");
    if (members.hasChosen()) {
      enter(Phase.CHECKING);
    } else {
      ask(Phase.ASKING);
    }
  }

  /** The command for a withdrawn start has succeeded. */
  void restarted(ReaderProcess target) {
    restarts.all().stream()
        .filter(it -> it.group.equals(target.group()))
        .forEach(it -> it.isRestarting = false);
  }

  /** The restart command has failed. That does not matter if the start has begun. */
  void restartFailed(ReaderProcess target, String why) {
    String text = "the restart of " + target.name() + " failed (" + why + ")";
    for (Start start : restarts.all()) {
      if (start.group.equals(target.group()) && phase == Phase.WITHDRAWING) {
        note(sentence(text));
        start.replacedAbove = 0;
      } else if (start.group.equals(target.group()) && start.ticket == 0) {
        fail(text);
        return;
      }
    }
  }

  /** Nothing was stored. One more round shows whether that process has crashed. */
  void canaryLeftBeforeCommit() {
    ask(Phase.CONFIRMING);
  }

  void stored(long number) {
    isStored = true;
    release = number;
    note("Stored release " + number + ".");
    enter(Phase.SETTLING);
  }

  /** The values must not spread further. */
  void fail(String why) {
    if (phase == Phase.WITHDRAWING) {
      return;
    }
    explain(why);
    if (!isStored && restarts.all().stream().anyMatch(it -> it.ticket != 0)) {
      withdrawStarts();
    } else {
      endAfterFailure();
    }
  }

  /** As {@link #fail}, but the driver can no longer write or see anything. */
  void giveUp(String why) {
    if (phase != Phase.WITHDRAWING) {
      explain(why);
    }
    endAfterFailure();
  }

  void end(Outcome result, String line) {
    outcome = result;
    reason = result == Outcome.UNKNOWN ? line : reason;
    note(line);
    enter(Phase.ENDED);
  }

  void note(String line) {
    lines.add(line);
  }

  // ---- rounds

  /** Returns the processes whose answers to this round are still to come. */
  private List<ReaderProcess> awaited() {
    List<ReaderProcess> asked =
        switch (phase) {
          case CALLING -> uncalledOrSilent().stream().filter(this::isInAudience).toList();
          case ASKING_FIRST -> listedNow();
          case APPLYING -> members.canaries();
          case SETTLING -> members.where(it -> settling.contains(it.session()));
          default -> members.running();
        };
    boolean mustBeFinal = phase == Phase.ASKING || phase == Phase.CONFIRMING;
    return asked.stream()
        .filter(it -> !it.isGone() && (members.isChosen(it) || !missed.contains(it.session())))
        .filter(it -> !it.hasAnswered(round) || (mustBeFinal && it.isProvisional()))
        .filter(it -> it.fault().isEmpty() || phase == Phase.SETTLING)
        .toList();
  }

  private void endRound() {
    List<ReaderProcess> silent = members.canaries().stream().filter(it -> !hasDecided(it)).toList();
    if (!silent.isEmpty() && phase != Phase.SETTLING) {
      fail(namesOf(silent) + " did not answer within " + time(timeout().orElseThrow()));
      return;
    }
    switch (phase) {
      case CALLING -> afterCall();
      case ASKING_FIRST -> afterFirstAnswers();
      case ASKING -> afterAsking();
      case APPLYING -> enter(Phase.OBSERVING);
      case CONFIRMING -> afterConfirming();
      case SETTLING -> finish();
      default -> throw new IllegalStateException(phase + " has no round.");
    }
  }

  private boolean hasDecided(ReaderProcess it) {
    return it.hasAnswered(round) && (!it.isProvisional() || phase == Phase.APPLYING);
  }

  private boolean isInAudience(ReaderProcess member) {
    return member.session() <= upTo
        || listed.stream().anyMatch(it -> it.session() == member.session());
  }

  private List<ReaderProcess> listedNow() {
    return members.where(this::isInAudience);
  }

  // ---- asking

  private void begin() {
    if (options.mode() == Mode.FORCED) {
      withoutEvidence.addAll(changes.paths());
      store();
    } else if (options.mode() == Mode.ASKED && members.all().isEmpty()) {
      accept(); // nobody can be asked
    } else if (isEmergency()) {
      ask(Phase.ASKING);
    } else {
      List<ReaderProcess> some =
          ReaderProcesses.byGroup(ReaderProcesses.bestFirst(members.running())).values().stream()
              .flatMap(group -> group.stream().limit(CALLED_FIRST))
              .toList();
      order(Step.CALL, Phase.CALLING, some);
    }
  }

  /** A rollback must work while the stored values keep all readers down. */
  private boolean isEmergency() {
    return options.isRollback() && options.mode() != Mode.STAGED;
  }

  /** Returns the running processes of the groups in which none has answered. */
  private List<ReaderProcess> uncalledOrSilent() {
    return ReaderProcesses.byGroup(members.running()).values().stream()
        .filter(group -> group.stream().noneMatch(it -> it.hasAnswered(ROLL_CALL)))
        .flatMap(List::stream)
        .toList();
  }

  /** The roll call tells a process that the check has ended from one that was dead before. */
  private void afterCall() {
    if (upTo == 0 && !uncalledOrSilent().stream().allMatch(this::isInAudience)) {
      upTo = Long.MAX_VALUE;
      order(Step.CALL, Phase.CALLING, List.of());
      return;
    }
    upTo = 0;
    List<ReaderProcess> first =
        ReaderProcesses.byGroup(
                ReaderProcesses.bestFirst(members.where(it -> it.hasAnswered(ROLL_CALL))))
            .values()
            .stream()
            .map(group -> group.get(0))
            .toList();
    if (first.isEmpty() && !evidence.silent().isEmpty()) {
      refuseSilence();
    } else {
      askFirst(first);
    }
  }

  private void askFirst(List<ReaderProcess> some) {
    some.forEach(members::askFirst);
    if (some.isEmpty()) {
      ask(Phase.ASKING);
    } else {
      order(Step.FIRST, Phase.ASKING_FIRST, some);
    }
  }

  /** A check can end its process, so one process of each group takes that risk for the others. */
  private void afterFirstAnswers() {
    List<ReaderProcess> further = new ArrayList<>();
    for (ReaderProcess it : listedNow()) {
      if (it.hasAnswered(round)) {
        continue;
      } else if (it.fault().isPresent()) {
        refuseRejection(); // It refuses without a check, so the check is still untested.
        return;
      }
      List<ReaderProcess> peers = members.where(peer -> peer.group().equals(it.group()));
      Optional<ReaderProcess> next =
          peers.stream()
              .filter(peer -> !peer.isGone() && !missed.contains(peer.session()))
              .min(Comparator.comparing(peer -> !peer.hasAnswered(ROLL_CALL)));
      if (!members.hasStopped(it)) {
        fail(
            "the process "
                + it.name()
                + (it.isGone()
                    ? " has crashed"
                    : " did not answer within " + time(options.deadline()))
                + " while it checked the values, so no other process was asked");
        return;
      } else if (next.isEmpty() || members.first().stream().filter(peers::contains).count() > 1) {
        fail(
            "the process "
                + it.name()
                + " stopped while it checked the values, and no process of "
                + it.group()
                + " has answered");
        return;
      }
      further.add(next.get());
    }
    askFirst(further);
  }

  private void afterAsking() {
    List<ReaderProcess> readers = readers();
    boolean isSilence =
        readers.stream().anyMatch(ReaderProcess::isTrusted)
            && members.running().stream().noneMatch(it -> it.hasAnswered(round));
    if (readers.stream().anyMatch(it -> it.fault().isPresent())) {
      refuseRejection();
    } else if (stage > 0) {
      beginStage();
    } else if (isSilence && !isEmergency()) {
      refuseSilence();
    } else {
      accept();
    }
  }

  private void refuseRejection() {
    fail("Refused by " + sentences.rejections(readers()));
  }

  private void refuseSilence() {
    fail(
        "No process has answered within %s: %s"
            .formatted(time(options.deadline()), namesOf(readers())));
  }

  /** Returns the counted processes that may read a changed key. */
  private List<ReaderProcess> readers() {
    return members.where(it -> it.mayRead() && (!members.hasStopped(it) || it.fault().isPresent()));
  }

  /** No process has refused the values. */
  private void accept() {
    unvalidatedKeys = Sentences.names(evidence.unchecked());
    List<Key> doubtful = options.mode() == Mode.STAGED || isEmergency() ? List.of() : misspelled();
    List<Key> refused = doubtful.stream().filter(key -> !options.excuses(key)).toList();
    if (!refused.isEmpty()) {
      refuse(
          "No running process knows the new "
              + (refused.size() == 1 ? "key " : "keys ")
              + keys(refused),
          Sentences.names(refused));
      return;
    }
    withoutEvidence.addAll(Sentences.names(doubtful));
    describeAnswers();
    switch (options.mode()) {
      case DRY_RUN -> end(Outcome.CHECKED, "This was a dry run. Nothing was changed.");
      case STAGED -> {
        stage = 1;
        beginStage();
      }
      default -> store();
    }
  }

  /**
   * A release that deletes a value in use and adds an unread one looks like a misspelled rename.
   */
  private List<Key> misspelled() {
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

  private void describeAnswers() {
    List<ReaderProcess> readers = readers();
    List<ReaderProcess> silent = readers.stream().filter(it -> !hasDecided(it)).toList();
    List<ReaderProcess> ignored = members.all().stream().filter(it -> !options.counts(it)).toList();
    boolean isStaged = options.mode() == Mode.STAGED;
    if (!readers.isEmpty()) {
      note(Sentences.accepted(readers, silent) + (isStaged ? "" : Sentences.needRestart(readers)));
    }
    if (!ignored.isEmpty()) {
      note("These answers do not count: " + namesOf(ignored) + ".");
    }
    lines.addAll(Sentences.remarks(members.counted()));
    List<Key> unchecked =
        Stream.concat(
                evidence.unchecked().stream(), evidence.unread().stream().filter(key -> !isStaged))
            .toList();
    if (!unchecked.isEmpty()) {
      note("Unchecked: nobody has checked " + keys(unchecked) + ".");
    }
    if (!isStaged && silent.size() < readers.size()) {
      note("The values were not tried, because only a release in stages does that.");
    }
  }

  // ---- stages

  private boolean isLastStage() {
    return stage == options.stages().steps().size();
  }

  /** Begins or continues the present stage. All processes have just answered. */
  private void beginStage() {
    String wanted = options.stages().steps().get(stage - 1);
    List<Gap> forStarts =
        evidence.gaps().stream()
            .filter(it -> it.use() == Use.START && !restarts.has(it.group()))
            .toList();
    stageNanos = nowNanos;
    if (lacksReaders()) {
      return;
    }
    if (isLastStage() && options.stages().needsApproval() && !isApproved) {
      note("Stage " + stage + " gives the values to all processes. Waiting for approval.");
      enter(Phase.WAITING);
    } else if (!forStarts.isEmpty()) {
      restart(forStarts);
    } else {
      choose(members.select(wanted, askedRound));
      upTo = isLastStage() ? members.newestSession() : 0;
      if (!isObserved) {
        isApproved &= isLastStage();
        order(Step.TRY, Phase.APPLYING, members.canaries());
      } else if (isLastStage()) {
        ask(Phase.CONFIRMING);
      } else {
        leaveStage(); // a stage that adds no process is skipped
      }
    }
  }

  /** Fails and returns true if a key, an application or a label has no process that answers. */
  private boolean lacksReaders() {
    List<ReaderGroup> silent =
        evidence.silent().stream().filter(it -> !options.excuses(it)).toList();
    List<Key> unread = evidence.unread().stream().filter(it -> !options.excuses(it)).toList();
    Optional<String> unmatched =
        options.stages().steps().stream()
            .skip(stage - 1)
            .filter(it -> it.contains("=") && members.select(it, askedRound).isEmpty())
            .filter(it -> !members.able(askedRound).isEmpty())
            .findFirst();
    if (!silent.isEmpty()) {
      refuse(
          "no process of "
              + Texts.list(silent.stream().map(ReaderGroup::toString).toList())
              + " has answered",
          silent.stream().map(ReaderGroup::application).toList());
    } else if (!unread.isEmpty()) {
      refuse("no running process reads " + keys(unread), Sentences.names(unread));
    } else {
      unmatched.ifPresent(label -> fail("no process that can try the release matches " + label));
    }
    return !silent.isEmpty() || !unread.isEmpty() || unmatched.isPresent();
  }

  private void choose(List<ReaderProcess> more) {
    isObserved &= !members.choose(more);
  }

  private Optional<String> faultOf(ReaderProcess it) {
    String after = " after " + time(Duration.ofNanos(nowNanos - stageNanos));
    if (it.fault().isPresent()) {
      return it.fault()
          .map(fault -> it.name() + " rejected the value (" + sentences.describe(fault) + ")");
    } else if (it.failure().isPresent()) {
      String what =
          members.isChosen(it) || !it.is(Standing.FAILED)
              ? " became unhealthy" + after
              : " started with the new values and did not become ready";
      return it.failure().map(why -> it.name() + what + " (" + why + ")");
    } else if (!members.isChosen(it)) {
      return Optional.empty();
    } else if (members.hasStopped(it)) {
      // An exception in a listener can end a process in order.
      boolean isSudden =
          phase == Phase.APPLYING
              && addressed.contains(it.session())
              && !evidence.hasAny(it.group())
              && it.answers().stream().allMatch(answer -> answer.round() < round);
      return isSudden
          ? Optional.of(it.name() + " stopped while it took the values")
          : Optional.empty();
    } else if (it.isGone()) {
      return Optional.of(it.name() + " crashed or lost its session" + after);
    }
    return it.is(Standing.DROPPED) || it.is(Standing.UNSTORED)
        ? Optional.of(it.name() + " returned to the old value" + after)
        : Optional.empty();
  }

  private void afterConfirming() {
    List<FailureShares> requests = FailureShares.of(members);
    Optional<FailureShares> worse = requests.stream().filter(FailureShares::isWorse).findFirst();
    if (worse.isPresent()) {
      restarts.all().forEach(it -> it.isRevoked = it.group.equals(worse.get().group()));
      fail(worse.get().toString());
      return;
    }
    List<ReaderProcess> canaries = members.canaries();
    if (!isObserved && !canaries.isEmpty()) {
      note(Sentences.passed(stage, canaries, options.stages().observation()));
      requests.forEach(it -> note("Stage " + stage + ": " + it + "."));
    }
    isObserved = true;
    evidence.add(canaries);
    leaveStage();
  }

  /** The last stage must find the evidence complete. No stage may lose all processes of a group. */
  private void leaveStage() {
    if (lacksReaders()) {
      return;
    }
    Map<ReaderGroup, List<ReaderProcess>> chosen =
        ReaderProcesses.byGroup(members.where(members::isChosen));
    Set<ReaderGroup> deserted = new HashSet<>(chosen.keySet());
    members.canaries().forEach(it -> deserted.remove(it.group()));
    // The values may have caused the stops.
    deserted.forEach(evidence::doubt);
    for (List<ReaderProcess> group : chosen.values()) {
      if (!options.excuses(group.get(0).group()) && hasLostTooMany(group.get(0).group())) {
        fail(
            namesOf(group.stream().filter(members::hasStopped).toList())
                + " stopped while they used the values");
        return;
      }
    }
    boolean needsAll = stage >= options.stages().steps().size() - 1;
    List<Gap> gaps =
        evidence.gaps().stream().filter(it -> needsAll || deserted.contains(it.group())).toList();
    if (!gaps.isEmpty()) {
      close(gaps);
    } else if (isLastStage()) {
      withoutEvidence.addAll(evidence.excused());
      store();
    } else if (options.stages().needsApproval() && !isApproved) {
      note("Stage " + stage + " has passed. Waiting for approval.");
      enter(Phase.WAITING);
    } else {
      stage++;
      members.pardonStops();
      beginStage();
    }
  }

  /** A deployment stops some processes, but neither all of a group nor most of the chosen ones. */
  private boolean hasLostTooMany(ReaderGroup group) {
    Predicate<ReaderProcess> isPeer = it -> it.group().equals(group);
    long stopped = members.stoppedCanaries().stream().filter(isPeer).count();
    return members.running().stream().noneMatch(isPeer)
        || (stopped >= STOPS_MAX && stopped > members.canaries().stream().filter(isPeer).count());
  }

  /** Repeats the stage with one more process that reads each key, or else with a restart. */
  private void close(List<Gap> gaps) {
    List<Gap> forStarts = new ArrayList<>();
    for (Gap gap : gaps) {
      Predicate<ReaderProcess> isPeer = it -> it.group().equals(gap.group());
      Predicate<ReaderProcess> hasKey =
          isPeer.and(it -> it.useOf(gap.key()).equals(Optional.of(Use.LIVE)));
      long stopped = members.stoppedCanaries().stream().filter(isPeer).count();
      List<ReaderProcess> able = members.able(askedRound).stream().filter(hasKey).toList();
      boolean wasTried = members.canaries().stream().anyMatch(hasKey);
      if (gap.use() == Use.LIVE && !wasTried && !able.isEmpty()) {
        // If the newest process has stopped, the next one comes from the other end.
        choose(List.of(able.get(stopped % 2 == 0 ? 0 : able.size() - 1)));
      } else if (restarts.has(gap.group()) || members.running().stream().noneMatch(isPeer)) {
        refuse(
            "no process of %s has used %s or started with it"
                .formatted(gap.group(), gap.key().name()),
            List.of(gap.key().name()));
        return;
      } else if (gap.use() == Use.START || isObserved) {
        // If a process has just been chosen, a live key first gets another observation.
        forStarts.add(gap);
      }
    }
    stageNanos = nowNanos;
    isApproved &= isLastStage();
    if (isObserved || forStarts.stream().anyMatch(it -> it.use() == Use.START)) {
      restart(forStarts);
    } else {
      order(Step.TRY, Phase.APPLYING, members.canaries());
    }
  }

  // ---- restarts

  /** Offers one start to each group. It restarts nothing unless it may restart all of them. */
  private void restart(List<Gap> gaps) {
    SortedMap<ReaderGroup, List<Key>> keys = new TreeMap<>();
    gaps.forEach(it -> keys.computeIfAbsent(it.group(), any -> new ArrayList<>()).add(it.key()));
    List<String> news = new ArrayList<>();
    List<ReaderProcess> targets = new ArrayList<>();
    for (Map.Entry<ReaderGroup, List<Key>> each : keys.entrySet()) {
      boolean isUnread =
          gaps.stream().noneMatch(it -> it.group().equals(each.getKey()) && it.use() == Use.START);
      String need =
          (isUnread
                  ? "%s has not read %s in the stage, so that needs a restart"
                  : "%s needs a restart to use %s")
              .formatted(each.getKey(), keys(each.getValue()));
      ReaderProcess target = restarts.targetIn(each.getKey(), askedRound).orElse(null);
      if (options.restartable() == null || target == null) {
        news.add(
            "Stage %d: %s. Waiting %s for somebody to restart one of its processes."
                .formatted(stage, need, time(options.restartTimeout())));
        continue;
      }
      Optional<String> obstacle = restarts.obstacleToTrial(target, askedRound);
      if (obstacle.isPresent()) {
        refuse(
            "the application %s. The command does not run for %s, because %s"
                .formatted(need, target.name(), obstacle.get()),
            Sentences.names(each.getValue()));
        return;
      }
      news.add("Stage %d: %s. Restarting %s.".formatted(stage, need, target.name()));
      targets.add(target);
    }
    lines.addAll(news);
    keys.keySet().forEach(restarts::offer);
    targets.forEach(restarts::run);
    order(Step.TRY, Phase.RESTARTING, members.canaries());
  }

  private void followStarts() {
    boolean hasGranted = false;
    for (Start start : restarts.all()) {
      if (start.ticket == 0) {
        hasGranted |= restarts.grant(start);
      } else if (!start.isReady) {
        ReaderProcess bearer = restarts.bearerOf(start).orElse(null);
        if (bearer == null || !(bearer.isStarting() || bearer.is(Standing.STARTED))) {
          fail(
              Objects.requireNonNull(start.process).name()
                  + " began to start with the new values, and ended or gave up before it was"
                  + " ready");
          return;
        }
        start.isReady = !bearer.isStarting();
        if (start.isReady) {
          note("Stage " + stage + ": " + bearer.name() + " has started with the new values.");
          choose(List.of(bearer));
        }
      }
    }
    if (hasGranted) {
      order(Step.TRY, Phase.RESTARTING, members.canaries());
    } else if (restarts.all().stream().allMatch(it -> it.isReady)) {
      ask(Phase.ASKING);
    }
  }

  private void failForLateStart() {
    Start late = restarts.all().stream().filter(it -> !it.isReady).findFirst().orElseThrow();
    String within = " within " + time(options.restartTimeout());
    ReaderProcess process = late.process;
    if (process == null) {
      List<Key> keys =
          evidence.gaps().stream()
              .filter(it -> it.group().equals(late.group))
              .map(Gap::key)
              .toList();
      refuse(
          "no process of " + late.group + " has started with " + keys(keys) + within,
          Sentences.names(keys));
    } else {
      late.isRevoked = true;
      fail(process.name() + " started with the new values and did not become ready" + within);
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
        note("Restarting " + process.name() + ".");
        start.replacedAbove = Math.max(process.session(), members.newestSession());
        start.isRestarting = true;
        restarts.run(process);
      }
    }
    upTo = 0;
    order(Step.WITHDRAW, Phase.WITHDRAWING, List.of());
  }

  private void followWithdrawal(boolean isLate) {
    boolean isDone = true;
    for (Start start : restarts.all()) {
      if (start.replacedAbove != 0) {
        Optional<ReaderProcess> next = restarts.replacementOf(start);
        next.ifPresent(it -> note(it.name() + " runs with the stored values."));
        start.replacedAbove = next.isPresent() ? 0 : start.replacedAbove;
        start.process = next.isPresent() ? null : start.process;
        isDone &= next.isPresent();
      } else if (start.process != null) {
        isDone &= restarts.bearerOf(start).filter(it -> it.is(Standing.STARTED)).isEmpty();
      }
    }
    if (isDone || isLate) {
      endAfterFailure();
    }
  }

  // ---- the end

  private void store() {
    members.all().stream().filter(options::overrules).forEach(it -> withoutEvidence.add(it.name()));
    if (!withoutEvidence.isEmpty() && options.mode() != Mode.FORCED) {
      note("Unproven: " + Texts.list(withoutEvidence) + " passed without evidence.");
    }
    // A process that has missed a deadline is not waited for again.
    readers().forEach(it -> settling.add(it.session()));
    order(Step.STORED, Phase.STORING, List.of());
  }

  private void finish() {
    List<ReaderProcess> readers =
        members.where(it -> settling.contains(it.session()) && !members.hasStopped(it));
    if (readers.stream().anyMatch(it -> it.fault().isPresent())) {
      fail("Rejected by " + sentences.rejections(readers));
    } else {
      end(
          Outcome.RELEASED,
          Sentences.applied(
              readers, readers.stream().filter(it -> !it.hasAnswered(round)).toList()));
    }
  }

  /** Fails for a lack of evidence, which the writer could excuse with these names. */
  private void refuse(String why, List<String> names) {
    missingEvidence = names.stream().filter(name -> !name.isEmpty()).toList();
    fail(why);
  }

  private boolean wasUsed() {
    return members.hasChosen() || restarts.all().stream().anyMatch(it -> it.ticket != 0);
  }

  private void explain(String why) {
    boolean isInStage = stage > 0 && !isStored && (wasUsed() || !restarts.all().isEmpty());
    reason = sentence(isInStage ? "Stage " + stage + ": " + why : why);
    if (isStored || wasUsed()) {
      note(reason);
    }
  }

  private void endAfterFailure() {
    if (isStored) {
      end(Outcome.FAILED, "Release " + release + " stays stored.");
    } else if (!wasUsed()) {
      end(Outcome.REFUSED, reason + " Nothing was changed.");
    } else {
      restarts.all().stream()
          .flatMap(it -> Stream.ofNullable(it.process))
          .forEach(
              it ->
                  note(
                      "Restart "
                          + it.name()
                          + " if it still runs. It has started with values that were not stored."));
      long spared =
          readers().stream()
              .filter(it -> !members.isChosen(it) && it.hasVerdict() && !it.isGone())
              .count();
      end(Outcome.ROLLED_BACK, Sentences.rolledBack(isLastStage() ? 0 : spared));
    }
  }

  // ---- outputs

  /** Begins a round that all processes answer. */
  private void ask(Phase next) {
    boolean isFinal = options.mode() == Mode.ASKED || (next == Phase.CONFIRMING && isLastStage());
    order(isFinal ? Step.DECIDE : Step.ASK, next, members.canaries());
    askedRound = round;
  }

  /** Begins a round, in which no earlier answer counts. */
  private void order(Step next, Phase nextPhase, List<ReaderProcess> audience) {
    step = next;
    listed = audience.stream().filter(it -> it.session() > upTo).toList();
    addressed = audience.stream().map(ReaderProcess::session).collect(Collectors.toSet());
    round++;
    isOvertime = false;
    enter(nextPhase);
  }

  private void enter(Phase next) {
    phase = next;
    moves++;
  }

  /** Returns how long the present phase may last. */
  Optional<Duration> timeout() {
    Duration deadline = options.deadline();
    return Optional.ofNullable(
        switch (phase) {
          case CALLING, ASKING_FIRST, ASKING, CONFIRMING, SETTLING -> deadline;
          case APPLYING -> deadline.plus(options.stages().observation());
          case OBSERVING -> options.stages().observation();
          case CHECKING -> Rollout.CHECK_TIMEOUT;
          case RESTARTING -> options.restartTimeout();
          case WITHDRAWING ->
              restarts.all().stream().anyMatch(it -> it.replacedAbove != 0)
                  ? options.restartTimeout()
                  : deadline;
          case PREPARING, WAITING, STORING, ENDED -> null;
        });
  }

  int move() {
    return moves;
  }

  Position position() {
    Duration grace = Collections.max(List.of(GRACE_MIN, options.stages().observation()));
    return new Position(
        moves, phase, stage, step, round, listed, upTo, restarts.toOrder(step, grace));
  }

  boolean isStored() {
    return isStored;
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
    return Texts.names(withoutEvidence);
  }

  RolloutStatus status(String id, String message) {
    return new RolloutStatus(
        id,
        message,
        changes.paths(),
        options.mode() == Mode.STAGED ? options.stages().steps() : List.of(),
        stage,
        phase,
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
    } else if (!isStored && (members.isChosen(it) || it.is(Standing.STARTING))) {
      return State.CHOSEN;
    } else if (!it.hasVerdict()) {
      return State.UNCHECKED;
    } else if (isStored ? !settling.contains(it.session()) : !it.mayRead()) {
      return State.UNAFFECTED;
    } else if (!it.keys(Use.START).isEmpty()) {
      return State.UNPROVEN;
    }
    return isStored && it.hasAnswered(round) ? State.APPLIED : State.ACCEPTED;
  }
}
