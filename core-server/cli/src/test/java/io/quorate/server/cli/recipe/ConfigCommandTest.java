package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.launcher.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the commands make whole releases and lose no change. Method: folders and one server. */
@Tag("slow")
class ConfigCommandTest extends ConfigFixture {
  private static final String UNCHANGED = "No value differs. Nothing was changed.\n";

  /** See breser/git2consul#94 and #184, and bitsofinfo/files-to-consul-kv#1. */
  @Test
  @Tag("smoke")
  void apply_storesChangesAndDeletionsAsOneRelease() throws Exception {
    write("shop.yml", "a: 1", "shop-dev.yml", "a: 2", "shop,prod/db/url", "x");
    assertThat(apply(3, "--dry-run")).contains("+++ " + path + "/shop.yml", "+a: 1");
    assertThat(values()).isEmpty();
    assertThat(apply(0, "")).contains("Stored release 1.");
    ZnodeStat list = LastApply.read(client(), path).stat();
    assertThat(apply(0, "") + apply(0, "--dry-run")).isEqualTo(UNCHANGED.repeat(2));
    assertThat(LastApply.read(client(), path).stat()).isEqualTo(list);
    Map<String, String> first = values();

    write("shop.yml", "a: 3", "new.yml", "");
    Files.delete(file("shop,prod/db/url"));
    assertThat(apply(0, "--json -m Why")).hasLineCount(1).contains("\"release\":2", "\"delete\"");

    assertThat(values())
        .isEqualTo(Map.of("shop.yml", "a: 3", "shop-dev.yml", "a: 2", "new.yml", ""));
    assertThat(run(0, "show @")).contains("3 values", "Why", "-a: 1\n+a: 3\n");
    assertThat(run(0, "ls @")).doesNotContain("applied");
    client().create(path + "/plain", new byte[1]);
    run(0, "rollback @ 1");
    assertThat(values()).isEqualTo(first);
  }

  /** See breser/git2consul#145 and #153. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "config set @/a 9",
        "config set @/removed 9",
        "config set @/added 9",
        "config delete @/a",
        "config rollback @ 0",
        "config rollback @ 1",
        "config rollback @ 2 --undo",
        "set @/a 9",
        "rm @/a",
        "create @/added 9"
      })
  void emergencyChange_isOverwrittenOnlyOnRequest(String change) throws Exception {
    write("a", "1", "removed", "1");
    apply(0, "");
    write("a", "2");
    apply(0, "");
    assertThat(
            CommandRun.of(ensemble.connectString(), change.replace("@", path).split(" "))
                .exitCode())
        .isZero();
    Map<String, String> emergency = values();
    Files.move(file("removed"), file("added"));

    assertThat(apply(3, "--dry-run")).contains("Changed outside this folder");
    assertThat(apply(1, "--prune")).contains("--overwrite");
    assertThat(values()).isEqualTo(emergency);

    apply(0, "--overwrite");
    assertThat(values()).isEqualTo(Map.of("a", "2", "added", "1"));
  }

  @Test
  void emergencyChange_outlivesTheHistory_untilTheFolderHasIt() throws Exception {
    write("a", "first");
    apply(0, "");
    for (int i = 0; i <= DataLimits.HISTORY_VERSIONS_MAX; i++) {
      client().set(path + "/a", "urgent".getBytes(UTF_8));
    }
    run(1, "show @ 1");
    apply(1, "");

    write("a", "urgent");
    assertThat(apply(0, "")).isEqualTo(UNCHANGED);
    write("a", "later");
    apply(0, "");
  }

  @Test
  void valuesOfOthers_stayUnlessPruned_andAreDriftUnlessExcluded() throws Exception {
    write("a", "1");
    run(0, "set @/jobs/count 1");
    assertThat(apply(0, "")).contains("kept without --prune: " + path + "/jobs/count");
    apply(3, "--dry-run");
    apply(0, "--dry-run --exclude jobs/");
    run(0, "set @/urgent.yml 1");
    client().create(path + "/alive", new byte[1], CreateMode.EPHEMERAL);
    apply(0, "--overwrite");
    assertThat(values()).containsKey("urgent.yml");

    apply(0, "--prune --exclude jobs");

    assertThat(client().children(path).names())
        .contains("a", "jobs", "alive")
        .doesNotContain("urgent.yml");
  }

  /** For the files that are no configuration, see alibaba/nacos#4602. */
  @Test
  void missingEmptyBrokenOrLargeFolder_storesNothing() throws Exception {
    apply(1, "");
    write("README.md", "x", "LICENSE", "x", ".github/ci.yml", "x", ".DS_Store", "x", "a.yml~", "x");
    assertThat(apply(1, "")).contains("no configuration files");
    write("a.yml", "a: 1", "b.yml", "a: 1\n b: hunter2");
    for (String options : List.of("", "--dry-run")) {
      assertThat(apply(1, options)).contains("b.yml, line 2, column 3").doesNotContain("hunter2");
    }
    write("b.yml", "", "c", "x".repeat(600_000), "d", "x".repeat(600_000));
    for (String options : List.of("", "--dry-run")) {
      assertThat(apply(1, options)).contains("too large");
    }
    write("shop.key", "private", "shop.key.pub", "public");
    assertThat(apply(1, "")).contains("shop.key looks like a private key");
    assertThat(client().exists(path)).isEmpty();
  }

