package io.quorate.recipes.config.internal.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.RequestTotals;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.RolloutMachine.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of a writer, without servers or time. */
class RolloutMachineTest {
  private static final String PATH = "/config/vets.yml";
  private static final Key TTL = new Key(PATH, "vets.cache.ttl");
  private static final Verdict LIVE = Verdict.VALID.with(Use.LIVE, Set.of(TTL));
  private static final Verdict AT_START = Verdict.VALID.with(Use.START, Set.of(TTL));

  /** A process that answers each round as the test has set it up. */
  private static final class Peer {
    final long session;
    String application;
    String identity = ReaderStatus.UNAUTHENTICATED;
    String host;
    Verdict verdict = LIVE;
    TrialState standing = TrialState.WAITING;
    Set<Key> unused = Set.of();
    RequestTotals traffic;
    String failure = "";
    boolean isTrusted = true;
    boolean isRunning = true;
    Baseline health = Baseline.PASSING;
    boolean isSilent;

    boolean isProvisional;
    boolean hasChecked;
    long ticket;
    int round;

    Peer(long session, String application) {
      this.session = session;
      this.application = application;
      this.host = "host-" + session;
    }

    void hear(Position at) {
      boolean isNamed =
          session <= at.upTo() || at.listed().stream().anyMatch(it -> it.session() == session);
      boolean isStage = at.step() != Step.CALL && at.step() != Step.FIRST;
      if (!isSilent && (isNamed || isStage)) {
        round = at.round();
        hasChecked |= at.step() != Step.CALL;
        standing =
            isNamed && isStage && standing == TrialState.WAITING ? TrialState.TRYING : standing;
      }
    }

    ReaderProcess toMember() {
      RoundAnswer answer =
          new RoundAnswer(
              "",
              0,
              round,
              standing,
              ticket,
              hasChecked ? verdict : null,
              failure,
              isProvisional && hasChecked,
              health,
              unused,
              traffic);
      return new ReaderProcess(
          session,
          application + "-" + session,
          new ReaderGroup(application, identity),
          host,
          Map.of("zone", session % 2 == 0 ? "a" : "b"),
          List.of("report-" + session),
          List.of(0),
          round == 0 && ticket == 0 ? List.of() : List.of(answer),
          isTrusted,
          isRunning,
          "");
    }
  }

  private final Map<Long, Peer> fleet = new TreeMap<>();
  private final Set<String> stoppedCleanly = new HashSet<>();
  private final Map<String, Set<ReaderGroup>> neighbours = new HashMap<>();
  private final Set<String> withoutEvidence = new HashSet<>();
  private final Set<String> overruled = new HashSet<>();
  private ChangedValues changes =
      new ChangedValues(List.of(PATH), List.of(), List.of(), Map.of(TTL, "sixty"));
  private Set<String> restartable;
  private boolean restartsOnlyInstance;
  private boolean isRollback;
  private long sessions;
  private RolloutMachine machine;

  private List<Peer> add(String application, int count) {
    List<Peer> added =
        Stream.generate(() -> new Peer(++sessions, application)).limit(count).toList();
    added.forEach(it -> fleet.put(it.session, it));
    return added;
  }

  private Peer at(long session) {
    return fleet.get(session);
  }

  private void stop(long session) {
    fleet.remove(session);
    stoppedCleanly.add("report-" + session);
  }

  private void begin(Mode mode, Stages stages) {
    machine =
        new RolloutMachine(
            new Options(
                mode,
                stages,
                Duration.ofSeconds(5),
                isRollback,
                withoutEvidence,
                overruled,
                restartable,
                restartsOnlyInstance,
                Duration.ofMinutes(3)),
            changes);
    see();
  }

  private void begin(String stages) {
    begin(Mode.STAGED, Stages.parse(stages));
  }

  private void see() {
    List<ReaderProcess> running = fleet.values().stream().map(Peer::toMember).toList();
    machine.see(new RolloutMachine.Readers(running, stoppedCleanly, neighbours, 0));
  }

  /** Lets the processes answer and the time pass, until a phase or until the machine needs more. */
  private RolloutStatus runTo(Phase wanted) {
    Set<Phase> halts =
        Set.of(Phase.WAITING, Phase.RESTARTING, Phase.WITHDRAWING, Phase.STORING, Phase.ENDED);
    while (status().phase() != wanted && !halts.contains(status().phase())) {
      Position at = machine.position();
      fleet.values().forEach(it -> it.hear(at));
      see();
      if (machine.move() == at.move()) {
        (at.phase() == Phase.CHECKING ? (Runnable) machine::checked : (Runnable) machine::timedOut)
            .run();
      }
    }
    assertThat(status().phase()).as("%s", status().lines()).isEqualTo(wanted);
    return status();
  }

  private String failure(Outcome expected) {
    assertThat(runTo(Phase.ENDED).outcome()).as("%s", status().lines()).isEqualTo(expected);
    return status().reason();
  }

  private RolloutStatus status() {
    return machine.status("id", "");
  }

  private List<Long> chosen() {
    return machine.canaries().stream().map(ReaderProcess::session).toList();
  }

