package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Protection;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.transport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: no command lets a bad value spread, and no file keeps a candidate. Method: the readers are
 * {@code config watch} commands, whose scripts react to words in the value.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class ConfigRolloutTest extends ProgramFixture {
  private static final String CHECK = "--check=! grep typo \"$QUORATE_FILE\"";
  private static final String HEALTH = "--health=! grep harmful \"$QUORATE_FILE\"";
  private static final String STAGED = " --stages zone=a --observe 0s";

  private String value() {
    return path + "/v";
  }

  @BeforeEach
  void storeAValue() throws InterruptedException {
    quorate.config(value(), Codec.TEXT).set("old");
  }

  /**
   * kelseyhightower/confd#275: the check sees the old file. acassen/keepalived#1660: check first.
   */
  @Test
  void everyWrite_asksFirst_andARefusalTouchesNoFile() throws Exception {
    run(0, "set @/v typo");
    run(0, "set @/v old");
    watch("a", CHECK);
    Path folder = Files.createDirectory(directory.resolve("config"));
    Files.writeString(folder.resolve("v"), "typo");

    for (String write :
        List.of(
            "set @/v typo",
            "delete @/v",
            "rollback @ 2",
            "rollback @ 3 --undo",
            "apply " + folder + " --root @ --overwrite")) {
      for (String options : List.of("", " --dry-run", STAGED)) {
        assertThat(run(1, write + options)).contains("Refused by web (1 of 1)");
      }
    }
    assertThat(run(3, "set @/v new --dry-run --force")).contains("Accepted by 1 of 1");
    assertThat(run(1, "set @/v typo --json"))
        .hasLineCount(1)
        .contains("\"release\":null", "\"outcome\":\"refused\"", "exit code 1; see the log");

    assertThat(quorate.releases(path).newest()).isEqualTo(3);
    assertThat(lines("a.log")).containsExactly("old");
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("a", "a.log", "config");
  }

  @Test
  void rollbackToTheNewestRelease_suggestsTheUndo() {
    CommandRun run = start("rollback @ 1");

    assertThat(exitCode(run)).isZero();
    assertThat(run.err()).contains("To revert it, add --undo.");
  }

  record Pool(int size) {}

  @Test
  void unknownKey_isStoredOnlyWithItsOption() {
    run(0, "set @/pool {\"size\":1}");
    try (Config<Pool> pool = quorate.config(path + "/pool", Json.of(Pool.class)).start()) {
      awaitReport(quorate.client().clientName());
      String write = "set @/pool {\"size\":2,\"idle\":1}";

      assertThat(run(1, write)).contains("the new key idle", "--without-evidence idle");
      run(1, write + " --dry-run");
      assertThat(pool.get()).isEqualTo(new Pool(1));
      assertThat(run(0, write + " --without-evidence idle")).contains("Applied by 1 of 1");
      assertThat(run(0, "history @")).contains("(unproven: idle)");
    }
  }

  /**
   * kelseyhightower/confd#178: no update after a failed check. FRRouting/frr#10453: it is loaded.
   */
  @Test
  void forcedTypo_failsTheCommand_andShowsUntilItIsReplaced() {
    watch("a", CHECK);

    assertThat(run(5, "set @/v typo --force")).contains("Stored release 2", "Rejected by web");
    assertThat(run(0, "history @")).contains("(forced)");
    Await.until(
        "the rejection",
        () -> {
          CommandRun status = start("status @");
          return exitCode(status) == 1 && status.out().contains("rejected: the check");
        });

    assertThat(run(0, "set @/v new")).contains("Applied by 1 of 1");
    assertThat(lines("a.log")).containsExactly("old", "new");
    assertThat(run(0, "status @ --json")).contains("\"labels\":{\"zone\":\"a\"},\"release\":3");
  }

  @Test
  void silentCheck_isRefused_andDelaysNoStoredValue() throws Exception {
    watch("a", script("--check", "! grep slow $QUORATE_FILE || { echo $$ >pid; exec sleep 600; }"));
    start("set @/v slow --dry-run");
    processIn("pid");

    run(0, "set @/v new");

    CommandRun hurried =
        begin(List.of("config", "set", value(), "slow", "--dry-run", "--deadline=50ms"));
    assertThat(exitCode(hurried)).isEqualTo(1);
    assertThat(hurried.out()).contains("within 50 ms").doesNotContain("Accepted by 1");
  }

  @Test
  void dryRunWithoutThePermissionToWrite_isUnchecked() throws Exception {
    watch("a", CHECK);
    for (String each : List.of(value(), path)) {
      quorate.client().setAcl(each, List.of(new Acl(Acl.READ, Identity.ANYONE)));
    }

    assertThat(run(3, "set @/v typo --dry-run"))
        .contains("+typo", "no process was asked")
        .doesNotContain("Accepted");
    assertThat(run(3, "set @/v typo --dry-run --json")).contains("\"rollout\":null");
    run(1, "set @/v new");
  }

  @Test
  void harmfulValue_reachesOneFile_andAGoodOneAll() {
    watch("a", HEALTH);
    watch("b", HEALTH);

    assertThat(run(4, "set @/v harmful" + STAGED))
        .contains("nobody has checked", "a became unhealthy", "never used");
    awaitLines("a.log", 3);
    assertThat(run(4, "set @/v broken" + STAGED)).contains("failed with the exit code 9");
    awaitLines("a.log", 5);
    run(
        0,
        "set @/v new" + STAGED,
        script("--check", "echo $QUORATE_STAGE/$QUORATE_STAGES $QUORATE_PROCESSES >>checks"));

    assertThat(lines("checks")).containsExactly("1/2 a", "2/2 a b");
    assertThat(lines("a.log")).containsExactly("old", "harmful", "old", "broken", "old", "new");
    assertThat(lines("b.log")).containsExactly("old", "new");
    assertThat(directory.toFile().list()).noneMatch(file -> file.startsWith("."));
  }

  /** argoproj/argo-rollouts#1377 and #1733: an unhealthy old version blocks its own repair. */
  @Test
  void unhealthyProgram_canBeRepairedInStages() {
    run(0, "set @/v harmful");
    watch("a", HEALTH);

    run(0, "set @/v new" + STAGED);
  }

  @Test
  void checkThatFailsOrHangs_rollsBack_andItsOutputStaysLocal() {
    watch("a");

    CommandRun failed =
        start("set @/v new --json" + STAGED, "--check=echo hunter2; seq 30000; exit 7");
    assertThat(exitCode(failed)).isEqualTo(4);
    assertThat(failed.out()).hasLineCount(1).contains("exit code 7").doesNotContain("hunter2");
    assertThat(failed.err()).contains("hunter2");
    assertThat(run(4, "set @/v new --check-timeout 50ms" + STAGED, "--check=sleep 600"))
        .contains("no result within 50 ms");
    awaitOldValue();
  }

  /**
   * helm/helm#8040 and #10323, werf/nelm#59: Ctrl-C leaves a pending release that blocks the next.
   */
  @ParameterizedTest
  @ValueSource(strings = {"1", "100%"})
  void signal_rollsBack_andEndsTheCheck(String stages) throws Exception {
    watch("a");
    CommandRun writer =
        start(
            "set @/v new --observe 0s --stages " + stages,
            script("--check", "echo $$ >pid; exec sleep 600"));
    ProcessHandle check = processIn("pid");

    assertThat(writer.stop().exitCode()).isEqualTo(ExitCodes.INTERRUPTED);

    awaitEnd(check);
    awaitOldValue();
    assertThat(run(0, "get @/v")).isEqualTo("old\n");
    run(0, "set @/v next" + STAGED);
  }

  /** skyhook-io/radar#1380: the promotion of an aborted rollout succeeds. */
  @Test
  void approval_countsForOneStageOfARunningRollout() {
    watch("a");
    watch("b");
    CommandRun aborted = awaitApproval();
    assertThat(run(0, "status @")).contains("trying rollout", "waiting in stage 1 of 2");
    run(1, "approve @ --stage 2");
    run(1, "abort @ other");
    run(0, "abort @");
    run(1, "approve @");
    assertThat(exitCode(aborted)).isEqualTo(4);
    awaitOldValue();

    CommandRun approved = awaitApproval();
    run(0, approved.out().substring(approved.out().indexOf("approve /")).strip());
    assertThat(exitCode(approved)).isZero();
    assertThat(lines("b.log")).containsExactly("old", "new");
  }

  @Test
  void policy_addsStages_exceptToARollback() {
    watch("a", HEALTH);
    run(0, "policy @" + STAGED);
    assertThat(run(0, "policy @/v")).contains("(inherited)  zone=a,100%  0s");

    run(4, "set @/v harmful");
    run(64, "set @/v new --stages 50%");
    assertThat(run(0, "set @/v new --force") + run(0, "rollback @ 1")).doesNotContain("Stage");
    run(1, "policy @/v --remove");
    assertThat(run(0, "policy @ --remove --json")).isEqualTo("{\"policies\":[],\"problems\":[]}\n");
  }

  @Test
  void unreadablePolicy_refusesEachRelease_andCanBeShownAndReplaced() throws InterruptedException {
    String problem = "The policy of " + path + " has version 2";
    Protection newer = new Protection(true, ReleaseLabel.UNDER_POLICY, "{\"formatVersion\":2}");
    quorate.client().create(Protection.pathOf(path), newer.encode());

    assertThat(run(0, "policy @") + run(0, "policy @/v")).contains(problem, "Upgrade this process");
    CommandRun refused = start("set @/v new" + STAGED);
    assertThat(exitCode(refused)).isOne();
    assertThat(refused.err()).contains(problem).doesNotContain("Exception");
    assertThat(quorate.releases(path).newest()).isOne();

    run(0, "set @/v new --force");
    assertThat(run(0, "policy @" + STAGED)).contains("zone=a,100%").doesNotContain(problem);
  }

  @Test
  void optionThatWouldProtectNothing_isRefused() {
    for (String options :
        List.of(
            "--approval",
            "--observe 1m",
            "--stages=",
            "--stages 0",
            "--check=",
            "--check true --check-timeout 2m")) {
      run(64, "set @/v new " + options);
    }
    assertThat(run(0, "get @/v")).isEqualTo("old\n");
  }

  @Test
  void hangingReloadOfACandidate_doesNotDelayTheReturn() throws Exception {
    watch("a");
    CommandRun writer = start("set @/v hang" + STAGED);
    awaitLines("a.log", 2);

    writer.stop();

    awaitOldValue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"set @/v typo --force", "delete @/v --force"})
  void unusableStoredValue_endsTheCandidate(String write) {
    watch("a", CHECK);
    awaitApproval();

    run(5, write);

    awaitOldValue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"set @/v typo --force", "delete @/v --force"})
  void failedRepairOfAnUnusableValue_leavesTheFile(String write) {
    watch("a", CHECK, HEALTH);
    run(5, write);

    run(4, "set @/v harmful --stages 100%");

    awaitOldValue();
  }

  @Test
  void stoppedWatcher_restoresItsFile() throws Exception {
    CommandRun watcher = watch("a");
    CommandRun writer = awaitApproval();

    assertThat(watcher.stop().exitCode()).isZero();

    assertThat(lines("a.log")).containsExactly("old", "new", "old");
    run(0, "approve @");
    assertThat(exitCode(writer)).as("no process is left for the last stage").isEqualTo(4);
  }

  @Test
  void killedWatcher_leavesNoCandidate() throws Exception {
    signalDuringAStage("KILL");
  }

  @Tag("long")
  @Test
  void frozenWatcher_leavesNoCandidate() throws Exception {
    signalDuringAStage("STOP");
  }

  private void signalDuringAStage(String signal) throws Exception {
    Process watcher = spawn(watchLine("a"), reload("a"));
    awaitReport("a");
    awaitApproval();

    signal(signal, watcher);

    awaitOldValue();
  }

  @Test
  void killedHelper_failsTheStage() {
    watch("a");
    CommandRun writer = awaitApproval();

    ProcessHandle.current()
        .children()
        .filter(it -> it.info().commandLine().orElse("").contains(directory + "/.a.quorate-stored"))
        .forEach(ProcessHandle::destroyForcibly);

    assertThat(exitCode(writer)).isEqualTo(4);
    awaitOldValue();
  }

  @Test
  void startAfterAPowerFailure_restoresTheFileWithoutAServer() throws Exception {
    Files.writeString(directory.resolve("a"), "new");
    Files.writeString(directory.resolve(".a.quorate-stored"), "old");
    touch(".a.quorate-check-1");

    assertThat(
            exitCode(begin(watchLine("a") + " --connect 127.0.0.1:1 --timeout 10ms", reload("a"))))
        .isEqualTo(ExitCodes.UNAVAILABLE);

    assertThat(lines("a.log")).containsExactly("old");
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("a", "a.log");
  }

  @Test
  void outputOfChecks_isNotReportedIfItCanQuoteASecret() throws Exception {
    Path key = directory.resolve("key");
    run(0, "keygen " + key);
    Recipients readers = Recipients.read(List.of(directory.resolve("key.pub")));
    watch("a", CHECK, HEALTH, "--key=" + key);

    assertThat(run(1, "set @/v " + readers.encrypt("typo-hunter2")))
        .contains("see the log")
        .doesNotContain("hunter2");
    assertThat(run(4, "set @/v " + readers.encrypt("harmful-hunter2") + STAGED))
        .contains("see the log")
        .doesNotContain("hunter2");
  }

  private String watchLine(String file) {
    return "config watch %s --file %s --name %s --label zone=%s"
            .formatted(value(), directory.resolve(file), file, file)
        + " --application web --reload-interval 0s --reload-timeout 10m --check-timeout 10m";
  }

  private static String reload(String file) {
    return "v=$(cat %s); echo $v >>%s.log; case $v in broken) exit 9;; hang) sleep 600;; esac"
        .formatted(file, file);
  }

  private CommandRun watch(String file, String... options) {
    List<String> words = new ArrayList<>(List.of(watchLine(file).split(" ")));
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", "cd " + directory + "; " + reload(file)));
    CommandRun run = begin(words);
    awaitReport(file);
    return run;
  }

  private String script(String option, String text) {
    return option + "=cd " + directory + "; " + text;
  }

  private void awaitReport(String process) {
    Await.until(
        "the report of " + process,
        () ->
            quorate.releases(path).readersAsync().join().stream()
                .anyMatch(
                    it -> it.name().equals(process) && it.state() == ReaderStatus.State.APPLIED));
  }

  private CommandRun awaitApproval() {
    CommandRun writer = start("set @/v new --approval" + STAGED);
    Await.until(
        () -> "a wait: " + writer.out() + writer.err(),
        () ->
            writer.out().contains("--stage 1")
                && quorate.releases(path).rolloutsAsync().join().stream()
                    .anyMatch(it -> it.phase() == RolloutStatus.Phase.WAITING));
    assertThat(lines("a")).containsExactly("new");
    return writer;
  }

  private void awaitOldValue() {
    Await.until(
        () -> "a reload of the old value: " + lines("a.log"),
        () -> String.join(" ", lines("a.log")).endsWith(" old"));
    assertThat(lines("a")).containsExactly("old");
  }

  /** Starts a subcommand in which @ stands for the root. */
  private CommandRun start(String line, String... more) {
    String patience = line.matches("(set|delete|apply|rollback) .*") ? " --deadline 1m" : "";
    return begin(
        Stream.concat(
                Stream.of(("config " + line + patience).replace("@", path).split(" ")),
                Stream.of(more))
            .toList());
  }

  private String run(int expected, String line, String... more) {
    CommandRun run = start(line, more);
    assertThat(exitCode(run)).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(expected);
    return run.out();
  }
}