  /** ZooKeeper's deleteall sends one transaction, and does not see the list of the last apply. */
  @Test
  void changesByZooKeepersClient_areOutsideARelease_andCanBeRolledBack() throws Exception {
    path = "/config";
    write("a", "1", "b", "1", "shop/c", "1");
    apply(0, "");
    try (ZooKeeper zk = new ZooKeeper(ensemble.connectString(), 30_000, event -> {})) {
      zk.setData("/config/a", new byte[1], -1);
      zk.create("/config/shop/new", new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, PERSISTENT);
      zk.delete("/config/b", -1);
      assertThat(ZKUtil.deleteRecursive(zk, path, 1_000)).isTrue();
      assertThat(zk.exists(path, false)).isNull();
    }

    assertThat(quorate.releases(path).list())
        .filteredOn(Release::isOutside)
        .map(release -> String.join(" ", release.keys()))
        .containsExactly("a shop/c shop/new", "b", "shop/new", "a");
    run(0, "rollback @ 1");
    assertThat(apply(0, "")).isEqualTo(UNCHANGED);
  }

  @Test
  void wrongFolder_isRefusedWithoutPrune() throws Exception {
    write("a", "1", "b", "1", "c", "1");
    apply(0, "");
    Directories.delete(file(""));
    write("other", "1");

    for (String options : List.of("", "--dry-run", "--overwrite")) {
      assertThat(apply(1, options)).contains("none of the 3 values", "--prune");
    }
    assertThat(values()).containsOnlyKeys("a", "b", "c");
    apply(3, "--dry-run --exclude a --exclude b --exclude c");
    apply(0, "--prune");
    assertThat(values()).containsOnlyKeys("other");
  }

  @Test
  void nestedRoots_areRefused() throws Exception {
    write("a", "1");
    run(0, "apply DIR --root @/x/one");
    run(0, "apply DIR --root @/x/two");

    for (String root : List.of("@ --prune", "@/x --dry-run", "@/x/one/deep/below")) {
      assertThat(run(1, "apply DIR --root " + root)).contains("applied to " + path + "/x/one,");
    }
    assertThat(values()).containsOnlyKeys("x/one/a", "x/two/a");
    assertThat(
            CommandRun.of(
                    ensemble.connectString(), "rm", Topics.APPLIED.entry(path + "/x/one", "values"))
                .err())
        .isEmpty();
    run(0, "apply DIR --root @/x/one/deep/below");
  }

  @ParameterizedTest
  @CsvSource({
    "ledger/ledger.max, ledger.yml",
    "ledger/ledger.MAX, application.yml",
    "'ledger,prod/ledger/max', ledger-prod.yml"
  })
  void changeThatAnEmergencyValueOverrides_isRefused_untilThatIsPruned(
      String emergency, String file) throws Exception {
    write(file, "ledger: {max: 5, min: 1}");
    apply(0, "");
    run(0, "set @/" + emergency + " 7");
    write(file, "ledger: {max: 5, min: 2}");
    apply(0, "");

    write(file, "ledger: {max: 9, min: 2}");
    assertThat(apply(1, "")).contains(path + "/" + emergency + " overrides", "--prune");
    apply(1, "--dry-run");
    apply(0, "--prune");

    assertThat(values()).isEqualTo(Map.of(file, "ledger: {max: 9, min: 2}"));
  }

  @ParameterizedTest
  @CsvSource({"shop.yml, ''", "nginx.conf, ''", "shop.yml, --force"})
  void afterARollback_aFolderPasses_onlyIfItHasRevertedTheChange(String file, String options)
      throws Exception {
    write(file, "pool: 5\nttl: 1");
    apply(0, "");
    write(file, "pool: 0\nttl: 1");
    apply(0, "");
    run(0, "rollback @ 1 " + options);
    assertThat(run(0, "history @")).contains("(rollback)");

    write(file, "pool: 0\nttl: 2");
    assertThat(apply(1, "")).contains("--overwrite");
    write(file, "pool: 5\nttl: 2");
    apply(0, "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop,prod/shop-prod.yaml",
        "shop,prod/application-dev.yml",
        "shop,prod.yml",
        "shop,a,b/db.yml"
      })
  void fileThatNoApplicationCanLoad_isRefused(String file) throws Exception {
    write(file, "a: 1", "shop,prod/shop.yaml", "a: 1", "shop,prod/db-pool.yml", "a: 1");

    assertThat(apply(64, "") + run(64, "set @/" + file + " {}"))
        .contains("No application can load");
    Files.delete(file(file));
    apply(0, "");
  }