  private List<Long> checkers() {
    return fleet.values().stream().filter(it -> it.hasChecked).map(it -> it.session).toList();
  }

  // ---- asking

  /** alibaba/nacos#337: nothing checks a value before it is stored. */
  @Test
  void typo_isRefusedInOneLine_withTheValueOfTheWriter() {
    add("vets", 12).forEach(it -> it.verdict = Verdict.rejected(TTL, "is not a number"));
    begin(Mode.ASKED, Stages.parse("1"));

    assertThat(runTo(Phase.ENDED).lines())
        .containsExactly(
            "Refused by vets (12 of 12): vets.cache.ttl: \"sixty\" is not a number. Nothing was"
                + " changed.");
  }

  @ParameterizedTest
  @EnumSource(names = "FORCED", mode = EnumSource.Mode.EXCLUDE)
  void checkThatEndsItsProcess_reachesOneOfEachApplication(Mode mode) {
    add("vets", 3);
    add("visits", 3);
    begin(mode, Stages.parse("1"));
    runTo(Phase.ASKING_FIRST);
    at(3).isSilent = true;

    assertThat(failure(Outcome.REFUSED)).contains("vets-3 did not answer");
    assertThat(checkers()).containsExactly(6L);
  }

  @Test
  void processThatStopsInOrderWhileItIsAsked_isReplacedOnce() {
    add("vets", 4);
    begin(Mode.ASKED, Stages.parse("1"));
    runTo(Phase.ASKING_FIRST);
    stop(4);
    see();
    assertThat(status().phase()).isEqualTo(Phase.ASKING_FIRST);
    stop(machine.position().listed().get(0).session());

    assertThat(failure(Outcome.REFUSED)).contains("stopped while it checked");
    assertThat(checkers()).isEmpty();
  }

  @Test
  void processesThatWereDeadBefore_refuseNothing() {
    add("vets", 5).stream().skip(1).forEach(it -> it.isSilent = true);
    begin(Mode.ASKED, Stages.parse("1"));

    assertThat(runTo(Phase.STORING).lines().get(0))
        .startsWith("Accepted by 1 of 5 processes. Unchecked: vets-2");
    assertThat(status().lines()).anyMatch(it -> it.contains("not tried"));
  }

  @Test
  void silenceOfAllReaders_isARefusal_exceptForARollbackAndForStrangers() {
    add("vets", 2).forEach(it -> it.isSilent = true);
    begin(Mode.ASKED, Stages.parse("1"));
    assertThat(failure(Outcome.REFUSED)).contains("No process has answered");

    isRollback = true;
    begin(Mode.ASKED, Stages.parse("1"));
    runTo(Phase.STORING);

    isRollback = false;
    fleet.values().forEach(it -> it.isTrusted = false);
    begin(Mode.ASKED, Stages.parse("1"));
    assertThat(runTo(Phase.STORING).lines())
        .contains("Unchecked: nobody has checked " + PATH + ".");
  }

  @Test
  void silenceAfterTheFirstAnswer_isARefusalToo() {
    add("vets", 2);
    begin(Mode.ASKED, Stages.parse("1"));
    runTo(Phase.ASKING);
    fleet.values().forEach(it -> it.isSilent = true);

    assertThat(failure(Outcome.REFUSED)).contains("No process has answered");
  }

  @Test
  void provisionalAnswer_getsOneMoreDeadline() {
    add("vets", 1).get(0).isProvisional = true;
    begin(Mode.ASKED, Stages.parse("1"));
    runTo(Phase.ASKING);
    at(1).hear(machine.position());
    see();
    machine.timedOut();
    assertThat(status().phase()).isEqualTo(Phase.ASKING);
    machine.timedOut();

    assertThat(status().lines().get(0)).startsWith("Accepted by 0 of 1");
  }

  @ParameterizedTest
  @EnumSource(names = {"ASKED", "STAGED"})
  void excuseForOneKey_letsNoTypoPassBesideIt(Mode mode) {
    add("vets", 1).get(0).verdict =
        LIVE.with(Use.UNKNOWN, Set.of(new Key(PATH, "later"), new Key(PATH, "btach")));
    withoutEvidence.addAll(Set.of("later", "vets", PATH));
    begin(mode, Stages.parse("1"));
    failure(Outcome.REFUSED);
    assertThat(status().missingEvidence()).containsExactly("btach");

    withoutEvidence.add("btach");
    begin(mode, Stages.parse("1"));
    assertThat(runTo(Phase.STORING).withoutEvidence()).containsExactly("btach", "later");
  }

  @Test
  void keyThatOneProcessMayUse_isNotUnknown() {
    add("typed", 1).get(0).verdict = Verdict.VALID.with(Use.UNKNOWN, Set.of(TTL));
    add("text", 1).get(0).verdict = Verdict.of(Set.of(PATH), Use.LIVE, true, false);
    begin(Mode.DRY_RUN, Stages.parse("1"));

    assertThat(runTo(Phase.ENDED).outcome()).isEqualTo(Outcome.CHECKED);
    assertThat(status().unvalidatedKeys()).containsExactly(PATH);
  }

