package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.config.RolloutMachine.Mode;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.Disclosure;
import io.quorate.recipes.config.internal.ReaderProcess;
import io.quorate.recipes.config.internal.ReaderReport.Answer;
import io.quorate.recipes.config.internal.ReportedKeys;
import io.quorate.recipes.config.internal.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The decisions of a rollout, without servers or time. */
class RolloutMachineTest {
  private final Map<Long, ReaderProcess> fleet = new TreeMap<>();
  private RolloutMachine machine;

  private void start(Mode mode, Stages stages, int size) {
    machine = new RolloutMachine(mode, stages, Duration.ofSeconds(5), false, false);
    LongStream.rangeClosed(1, size).forEach(session -> put(session, true));
    see();
  }

  private void staged(Stages stages, int size) {
    start(Mode.STAGED, stages, size);
    allAnswer(Verdict.ACCEPTED);
  }

  /** The first twelve are vets. The even ones are in zone a. */
  private void put(long session, boolean isTrusted, Answer... answers) {
    String application = session <= 12 ? "vets" : "visits";
    fleet.put(
        session,
        new ReaderProcess(
            session,
            application + "-" + session,
            application + "-service",
            Map.of("zone", session % 2 == 0 ? "a" : "b"),
            List.of("report"),
            List.of(answers),
            isTrusted));
  }

  private void answer(long session, Verdict verdict, String failure, boolean provisional) {
    put(
        session,
        true,
        new Answer("", 0, machine.position().round(), verdict, failure, provisional, true));
  }

  private void allAnswer(Verdict verdict) {
    fleet.keySet().forEach(session -> answer(session, verdict, "", false));
    see();
  }

  private void see() {
    machine.see(fleet.values(), 0);
  }

  private void observe() {
    allAnswer(Verdict.ACCEPTED);
    machine.timedOut();
    machine.checked();
  }

  private void passStage() {
    observe();
    allAnswer(Verdict.ACCEPTED);
  }

  private RolloutStatus status() {
    return machine.status("id", "", List.of(), List.of());
  }

  private List<Long> chosen() {
    return machine.chosen().stream().map(ReaderProcess::session).toList();
  }

  /** alibaba/nacos#337: nothing checks a value before it is stored. */
  @Test
  void typo_isRefusedInOneLine() {
    start(Mode.ASKED, Stages.parse("1"), 12);
    allAnswer(Verdict.rejected("vets.cache.ttl: \"sixty\" is not a number"));

    assertThat(status().lines())
        .containsExactly(
            "Refused by vets-service (12 of 12): vets.cache.ttl: \"sixty\" is not a number. Nothing"
                + " was changed.");
  }

  /** fluxcd/flagger#1816: a rollback does not say why it happened. */
  @Test
  void unhealthyProcess_rollsBack() {
    staged(Stages.parse("1,25%,100%"), 12);
    answer(1, Verdict.UNTESTABLE, "db: no connection available", false);
    machine.see(fleet.values(), Duration.ofSeconds(8).toNanos());

    assertThat(status().lines())
        .containsExactly(
            "Accepted by 12 of 12 processes.",
            "Stage 1: vets-1 became unhealthy after 8 s (db: no connection available).",
            "Rolled back. The other 11 processes never used this value.");
  }

  /** apolloconfig/apollo#4064 and alibaba/nacos#6506: a stage cannot be a share, or cannot grow. */
  @Test
  void stages_grow_andSpreadOverTheApplications() {
    staged(Stages.parse("1,1%,20%,zone=a"), 14);
    assertThat(chosen()).containsExactly(1L);
    passStage();
    assertThat(chosen()).containsExactly(1L, 2L, 13L);
    passStage();
    assertThat(chosen()).containsExactly(1L, 2L, 4L, 6L, 8L, 10L, 12L, 13L, 14L);
    passStage();
    assertThat(status().phase()).isEqualTo(Phase.ASKING);
  }

  /** fluxcd/flagger#362: a canary that restarts is promoted. */
  @Test
  void crashedProcess_isNotReplaced() {
    staged(Stages.parse("1"), 3);
    fleet.remove(1L);
    answer(4, Verdict.ACCEPTED, "", false);
    see();

    assertThat(status().outcome()).isEqualTo(Outcome.ROLLED_BACK);
    assertThat(chosen()).containsExactly(1L);
  }

  /** fluxcd/flagger#1578: a canary that never becomes ready has no timeout. */
  @Test
  void processThatNeverApplies_failsTheStage() {
    staged(Stages.parse("1"), 3);
    machine.timedOut();

    assertThat(status().reason()).isEqualTo("Stage 1: vets-1 did not answer within 35 s.");
  }

  /** projectcontour/contour#1187: an answer to an earlier question counts. */
  @Test
  void answerFromBeforeTheApproval_doesNotCount() {
    staged(Stages.parse("1,2").withApproval(), 3);
    passStage();
    machine.approved();
    machine.checked();
    see();
    machine.timedOut();

    assertThat(status().outcome()).isEqualTo(Outcome.ROLLED_BACK);
    assertThat(chosen()).containsExactly(1L);
  }