  @Test
  void trailerOfACommit_excusesItsKeys_forThatReleaseOnly() throws Exception {
    String commit = "commit -qam Change";
    String staged = "--stages 1 --observe 0s";
    write("shop,prod/limit", "1");
    git("init -q");
    git("add .");
    git(commit);
    assertThat(apply(1, staged)).contains("--without-evidence " + path + "/shop,prod/limit");

    git(commit + " --allow-empty --trailer Without-Evidence:" + path + "/shop,prod/limit");
    apply(0, staged);
    assertThat(run(0, "history @")).contains("(unproven: " + path + "/shop,prod/limit)");

    write("shop,prod/limit", "2");
    git(commit);
    apply(1, staged);
    git(commit + " --allow-empty --trailer Without-Evidence:limit");
    git(commit + " --allow-empty");
    apply(0, staged);
  }

  @Test
  void value_isKnownAsOfALaterReleaseOfAnother() {
    run(0, "set @/a 1");
    run(0, "set @/b 2");

    assertThat(run(0, "get @/a 2")).isEqualTo("1\n");
    assertThat(run(0, "rollback @/a 2")).isEqualTo(UNCHANGED);
    run(1, "get @/a 3");
    run(1, "rollback @/a 3");
  }

  @Test
  void fileAndFolder_canReplaceEachOther() throws Exception {
    for (String key : List.of("db", "db/url", "db", "db/url")) {
      Directories.delete(file("db"));
      write(key, "1");
      apply(0, "");
      assertThat(values()).containsOnlyKeys(key);
    }
  }

  @Test
  void links_workInAConfigMap_butNeverLeaveTheFolder() throws Exception {
    write("..2026/a.yml", "a: 1", "../token", "hunter2");
    Files.createSymbolicLink(file("..data"), Path.of("..2026"));
    Files.createSymbolicLink(file("a.yml"), Path.of("..data/a.yml"));
    apply(0, "");
    for (String target : List.of("../../token", "missing", ".")) {
      Path link = Files.createSymbolicLink(file("..2026/b.yml"), Path.of(target));
      assertThat(apply(1, "")).contains("b.yml").doesNotContain("hunter2");
      Files.delete(link);
    }
    assertThat(values()).containsOnlyKeys("a.yml");

    Files.move(file(""), file("../mount"));
    write("b", "1");
    Files.move(file("../mount"), file("shop"));
    apply(0, "");
    assertThat(values()).containsOnlyKeys("b", "shop/a.yml");
  }

  @Test
  void release_namesItsCommit_andSkipsIgnoredFiles() throws Exception {
    write("../shared.yml", "a: 1", "../.gitignore", "*.key\nout/", "shop.key", "x", "out/a", "x");
    Files.createSymbolicLink(file("a.yml"), Path.of("../shared.yml"));
    git("init -q");
    git("add .");
    git("commit -qm First");
    String commit = git("rev-parse HEAD");
    apply(0, "");
    assertThat(values()).containsOnlyKeys("a.yml");
    assertThat(run(0, "history @")).contains(commit.substring(0, 10) + " ", "First");

    write("untracked", "1");
    assertThat(apply(0, "")).contains("not committed: untracked", UNCHANGED);
    apply(0, "--uncommitted");
    Files.delete(file("untracked"));
    write("../shared.yml", "a: 2");
    assertThat(apply(1, "")).contains("differ from the commit: shared.yml", "--uncommitted");
    apply(0, "--uncommitted");
    assertThat(quorate.releases(path).list())
        .map(Release::commit)
        .containsExactly(commit + "-dirty", commit + "-dirty", commit);

    Files.createSymbolicLink(file("b"), Path.of("../.git/config"));
    apply(1, "--dry-run --uncommitted");
  }

  @Test
  void leak_ofIgnoredFiles_isPreventedWhenGitFails() throws Exception {
    write("../.git", "broken", "a", "1");
    assertThat(apply(1, "")).contains("Cannot ask Git", "--uncommitted");
    apply(0, "--uncommitted");
    for (String rules : List.of("../.gitignore", ".gitignore", "sub/.gitignore")) {
      write(rules, "local", "sub/local", "hunter2");
      assertThat(apply(1, "--uncommitted")).contains("Git is installed").doesNotContain("hunter2");
      Files.delete(file(rules));
    }
  }