  @Test
  void keyThatOneProcessValidates_isNotUnchecked() {
    add("typed", 1).get(0).verdict = Verdict.of(Set.of(PATH), Use.LIVE, true, true);
    add("text", 1).get(0).verdict = Verdict.of(Set.of(PATH), Use.LIVE, true, false);
    begin(Mode.DRY_RUN, Stages.parse("1"));

    assertThat(runTo(Phase.ENDED).unvalidatedKeys()).isEmpty();
  }

  @Test
  void renameToAnUnreadName_isRefused() {
    changes =
        new ChangedValues(
            List.of(PATH, "/vest.yml"), List.of("/vest.yml"), List.of(PATH), Map.of());
    add("vets", 1);
    begin(Mode.DRY_RUN, Stages.parse("1"));

    failure(Outcome.REFUSED);
    assertThat(status().missingEvidence()).containsExactly("/vest.yml");
  }

  @Test
  void overruledProcess_cannotRefuse_andMakesTheReleaseUnproven() {
    add("vets", 3).get(1).verdict = Verdict.rejected(TTL, "is too large");
    begin("1");
    assertThat(failure(Outcome.REFUSED)).contains("(1 of 3: vets-2)");

    overruled.add("vets-2");
    begin("1");
    assertThat(runTo(Phase.STORING).withoutEvidence()).containsExactly("vets-2");
    assertThat(chosen()).containsExactly(1L, 3L);
  }

  // ---- stages

  /** fluxcd/flagger#1816: a rollback does not say why it happened. */
  @Test
  void unhealthyProcess_rollsBack() {
    add("vets", 12);
    begin("1,25%,100%");
    runTo(Phase.OBSERVING);
    at(12).failure = "db: DOWN";

    assertThat(runTo(Phase.ENDED).lines())
        .containsExactly(
            "Accepted by 12 of 12 processes.",
            "Stage 1: vets-12 became unhealthy after 0 ms (db: DOWN).",
            "Rolled back. Nothing was stored. The other 11 processes never used this value.");
  }

  @Test
  void rejectionDuringAStage_rollsBack_evenIfTheProcessIsNotChosen() {
    add("vets", 3);
    begin("1");
    runTo(Phase.OBSERVING);
    at(1).verdict = Verdict.rejected(TTL, "is too large");

    assertThat(failure(Outcome.ROLLED_BACK)).contains("vets-1 rejected the value", "is too large");
  }

  @Test
  void checkThatDoesNotFinish_rollsBack() {
    add("vets", 3);
    begin("1");
    runTo(Phase.CHECKING);
    machine.timedOut();

    assertThat(status().outcome()).isEqualTo(Outcome.ROLLED_BACK);
  }

  @Test
  void orderOfAStage_reachesOnlyItsChosenProcesses() {
    add("vets", 4);
    begin("1,2");

    for (int stage = 1; stage <= 3; stage++) {
      runTo(Phase.OBSERVING);
      assertThat(fleet.values())
          .filteredOn(it -> it.standing == TrialState.TRYING)
          .map(it -> it.session)
          .isEqualTo(chosen());
      runTo(Phase.CONFIRMING);
    }
  }

  /** apolloconfig/apollo#4064 and alibaba/nacos#6506: a stage cannot be a share, or cannot grow. */
  @Test
  void stages_growInEachApplication_andOnlyTheEndStores() {
    add("vets", 8);
    add("visits", 2);
    begin("1,1%,25%,zone=a");
    List<List<Long>> stages = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      runTo(Phase.OBSERVING);
      stages.add(chosen());
      runTo(Phase.CONFIRMING);
    }

