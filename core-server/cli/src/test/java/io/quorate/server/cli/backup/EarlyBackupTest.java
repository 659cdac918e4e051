package io.quorate.server.cli.backup;

import static io.quorate.server.cli.backup.BackupFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.request.EarlyPolicies;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data of build 485b04a6 is refused or converted, and never read in part. */
class EarlyBackupTest {
  private StoredFiles files;

  @BeforeEach
  void copy(@TempDir Path folder) throws IOException {
    files = new StoredFiles("485b04a6", folder);
  }

  @AfterEach
  void stop() {
    files.close();
  }

  private CommandRun restore(int exitCode, String option) {
    return run(
        exitCode,
        "restore",
        files.path("ensemble.backup"),
        "--data-dir",
        files.path("new"),
        option);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--dry-run", "--verbose"})
  void restore_withoutTheOption_refusesAndNamesIt(String otherOption) {
    assertThat(restore(ExitCodes.FAILED, otherOption).err()).contains("485b04a6", "--convert");
    assertThat(files.folder.resolve("new")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"data-log", "data-snapshot", "data-policy-snapshot"})
  void server_stopsAtItsDataDirectory_andNamesTheWay(String data) {
    files.start(data);

    Await.until("the server to stop", () -> !files.faults.isEmpty());
    assertThat(files.faults.get(0))
        .hasMessageContainingAll("485b04a6", "'quorate backup'", "'quorate restore --convert'");
  }

  /** A server of format 1 logs the same entry for that build's command line, and refuses it. */
  @Test
  void policyThatIsOnlyInTheLog_isNamed_andNoClientCanCreateOne() {
    files.start("data-policy-log");
    files.awaitServing();

    assertThat(files.notices).anyMatch(text -> text.contains("THAT POLICY IS NOT IN FORCE"));
    files.run("create " + ZnodePath.parent(EarlyPolicies.FOLDER));
    assertThat(files.attempt("create " + EarlyPolicies.FOLDER).exitCode()).isNotZero();
  }

  @Test
  void convert_leavesABackupOfFormat1AsItIs() {
    String backup = "src/test/resources/formats/1/ensemble.backup";

    assertThat(run(ExitCodes.OK, "restore", backup, "--dry-run", "--convert").out())
        .isEqualTo(run(ExitCodes.OK, "restore", backup, "--dry-run").out());
  }

  @Test
  void convertedBackup_hasItsValuesPermissionsHistoryAndPolicy() throws Exception {
    restore(ExitCodes.OK, "--convert");
    files.start("new", true);
    files.awaitServing();

    assertThat(files.run("config get /config/shop/limit").strip()).isEqualTo("3");
    assertThat(files.run("config history /config"))
        .containsPattern("10 .* user:admin - /config/pay/fee \\(forced\\) By force")
        .containsPattern("3 .* /config/shop/limit \\(outside a release\\)")
        .containsPattern("2 .* /config/shop/limit Grenze für Köln");
    assertThat(files.run("config history /vets")).contains("39dee0d46b 2 values First values");
    assertThat(files.run("list /zookeeper")).doesNotContain("mirror");
    rollsBack();
    recordsPlainWrites();
    keepsPermissions();
    keepsThePolicy();
    knowsTheLastApply();
    assertThat(files.faults).isEmpty();
  }

  private void rollsBack() {
    files.run("config rollback /config/shop/limit 1");
    assertThat(files.run("config get /config/shop/limit").strip()).isEqualTo("1");

    files.run("config rollback /config 5 --undo");
    assertThat(files.run("config get /config/shop/password").strip()).isEqualTo("hunter2");

    assertThat(files.attempt("config rollback /config/shop/leaked 6").exitCode())
        .as("a rollback to purged data")
        .isEqualTo(ExitCodes.FAILED);
  }

  private void recordsPlainWrites() {
    files.run("create /config/shop/new 1");
    files.run("create /vets/new 1");

    assertThat(files.run("config history /config")).contains("/config/shop/new (outside");
    assertThat(files.run("config history /vets")).contains("/vets/new (outside");
    files.run("delete /vets/new");
  }

  private void keepsPermissions() {
    try (QuorateClient anyone = files.client().build()) {
      assertThatThrownBy(() -> anyone.get("/private")).isInstanceOf(NoAuthException.class);
      assertThatThrownBy(() -> anyone.get("/config/shop/password"))
          .as("the list of a deleted value returns with it")
          .isInstanceOf(NoAuthException.class);
    }
  }

  private void keepsThePolicy() {
    assertThat(files.run("config policy /config/pay")).contains("/config/pay 1,100% 1s yes all");
    assertThat(files.attempt("set /config/pay/fee 8").exitCode()).isNotZero();
    assertThat(files.attempt("config set /config/pay/fee 8").exitCode()).isNotZero();
    assertThat(files.run("config get /config/pay/fee").strip()).isEqualTo("7");
  }

  /** Without the list of the last apply, these changes would conflict with the stored values. */
  private void knowsTheLastApply() throws IOException {
    Path repository = Files.createDirectory(files.folder.resolve("repository"));
    Files.writeString(repository.resolve("vets.yml"), "pool: 6\n");

    files.run("config apply " + repository + " --root /vets -m Later");

    assertThat(files.run("config list /vets"))
        .contains("vets.yml")
        .doesNotContain("old.properties");
  }
}