  @Test
  void approval_isNeededEvenWithoutAnEarlyStage() {
    for (int size = 0; size < 2; size++) {
      staged(Stages.parse("100%").withApproval(), size);
      assertThat(status().phase()).isEqualTo(Phase.WAITING);
      machine.approved();
      allAnswer(Verdict.ACCEPTED);
      assertThat(status().phase()).isEqualTo(Phase.STORING);
    }
  }

  @Test
  void fleetThatStartsBeforeTheCommit_getsItsStages() {
    staged(Stages.parse("1").withApproval(), 0);
    put(1, true);
    put(2, true);
    machine.approved();
    allAnswer(Verdict.ACCEPTED);

    assertThat(chosen()).containsExactly(1L);
    assertThat(status().stage()).isEqualTo(1);
  }

  @Test
  void applicationThatNoStageHasTried_isNamedBeforeTheApproval() {
    staged(Stages.parse("1").withApproval(), 14);
    passStage();

    assertThat(status().lines())
        .containsOnlyOnce("Not proven: only the last stage reaches processes like visits-13.");
  }

  @Test
  void stages_spreadOverTheChangedValues() {
    start(Mode.STAGED, Stages.parse("2"), 3);
    for (int session = 1; session <= 3; session++) {
      put(session, true, new Answer("", session / 3, 1, Verdict.ACCEPTED, "", false, true));
    }
    see();

    assertThat(chosen()).containsExactly(1L, 3L);
  }

  @Test
  void processThatMissedTheLastQuestion_canStillFailTheLastStage() {
    staged(Stages.parse("100%"), 2);
    answer(1, Verdict.ACCEPTED, "", false);
    see();
    machine.timedOut();
    machine.stored(7);
    answer(2, Verdict.ACCEPTED, "db: down", false);
    see();

    assertThat(status().phase()).isEqualTo(Phase.UNDOING);
  }

  @Test
  void reason_hasNoPasswordFromElsewhere() {
    assertThat(Disclosure.mask("pg://ann:hunter2@db?sslPassword=swordfish&key=k&pool=3", Map.of()))
        .isEqualTo("pg://******@db?sslPassword=******&key=******&pool=3");
    for (String reason :
        List.of(
            "password=\"a hunter2\"",
            "db://u:hunter2@h: bad hunter2",
            "db?passwd=hunter2",
            "db?pass=hunter2",
            "db?sslPassphrase=hunter2",
            "db?credentials=hunter2",
            "db?pwd=hunter2 bad hunter2")) {
      assertThat(Disclosure.mask(reason, Map.of())).doesNotContain("hunter2");
    }
  }

  @Test
  void silence_isUnchecked() {
    start(Mode.ASKED, Stages.parse("1"), 2);
    answer(1, Verdict.ACCEPTED, "", false);
    see();
    machine.timedOut();

    assertThat(status().phase()).isEqualTo(Phase.STORING);
    assertThat(status().lines())
        .containsExactly("Accepted by 1 of 2 processes. Unchecked: vets-2 did not answer.");
  }

  @Test
  void provisionalAnswer_getsOneMoreDeadline() {
    start(Mode.ASKED, Stages.parse("1"), 1);
    answer(1, Verdict.ACCEPTED, "", true);
    see();
    machine.timedOut();
    assertThat(status().phase()).isEqualTo(Phase.ASKING);
    machine.timedOut();

    assertThat(status().lines().get(0)).startsWith("Accepted by 0 of 1");
  }

  @Test
  void silentFleet_refusesStages_butASilentStrangerDoesNot() {
    start(Mode.STAGED, Stages.parse("1"), 2);
    answer(2, Verdict.UNTESTABLE, "", false);
    see();
    machine.timedOut();
    assertThat(status().outcome()).isEqualTo(Outcome.REFUSED);

    put(1, false);
    start(Mode.STAGED, Stages.parse("1"), 0);
    machine.timedOut();
    machine.timedOut();
    assertThat(status().phase()).isEqualTo(Phase.STORING);
  }

  /** fluxcd/flagger#874: a stage without any canary goes on. */
  @Test
  void labelWithoutProcess_isRefusedBeforeTheFirstStage() {
    staged(Stages.parse("1,zone=c"), 3);

    assertThat(status().outcome()).isEqualTo(Outcome.REFUSED);
  }