    assertThat(stages)
        .containsExactly(
            List.of(8L, 10L),
            List.of(7L, 8L, 10L),
            List.of(2L, 4L, 6L, 7L, 8L, 10L),
            List.copyOf(fleet.keySet()));
    assertThat(runTo(Phase.STORING).withoutEvidence()).isEmpty();
  }

  @Test
  void neighbourThatAlwaysFeelsWell_provesNothingForOthers() {
    add("vets", 3).forEach(it -> it.identity = "user:vets");
    add("vets", 3).forEach(it -> it.identity = "user:neighbour");
    begin("1");
    runTo(Phase.OBSERVING);

    assertThat(chosen()).containsExactly(3L, 6L);
  }

  @Test
  void identityThatThePolicyDoesNotName_canNeitherRefuseNorProve() {
    add("vets", 1).get(0).verdict = Verdict.rejected(null, "no");
    add("vets", 1);
    Stages policy = Stages.parse("1").countOnly(Set.of("user:vets"));
    begin(Mode.STAGED, policy);
    assertThat(failure(Outcome.REFUSED)).contains("No running process reads");

    add("vets", 1).get(0).identity = "user:vets";
    begin(Mode.STAGED, policy);
    assertThat(runTo(Phase.STORING).lines())
        .contains("These answers do not count: vets-1, vets-2.");
  }

  /** fluxcd/flagger#362: a canary that restarts is promoted. */
  @Test
  void crashedProcess_isNotReplaced() {
    add("vets", 3);
    begin("1");
    runTo(Phase.OBSERVING);
    fleet.remove(3L);

    assertThat(failure(Outcome.ROLLED_BACK)).contains("vets-3 crashed");
  }

  @Test
  void processThatStopsInOrder_givesNoEvidence_andIsReplacedTwice() {
    add("vets", 5);
    begin("1,50%");
    for (long expected : List.of(5L, 1L, 4L)) {
      assertThat(runTo(Phase.OBSERVING).stage()).isEqualTo(1);
      assertThat(chosen()).containsExactly(expected);
      stop(expected);
      runTo(Phase.CONFIRMING);
    }

    assertThat(failure(Outcome.ROLLED_BACK)).contains("stopped while they used");
  }

  /** Ends all workers of a host, and starts as many. The oldest process is their master. */
  private void recycle(Set<Key> unused) {
    for (long worker : fleet.keySet().stream().skip(1).toList()) {
      stop(worker);
      Peer next = add("vets", 1).get(0);
      next.host = "web";
      next.unused = unused;
      see();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void workersThatTheirServerRecycles_giveEvidence_andItsMasterIsNeverChosen(int idleGenerations) {
    add("vets", 5).forEach(it -> it.host = "web");
    fleet
        .values()
        .forEach(it -> it.unused = idleGenerations > 0 || it.session == 1 ? Set.of(TTL) : Set.of());
    begin("1,100%");
    for (int generation = 1; runTo(Phase.OBSERVING).stage() == 1; generation++) {
      assertThat(chosen()).hasSize(1).doesNotContain(1L);
      recycle(generation < idleGenerations ? Set.of(TTL) : Set.of());
      runTo(Phase.CONFIRMING);
    }
    recycle(Set.of());

    assertThat(runTo(Phase.STORING).withoutEvidence()).isEmpty();
  }

  /** Only the master runs when stage 1 chooses, and for some more observations. */
  private void beginBetweenTwoWorkers(int observations) {
    RequestCounts none = new RequestCounts(0, 0);
    add("vets", 2).forEach(it -> it.host = "web");
    at(1).traffic = RequestTotals.of(none, none, none);
    at(1).unused = Set.of(TTL);
    begin("1,100%");
    runTo(Phase.ASKING);
    stop(2);
    see();
    for (int i = 0; i < observations; i++) {
      assertThat(runTo(Phase.OBSERVING).stage()).isEqualTo(1);
      assertThat(chosen()).containsExactly(1L);
      runTo(Phase.CONFIRMING);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void masterThatWasChosenBetweenTwoWorkers_isJoinedByTheNextOne(int observations) {
    beginBetweenTwoWorkers(observations);
    add("vets", 1).get(0).host = "web";

    assertThat(runTo(Phase.OBSERVING).stage()).isEqualTo(1);
    assertThat(chosen()).containsExactlyInAnyOrder(1L, 3L);
    assertThat(runTo(Phase.STORING).withoutEvidence()).isEmpty();
  }

  @Test
  void masterWhoseWorkersNeverReturn_givesNoEvidence() {
    beginBetweenTwoWorkers(4);

    assertThat(runTo(Phase.RESTARTING).phase()).isEqualTo(Phase.RESTARTING);
  }

  @Test
  void workersThatStopOnlyWithTheValues_giveNoEvidence() {
    add("vets", 5).forEach(it -> it.host = "web");
    begin("1,100%");
    for (long expected : List.of(5L, 4L, 3L)) {
      runTo(Phase.OBSERVING);
      assertThat(chosen()).containsExactly(expected);
      stop(expected);
      runTo(Phase.CONFIRMING);
    }

    assertThat(failure(Outcome.ROLLED_BACK)).contains("stopped while they used");
  }

  @Test
  void processThatStopsWhileItTakesTheValues_failsTheFirstStage() {
    add("vets", 3);
    begin("1");
    runTo(Phase.APPLYING);
    stop(3);

    assertThat(failure(Outcome.ROLLED_BACK)).contains("stopped while it took");
  }

  @ParameterizedTest
  @CsvSource({"12, 12", "12, 7", "2, 2"})
  void stopsInTheLastStage_outweighTheEvidenceOfTheFirst(int processes, int stops) {
    add("vets", processes);
    add("visits", 12);
    begin("1");
    runTo(Phase.CONFIRMING);
    assertThat(runTo(Phase.APPLYING).stage()).isEqualTo(2);
    LongStream.rangeClosed(1, stops).forEach(this::stop);

    assertThat(failure(Outcome.ROLLED_BACK)).startsWith("Stage 2");
  }

  private Peer startWithCandidate(Verdict verdict) {
    runTo(Phase.RESTARTING);
    Peer process = add("vets", 1).get(0);
    process.standing = TrialState.CLAIMING;
    process.ticket = process.session;
    process.verdict = verdict;
    see();
    process.standing = TrialState.STARTED;
    see();
    return process;
  }

  @Test
  void applicationThatStopsAltogetherInTheLastStage_outweighsAGoodStart() {
    add("vets", 1).forEach(it -> it.verdict = AT_START);
    begin("1");
    startWithCandidate(AT_START);
    runTo(Phase.CONFIRMING);
    assertThat(runTo(Phase.APPLYING).stage()).isEqualTo(2);
    List.of(1L, 2L).forEach(this::stop);

    assertThat(runTo(Phase.WITHDRAWING).reason()).contains("stopped while they used");
  }

  @Test
  void applicationThatStopsAltogetherBeforeTheApproval_failsTheStage() {
    add("vets", 1).forEach(it -> it.verdict = AT_START);
    begin(Mode.STAGED, Stages.parse("1").withApproval());
    startWithCandidate(AT_START);
    runTo(Phase.WAITING);
    List.of(1L, 2L).forEach(this::stop);
    see();
    machine.approved();

    assertThat(runTo(Phase.WITHDRAWING).reason()).contains("stopped while they used");
  }

  @Test
  void deploymentWhileAStageWaitsForApproval_failsNothing() {
    add("vets", 12);
    begin(Mode.STAGED, Stages.parse("25%").withApproval());
    runTo(Phase.WAITING);
    chosen().forEach(this::stop);
    add("vets", 3);
    see();
    machine.approved();

    assertThat(runTo(Phase.WAITING).reason()).isEmpty();
  }

  @Test
  void overruledProcessThatRejectsAndLeaves_keepsTheReleaseUnproven() {
    add("vets", 3).get(0).verdict = Verdict.rejected(TTL, "is wrong");
    overruled.add("vets-1");
    begin("1");
    runTo(Phase.OBSERVING);
    stop(1);

    assertThat(runTo(Phase.STORING).withoutEvidence()).containsExactly("vets-1");
  }

  @ParameterizedTest
  @CsvSource({"true, STORING", "false, ENDED"})
  void processThatLeavesJustBeforeTheCommit_failsItOnlyByACrash(boolean isInOrder, Phase expected) {
    add("vets", 3);
    begin("1");
    runTo(Phase.STORING);
    stop(1);
    stoppedCleanly.removeIf(it -> !isInOrder);
    machine.canaryLeftBeforeCommit();

    runTo(expected);
  }

  @Test
  void lastStage_coversNeitherALaterSession_norAReadOnlyOne() {
    Order.Audience all = new Order.Audience(List.of(), Zxid.of(7, 5));

    assertThat(LongStream.of(0, Zxid.of(0, 3), Zxid.of(7, 5), Zxid.of(7, 6)).filter(all::covers))
        .containsExactly(Zxid.of(7, 5));
  }

  @Test
  void startThatNeverReadsTheKey_provesNothing() {
    add("vets", 2).forEach(it -> it.verdict = AT_START);
    begin("1");
    startWithCandidate(Verdict.VALID.with(Use.UNREAD, Set.of(TTL)));

    assertThat(runTo(Phase.WITHDRAWING).reason()).contains("no process of vets has used");
  }

  @Test
  void withdrawnStart_isReplacedOnlyWhenItHasGone_andTheCommandHasReturned() {
    restartable = Set.of(ReaderStatus.UNAUTHENTICATED);
    add("vets", 3).forEach(it -> it.verdict = AT_START);
    begin("1");
    Peer started = startWithCandidate(AT_START);
    runTo(Phase.CHECKING);
    machine.fail("the check failed");
    add("vets", 1);
    stop(started.session);
    see();
    assertThat(status().phase()).isEqualTo(Phase.WITHDRAWING);

    fleet.put(started.session, started);
    machine.restarted(started.toMember());
    see();
    assertThat(status().phase()).isEqualTo(Phase.WITHDRAWING);

    stop(started.session);
    see();
    assertThat(status().lines()).contains("vets-5 runs with the stored values.");
  }

  @Test
  void strangersThatRejectAndLeave_areForgotten() {
    add("vets", 2).forEach(it -> it.identity = "user:vets");
    begin(Mode.STAGED, Stages.parse("1").withApproval().countOnly(List.of("user:vets")));
    runTo(Phase.WAITING);
    Peer stranger = add("other", 1).get(0);
    stranger.verdict = Verdict.rejected(TTL, "is wrong");
    stranger.hear(machine.position());
    see();
    fleet.remove(stranger.session);
    see();

    assertThat(status().processes()).hasSize(2);
  }

  /** fluxcd/flagger#1578: a canary that never becomes ready has no timeout. */
  @Test
  void processThatNeverApplies_failsTheStage() {
    add("vets", 3);
    begin("1");
    runTo(Phase.APPLYING);
    at(3).isSilent = true;

    assertThat(failure(Outcome.ROLLED_BACK))
        .isEqualTo("Stage 1: vets-3 did not answer within 35 s.");
  }

  /** projectcontour/contour#1187: an answer to an earlier question counts. */
  @Test
  void answerFromBeforeTheApproval_doesNotCount() {
    add("vets", 3);
    begin(Mode.STAGED, Stages.parse("1,2").withApproval());
    runTo(Phase.WAITING);
    at(3).isSilent = true;
    machine.approved();

    failure(Outcome.ROLLED_BACK);
    assertThat(chosen()).containsExactly(3L);
  }

  @Test
  void eachStage_needsItsOwnApproval() {
    add("vets", 4);
    begin(Mode.STAGED, Stages.parse("1,2,100%").withApproval());

    for (int canaries = 1; canaries <= 2; canaries++) {
      runTo(Phase.WAITING);
      assertThat(chosen()).hasSize(canaries);
      machine.approved();
    }

    runTo(Phase.STORING);
  }

  /** The step {@code DECIDE} tells the readers that the release is about to be stored. */
  @Test
  void onlyTheLastQuestionOfTheLastStage_decides() {
    add("vets", 2);
    begin("1,100%");
    List<Step> steps = new ArrayList<>();

    for (Phase phase : List.of(Phase.ASKING, Phase.CONFIRMING, Phase.APPLYING, Phase.CONFIRMING)) {
      runTo(phase);
      steps.add(machine.position().step());
    }

    assertThat(steps).containsExactly(Step.ASK, Step.ASK, Step.TRY, Step.DECIDE);
  }

  @Test
  void approval_comesBeforeTheOnlyStage() {
    add("vets", 2);
    begin(Mode.STAGED, Stages.parse("100%").withApproval());
    runTo(Phase.WAITING);
    assertThat(chosen()).isEmpty();
    machine.approved();

    runTo(Phase.STORING);
    assertThat(chosen()).hasSize(2);
  }

  /** fluxcd/flagger#874: a stage without any canary goes on. */
  @Test
  void labelWithoutProcess_isRefusedBeforeTheFirstStage() {
    add("vets", 3);
    begin("1,zone=c");

    assertThat(failure(Outcome.REFUSED)).contains("zone=c");
  }

  // ---- evidence

  @Test
  void keyWithoutAReader_fails() {
    begin("1");
    assertThat(failure(Outcome.REFUSED)).isEqualTo("No running process reads " + PATH + ".");

    add("vets", 1).get(0).verdict = Verdict.VALID.with(Use.OVERRIDDEN, Set.of(TTL));
    add("visits", 1).get(0).verdict = Verdict.VALID.with(Use.UNREAD, Set.of(TTL));
    begin("1");
    assertThat(failure(Outcome.REFUSED)).isEqualTo("No running process reads vets.cache.ttl.");

    add("owners", 1);
    begin("1");
    assertThat(runTo(Phase.STORING).lines())
        .contains(
            "No effect in vets, which overrides vets.cache.ttl.",
            "No effect in visits, which has never read vets.cache.ttl.");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void applicationThatIsCutOff_blocks_unlessItIsExcused(boolean hasLostItsSessions) {
    add("visits", 1);
    for (Phase end : List.of(Phase.ENDED, Phase.STORING)) {
      Peer cutOff = add("vets", 1).get(0);
      cutOff.isSilent = true;
      begin("1");
      fleet.keySet().removeIf(it -> hasLostItsSessions && it == cutOff.session);
      RolloutStatus last = runTo(end);

      assertThat(end == Phase.ENDED ? last.missingEvidence() : last.withoutEvidence())
          .containsExactly("vets");
      withoutEvidence.add("vets");
    }
  }

  @Test
  void processThatHasNeverReadAKey_doesNotSpeakForPeersThatHaveFallenSilent() {
    add("visits", 2);
    add("vets", 3).get(2).verdict = Verdict.VALID.with(Use.UNREAD, Set.of(TTL));
    begin("1");
    runTo(Phase.ASKING);
    fleet.keySet().removeAll(Set.of(3L, 4L));

    assertThat(runTo(Phase.ENDED).missingEvidence()).containsExactly("vets");
  }

  @Test
  void applicationOutsideALabel_orALateOne_isTriedBeforeTheLastStage() {
    add("visits", 1);
    add("vets", 3);
    begin("zone=a");
    runTo(Phase.CONFIRMING);
    add("owners", 2);

    assertThat(runTo(Phase.OBSERVING).stage()).isEqualTo(1);
    assertThat(chosen()).containsExactly(1L, 2L, 4L, 6L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vets", "vets.cache.ttl"})
  void excuse_savesTheRestart_andIsNamedInTheResult(String excuse) {
    add("vets", 2).forEach(it -> it.verdict = AT_START);
    withoutEvidence.add(excuse);
    begin("1");

    assertThat(runTo(Phase.STORING).withoutEvidence()).containsExactly(excuse);
    assertThat(status().lines()).contains("Unproven: " + excuse + " passed without evidence.");
  }

  @Test
  void keyThatNoChosenProcessReads_needsAStart_beforeAllGetIt() {
    add("vets", 3).forEach(it -> it.unused = Set.of(TTL));
    begin("1");

    assertThat(runTo(Phase.RESTARTING).lines())
        .last()
        .asString()
        .contains("has not read vets.cache.ttl", "Waiting 180 s");
    machine.timedOut();
    assertThat(failure(Outcome.ROLLED_BACK)).contains("no process of vets has started");
    assertThat(chosen()).containsExactly(3L);
  }

  // ---- restarts

  private Peer claim() {
    Peer next = add("vets", 1).get(0);
    next.verdict = AT_START;
    next.standing = TrialState.CLAIMING;
    next.ticket = next.session;
    see();
    return next;
  }

  private void beginRestart() {
    restartable = Set.of(ReaderStatus.UNAUTHENTICATED);
    add("vets", 3).forEach(it -> it.verdict = AT_START);
    begin("1,50%");
    runTo(Phase.RESTARTING);
    assertThat(machine.takeRestarts()).map(ReaderProcess::host).containsExactly("host-1");
    stop(1);
  }

  @Test
  void oneGoodStart_isEnough_andOnlyTheFirstOneGetsTheTicket() {
    beginRestart();
    Peer first = claim();
    claim().standing = TrialState.WAITING;
    assertThat(machine.position().starts().tickets()).containsExactly(first.session);
    assertThat(machine.position().starts().applications()).isEmpty();
    first.standing = TrialState.STARTED;
    see();

    runTo(Phase.OBSERVING);
    assertThat(chosen()).containsExactly(first.session);
    assertThat(runTo(Phase.STORING).withoutEvidence()).isEmpty();
    assertThat(machine.takeRestarts()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other application", "not claiming", "other ticket"})
  void ticket_staysOpen_untilAProcessOfItsApplicationClaimsIt(String flaw) {
    beginRestart();
    Peer next = add(flaw.equals("other application") ? "visits" : "vets", 1).get(0);
    next.standing = flaw.equals("not claiming") ? TrialState.STARTING : TrialState.CLAIMING;
    next.ticket = flaw.equals("other ticket") ? 2 : next.session;
    see();

    assertThat(machine.position().starts().tickets()).isEmpty();
    assertThat(machine.position().starts().applications()).containsExactly("vets");
  }

  @Test
  void startThatNeverBecomesReady_losesItsTicket_andTheResultNamesIt() {
    beginRestart();
    claim().standing = TrialState.STARTING;
    see();

    machine.timedOut();
    assertThat(machine.position().starts().tickets()).isEmpty();
    assertThat(machine.timeout()).contains(Duration.ofMinutes(3));
    machine.timedOut();

    assertThat(failure(Outcome.ROLLED_BACK)).contains("did not become ready within 180 s");
    assertThat(status().lines()).anyMatch(it -> it.startsWith("Restart vets-4 if it still runs."));
  }

  @Test
  void failedRestartCommand_refusesTheRollout() {
    beginRestart();

    machine.restartFailed(at(2).toMember(), "exit code 1");

    assertThat(failure(Outcome.REFUSED)).contains("exit code 1");
  }

  @Test
  void restartCommand_thatFailsAfterTheStartHasBegun_doesNotMatter() {
    beginRestart();
    Peer first = claim();

    machine.restartFailed(first.toMember(), "exit code 1");
    first.standing = TrialState.STARTED;
    see();

    assertThat(runTo(Phase.STORING).withoutEvidence()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedStart_isRestartedAgain_withoutAnotherTicket(boolean crashes) {
    beginRestart();
    Peer first = claim();
    first.standing = TrialState.FAILED;
    first.failure = "db: DOWN";
    fleet.keySet().removeIf(it -> crashes && it == first.session);
    see();
    assertThat(machine.takeRestarts()).map(ReaderProcess::session).containsExactly(first.session);
    assertThat(machine.position().starts().applications()).isEmpty();
    stop(first.session);
    machine.restarted(first.toMember());
    add("vets", 1);
    see();

    failure(Outcome.ROLLED_BACK);
    assertThat(status().lines())
        .contains("Restarting vets-4.", "vets-5 runs with the stored values.");
  }

  @ParameterizedTest
  @CsvSource({
    "--all, user:vets, no valid host name",
    "'a b', user:vets, no valid host name",
    "'', user:vets, no valid host name",
    "db-0, user:vets, also runs on its host",
    "DB-0.internal, user:vets, also runs on its host",
    "vets-0, user:neighbour, names its identity",
    "vets-0, user:vets, only instance"
  })
  void command_runsOnlyForANamedIdentity_onItsOwnValidHost(
      String host, String identity, String why) {
    restartable = Set.of("user:vets");
    restartsOnlyInstance = !why.equals("only instance");
    neighbours.put("db-0", Set.of(new ReaderGroup("db", "user:db")));
    Peer only = add("vets", 1).get(0);
    only.verdict = AT_START;
    only.host = host;
    only.identity = identity;
    begin("1");

    assertThat(failure(Outcome.REFUSED)).contains(why);
    assertThat(machine.takeRestarts()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--all", "a b", "a;b", "$(b)"})
  void command_doesNotRunForANameThatAShellWouldInterpret(String application) {
    restartable = Set.of(ReaderStatus.UNAUTHENTICATED);
    add(application, 2).forEach(it -> it.verdict = AT_START);
    begin("1");

    assertThat(failure(Outcome.REFUSED)).contains("special characters");
    assertThat(machine.takeRestarts()).isEmpty();
  }

  @Test
  void command_restartsAProcessOfEachApplicationThatNeedsIt() {
    restartable = Set.of(ReaderStatus.UNAUTHENTICATED);
    add("owners", 2);
    add("vets", 2).forEach(it -> it.verdict = AT_START);
    add("visits", 2).forEach(it -> it.verdict = AT_START);
    begin("1");
    runTo(Phase.RESTARTING);

    assertThat(machine.takeRestarts())
        .map(ReaderProcess::name)
        .containsExactly("vets-3", "visits-5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"silent", "unready", "unhealthy"})
  void command_sparesTheOnlyInstanceThatServes(String peer) {
    restartable = Set.of(ReaderStatus.UNAUTHENTICATED);
    add("vets", 2).forEach(it -> it.verdict = AT_START);
    at(2).isSilent = peer.equals("silent");
    at(2).isRunning = !peer.equals("unready");
    at(2).health = peer.equals("unhealthy") ? Baseline.FAILING : Baseline.PASSING;
    begin("1");
    runTo(Phase.RESTARTING);

    assertThat(machine.takeRestarts()).map(ReaderProcess::host).containsExactly("host-2");
  }

  // ---- requests

  private static RequestTotals traffic(
      long earlier, RequestCounts unchanged, RequestCounts changed) {
    return RequestTotals.of(new RequestCounts(earlier, 0), unchanged, changed);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 100, 1000, 0, true",
    "1000, 60, 9000, 10, true",
    "100, 100, 0, 0, true",
    "19, 19, 1000, 0, false",
    "20, 1, 1000, 0, false",
    "1000, 25, 9000, 90, false",
    "100, 55, 1000, 500, false",
    "100, 67, 1000, 500, false",
    "100, 68, 1000, 500, true"
  })
  void stage_failsIfItsShareOfFailedRequestsExceedsTheMargin(
      long served, long failed, long others, long theirFailed, boolean fails) {
    RequestCounts none = new RequestCounts(0, 0);
    add("gateway", 1).get(0).traffic = traffic(0, new RequestCounts(others, theirFailed), none);
    add("gateway", 1).get(0).traffic = traffic(1, none, new RequestCounts(served, failed));
    add("gateway", 1).get(0).traffic = traffic(0, none, none);
    begin("1");
    runTo(Phase.CONFIRMING);
    assertThat(chosen()).as("the process that serves").containsExactly(2L);

    assertThat(runTo(fails ? Phase.ENDED : Phase.STORING).lines())
        .anyMatch(it -> it.contains("failed %d of %d requests".formatted(failed, served)));
  }

  /** An outage before the rollout must not excuse the new values. */
  @ParameterizedTest
  @CsvSource({"19, STORING", "20, ENDED"})
  void requestsBeforeTheRollout_countOnlyIfTooFewFollowed(long unchanged, Phase expected) {
    add("gateway", 1).get(0).traffic =
        RequestTotals.of(
            new RequestCounts(1000, 900),
            new RequestCounts(unchanged, 0),
            new RequestCounts(100, 90));
    begin("1");

    runTo(expected);
  }

  // ---- after the commit

  @Test
  void storedRelease_countsAsAppliedOnlyWhereAProcessConfirmsIt() {
    add("vets", 3);
    add("visits", 1).get(0).verdict = AT_START;
    add("owners", 1).get(0).verdict = Verdict.VALID;
    begin(Mode.ASKED, Stages.parse("1"));
    runTo(Phase.STORING);
    at(1).isSilent = true;
    machine.stored(7);

    assertThat(runTo(Phase.ENDED).outcome()).isEqualTo(Outcome.RELEASED);
    assertThat(status().processes())
        .map(Mark::state)
        .containsExactly(
            State.ACCEPTED, State.APPLIED, State.APPLIED, State.UNPROVEN, State.UNAFFECTED);
    assertThat(status().lines())
        .last()
        .asString()
        .startsWith("Applied by 2 of 4 processes.")
        .endsWith("No answer from vets-1.");
  }

  @Test
  void rejectionOfAStoredRelease_isAFailure_thatSaysWhatIsStored() {
    add("vets", 2);
    begin(Mode.FORCED, Stages.parse("1"));
    at(1).verdict = Verdict.rejected(TTL, "is too large");
    machine.stored(7);

    assertThat(failure(Outcome.FAILED)).contains("Rejected by vets (1 of 2: vets-1)");
    assertThat(status().lines()).endsWith("Release 7 stays stored.");
  }

  // ---- the rest

  @Test
  void options_cannotWeakenAPolicy() {
    Stages policy = Stages.parse("1,25%").withApproval();

    assertThat(policy.and(Stages.parse("100%").observe(Duration.ZERO))).isEqualTo(policy);
    assertThatThrownBy(() -> policy.and(Stages.parse("99%"))).hasMessageContaining("policy");
    assertThatThrownBy(() -> policy.and(policy.countOnly(Set.of("user:ann"))))
        .hasMessageContaining("policy");
    for (String invalid : List.of("", "0", "0%", "101%", "100%,1", "1,,2", "zone=", "-1")) {
      assertThatThrownBy(() -> Stages.parse(invalid)).hasMessageContaining("Expected");
    }
  }

  @Test
  void fault_hasNoControlCharacter() {
    assertThat(new Fault(null, "a\033\nb".repeat(500)).problem())
        .startsWith("a ba")
        .hasSizeLessThan(401);
  }
}