  @Test
  void leak_ofIgnoredFiles_isPreventedInAnUntrackedFolder() throws Exception {
    write("../.gitignore", "local", "a", "1", "sub/local", "x", "sub/b", "1");
    git("init -q");
    apply(0, "");
    git("add .gitignore");
    git("commit -qm First");
    assertThat(apply(1, "")).contains("The commit has no file in");
    apply(0, "--uncommitted");
    assertThat(values()).containsOnlyKeys("a", "sub/b");

    write("../.gitignore", "config/", "generated", "1");
    apply(0, "");
    assertThat(values()).containsKey("generated");
  }

  @ParameterizedTest
  @ValueSource(strings = {".env", "../.env", "../.aws/login", "../local", "../out/a", "../id"})
  void leak_throughALink_isRefused(String target) throws Exception {
    write("../.gitignore", "local\nout/", "a", "1", "../id.pub", "", target, "hunter2");
    git("init -q");
    Files.createSymbolicLink(file("x"), Path.of(target));
    assertThat(apply(1, "")).doesNotContain("hunter2");

    git("add .");
    git("commit -qm First");
    assertThat(apply(1, "")).doesNotContain("hunter2");
  }

  @Test
  void leak_ofAPrivateKey_isRefusedByItsContent() throws Exception {
    Secrets.NewKey key = Secrets.newKey();
    for (String text : List.of(key.privateKey(), "-----BEGIN EC PRIVATE KEY-----\n")) {
      write("a", text);
      assertThat(apply(1, "")).contains("a looks like a private key");
    }
    write("a", key.publicKey());
    apply(0, "");
  }

  @Test
  void commands_agreeWithReaders_aboutValues() throws Exception {
    assertThat(run(64, "set @/.x 1") + run(64, "set @/.x/y 1")).contains("begin with a dot");
    quorate.releases(path).draft().put("empty", new byte[0]).publish();
    client().create(path + "/folder", new byte[0]);
    client().create(path + "/folder/a", new byte[0]);
    client().delete(path + "/folder/a");

    assertThat(run(0, "ls @")).contains("/empty").doesNotContain("/folder");
    run(1, "get @/folder");
  }

  /** See alibaba/nacos#14785. */
  @Test
  void export_canBeAppliedAgain() throws Exception {
    byte[] binary = {0, -1, '\r'};
    quorate.releases(path).draft().put("a b/c", binary).put("empty", new byte[0]).publish();
    client().create(path + "/.gitattributes", binary);

    assertThat(run(0, "export DIR --root @")).isEqualTo("files = 2\n");

    assertThat(file("a b/c")).hasBinaryContent(binary);
    assertThat(Files.getPosixFilePermissions(file("a b/c")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    apply(0, "--dry-run");
    assertThat(run(1, "export DIR --root @")).contains("not empty");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/below", "b\\..\\..\\c"})
  void export_ofAValueThatCannotBeAFile_leavesNothing(String key) {
    run(0, "set @/a 1");
    run(0, "set @/" + key + " 1");

    run(1, "export DIR --root @");

    assertThat(file("")).isEmptyDirectory();
  }

  @Test
  void singleValues_shareTheReleasesOfTheApplication() throws Exception {
    quorate.config(path + "/limits", Codec.TEXT).set("{\"max\":1}");
    assertThat(run(1, "set @/limits {\"max\":200,}")).contains("line 1, column 12");
    assertThat(run(0, "set @/limits {\"max\":200} -m Sale"))
        .startsWith("Unchecked: nobody has checked " + path + "/limits.\nStored release 2.");
    client().set(path + "/limits", "plain".getBytes(UTF_8));
    assertThat(run(0, "delete @/limits --json")).contains("\"release\":4", "-plain");
    run(0, "set @/other 1");
    for (String line :
        List.of("get @/limits", "get @/limits 4", "delete @/limits", "delete @", "rollback @ 99")) {
      run(1, line);
    }

    assertThat(run(0, "history @/limits"))
        .hasLineCount(5)
        .containsSubsequence("outside a release", "unauthenticated", "Sale");
    assertThat(run(0, "show @ 2 --json")).hasLineCount(1).contains("\"message\":\"Sale\"");
    assertThat(run(0, "get @/limits 1")).isEqualTo("{\"max\":1}\n");
    assertThat(run(3, "rollback @/limits 2 --dry-run")).contains("+{\"max\":200}");
    run(0, "rollback @/limits 2");
    assertThat(values()).isEqualTo(Map.of("limits", "{\"max\":200}", "other", "1"));
    run(0, "purge @/limits");
    run(1, "get @/limits 1");
  }
}