  @Test
  void unknownKey_isRefused_alsoBesideASilentProcess() {
    start(Mode.ASKED, Stages.parse("1"), 2);
    answer(1, Verdict.ACCEPTED.unknown(List.of("tll", "szie")), "", false);
    see();
    machine.timedOut();

    assertThat(status().outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(status().unknownKeys()).containsExactly("szie", "tll");
    assertThat(status().lines())
        .containsExactly(
            "No running process knows the new keys szie, tll. Unchecked: vets-2 did not answer."
                + " Nothing was changed.");
  }

  @Test
  void keyBeyondTheLimitOfAnAnswer_isRefusedWithThatReason() {
    start(Mode.DRY_RUN, Stages.parse("1"), 2);
    List<String> all = LongStream.range(10, 40).mapToObj(i -> "key" + i).toList();
    answer(1, Verdict.ACCEPTED.unknown(List.of("key39")), "", false);
    answer(2, Verdict.ACCEPTED.validated(all), "", false);
    see();

    assertThat(status().reason()).contains("has confirmed the new key key39", "only 20 keys");
  }

  @Test
  void typoBeyondTheLimitOfAnAnswer_isNotProven() {
    start(Mode.DRY_RUN, Stages.parse("1"), 2);
    List<String> all = LongStream.range(10, 31).mapToObj(i -> "key" + i).toList();
    answer(1, Verdict.ACCEPTED.unknown(all), "", false);
    answer(2, Verdict.ACCEPTED.validated(all.subList(0, 20)), "", false);
    see();

    assertThat(status().lines())
        .contains("Not proven: a process can report only 20 unknown keys of one release.");
  }

  @Test
  void unknownKeys_areListedOnlyIfAllowingThemHelps() {
    start(Mode.DRY_RUN, Stages.parse("1"), 2);
    answer(1, Verdict.ACCEPTED.unknown(List.of("tll")), "", false);
    answer(2, Verdict.rejected("tll must not be set"), "", false);
    see();

    assertThat(status().outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(status().unknownKeys()).isEmpty();
  }

  @Test
  void renameToAnUnreadName_isRefusedWithThatReason() {
    start(Mode.DRY_RUN, Stages.parse("1"), 1);
    machine.renames(List.of("/shop-prd.yml"));
    answer(1, Verdict.ACCEPTED, "", false);
    see();

    assertThat(status().unknownKeys()).containsExactly("/shop-prd.yml");
    assertThat(status().reason())
        .isEqualTo(
            "The release deletes a value in use and adds /shop-prd.yml, which no running process"
                + " reads.");
  }

  @Test
  void fieldAtALongPath_needsOneReaderThatKnowsIt() {
    start(Mode.DRY_RUN, Stages.parse("1"), 2);
    String path = "/config".repeat(20);
    Verdict reader = Verdict.ACCEPTED.validated(List.of(path));
    String typo = ReportedKeys.field("szie", path);
    answer(1, reader.unknown(List.of(typo, ReportedKeys.field("idle", path))), "", false);
    answer(2, reader.unknown(List.of(typo)), "", false);
    see();

    assertThat(status().unknownKeys()).containsExactly(typo);
  }

  @Test
  void keyThatOneProcessMayUse_isNotUnknown() {
    start(Mode.DRY_RUN, Stages.parse("1"), 2);
    answer(1, Verdict.ACCEPTED.unknown(List.of("a", "b")), "", false);
    answer(2, Verdict.ACCEPTED.validated(List.of("a")).unvalidated(List.of("b")), "", false);
    see();

    assertThat(status().outcome()).isEqualTo(Outcome.CHECKED);
    assertThat(status().unvalidatedKeys()).containsExactly("b");
  }

  @Test
  void unprovenKey_isNamed_andNotCalledApplied() {
    Verdict restart = Verdict.UNTESTABLE.unproven(List.of("port"));
    start(Mode.STAGED, Stages.parse("1"), 1);
    allAnswer(restart);
    allAnswer(restart);
    machine.stored(7);
    allAnswer(restart);

    assertThat(status().lines())
        .contains("Accepted by 1 of 1 process. Unproven: vets-1 may need a restart to use port.")
        .endsWith("Applied by 0 of 1 process. Unproven: vets-1 may need a restart to use port.");
  }

  @Test
  void options_cannotWeakenAPolicy() {
    Stages policy = Stages.parse("1,25%").withApproval();

    assertThat(policy.and(Stages.parse("100%").observe(Duration.ZERO))).isEqualTo(policy);
    assertThatThrownBy(() -> policy.and(Stages.parse("99%"))).hasMessageContaining("policy");
    for (String invalid : List.of("", "0", "0%", "101%", "100%,1", "1,,2", "zone=", "-1")) {
      assertThatThrownBy(() -> Stages.parse(invalid)).hasMessageContaining("Expected");
    }
  }

  @Test
  void reason_hasNoPasswordAndNoControlCharacter() {
    for (String text :
        List.of(
            "db:\n  password: a-hunter2\n  pool: sixty",
            "{\"apiKey\":\"a\\\"hunter2\",\"pool\":\"sixty\"}",
            "secret: |\n  a\n  hunter2\npool: sixty",
            "db.pass=hunter2\nbypass=sixty",
            "url=pg://ann:hunter2@db\npool=sixty")) {
      assertThat(Disclosure.mask("'hunter2' sixty hunt...", Map.of("/a", text)))
          .isEqualTo("'******' sixty ******...");
    }
    assertThat(Disclosure.mask("hunter2", Map.of("/db/password", "hunter2"))).isEqualTo("******");
    assertThat(Verdict.rejected("a\033\nb".repeat(500)).reason())
        .startsWith("a ba")
        .hasSizeLessThan(401);
  }
}
