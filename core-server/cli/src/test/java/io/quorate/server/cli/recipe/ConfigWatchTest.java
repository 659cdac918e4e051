package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Goal: {@code quorate config watch} keeps a file whole and current, and misses no reload. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class ConfigWatchTest extends ProgramFixture {
  private static final String RECORD = "cat app.conf >>reloads; ";
  private static final int NOBODY = 65_534;

  private Path file() {
    return directory.resolve("app.conf");
  }

  private void set(String line) throws InterruptedException {
    quorate.config(path, Codec.TEXT).set(line + "\n");
  }

  private CommandRun watch(String options, String script) {
    return begin(
        "config watch " + path + " --reload-interval 0s --file " + file() + options, script);
  }

  private String mode(Path of) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(of));
  }

  private boolean isRoot() throws IOException {
    return Files.getAttribute(directory, "unix:uid").equals(0);
  }

  private void awaitEndOfReload() {
    Await.until(
        "the end of the reload",
        () -> !Files.exists(directory.resolve(".app.conf.quorate-reload")));
  }

  @Tag("smoke")
  @Test
  void change_replacesTheFile_andThenReloads() throws Exception {
    set("one");
    CommandRun run = watch("", RECORD);
    awaitLines("reloads", 1);
    assertThat(mode(file())).isEqualTo("rw-------");

    try (InputStream reader = Files.newInputStream(file())) {
      set("two");
      assertThat(awaitLines("reloads", 2)).containsExactly("one", "two");
      assertThat(reader).as("a reader of the old file").hasContent("one\n");
    }
    awaitEndOfReload();
    assertThat(run.stop().exitCode()).isZero();
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("app.conf", "reloads");
  }

  @Test
  void command_isOptional() throws InterruptedException {
    set("one");
    CommandRun run =
        CommandRun.begin(
            ensemble.connectString(), "config", "watch", path, "--file", file().toString());

    assertThat(awaitLines("app.conf", 1)).containsExactly("one");
    assertThat(run.stop().exitCode()).isZero();
  }

  /** hashicorp/consul-template#1037, #1061 and #1379: the mode and the owner are lost. */
  @Test
  void file_keepsItsModeAndOwner() throws Exception {
    Files.writeString(file(), "a longer old content\n");
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("r--rw----"));
    if (isRoot()) {
      Files.setAttribute(file(), "unix:uid", NOBODY);
      Files.setAttribute(file(), "unix:gid", NOBODY);
    }
    Map<String, Object> before = Files.readAttributes(file(), "unix:uid,gid,mode");
    set("new");

    watch("", RECORD);

    assertThat(awaitLines("reloads", 1)).containsExactly("new");
    assertThat(Files.readAttributes(file(), "unix:uid,gid,mode")).isEqualTo(before);
  }

  @Test
  void symbolicLink_stays_andItsTargetIsWritten() throws Exception {
    Files.createDirectory(directory.resolve("real"));
    Files.createSymbolicLink(file(), Path.of("real/target"));
    set("one");
    watch("", RECORD);
    awaitLines("reloads", 1);

    set("two");

    awaitLines("reloads", 2);
    assertThat(file()).isSymbolicLink();
    assertThat(lines("real/target")).containsExactly("two");
  }

  /** hashicorp/consul-template#2156: a planted link redirects the write. */
  @Test
  void linkOfAnotherUser_isRefused() throws Exception {
    // Root gives the link away. Any other user links to a file of root, and cannot damage it.
    Path target =
        isRoot() ? Files.writeString(directory.resolve("shadow"), "kept") : Path.of("/etc/passwd");
    byte[] before = Files.readAllBytes(target);
    Files.createSymbolicLink(file(), target);
    if (isRoot()) {
      Files.setAttribute(file(), "unix:uid", NOBODY, LinkOption.NOFOLLOW_LINKS);
    }
    set("one");

    CommandRun run = watch("", RECORD);

    assertThat(exitCode(run)).isNotZero();
    assertThat(run.err()).contains("must belong to root or to the owner of");
    assertThat(target).hasBinaryContent(before);
  }

  @Test
  void unchangedContent_isNotReloaded() throws Exception {
    Files.writeString(file(), "one\n");
    set("one");
    CommandRun run = watch("", RECORD);
    for (int i = 0; i < 20; i++) {
      set("one");
    }
    quorate.client().set(path, new byte[0]);
    Await.until(() -> "an answer", () -> run.err().contains("it is empty"));

    set("two");

    assertThat(awaitLines("reloads", 1)).containsExactly("two");
  }

  /** kelseyhightower/confd#709: the file misses the last of many quick changes. */
  @Test
  void changesDuringAReload_becomeOneReloadAfterIt() throws Exception {
    set("first");
    CommandRun run = watch("", RECORD + until("go") + RECORD);
    awaitLines("reloads", 1);
    for (int i = 1; i <= 50; i++) {
      set("change " + i);
    }
    quorate.client().delete(path);
    awaitMessage(run, "does not exist"); // it has received all changes
    set("last");

    touch("go");

    // The deletion can overtake any of the changes, and the reload can overtake the last value.
    Await.until("the last reload", () -> Collections.frequency(lines("reloads"), "last") == 2);
    assertThat(String.join(",", lines("reloads")))
        .matches("first,first,((change \\d+),\\2,)?last,last");
  }

  /** hashicorp/consul-template#1713 and hashicorp/consul#16539: missing data blanks the file. */
  @Test
  void emptyDeletedOrUnreadableZnode_keepsTheFile_andIsReported() throws Exception {
    set("one");
    // The id of a session is the zxid that opened it.
    long session = quorate.client().get(path).stat().mzxid() + 1;
    CommandRun run = watch("", RECORD);
    awaitLines("reloads", 1);

    quorate.client().set(path, null);
    awaitMessage(run, "it is empty. Use --allow-empty");
    quorate.client().delete(path);
    awaitMessage(run, "does not exist");
    set("two");
    awaitLines("reloads", 2);
    quorate.client().setAcl(path, List.of(new Acl(Acl.WRITE, Identity.ANYONE)));
    quorate.client().set(path, "hidden".getBytes(UTF_8));
    // Without a new session, the recipe notices a lost permission only after two minutes.
    ensemble.expireSession(session);
    awaitMessage(run, "can be outdated");
    awaitMessage(run, "not permitted");

    assertThat(lines("reloads")).containsExactly("one", "two");
    assertThat(lines("app.conf")).containsExactly("two");
  }

  @Test
  void emptyValue_emptiesTheFileOnRequest() throws Exception {
    Files.writeString(file(), "old\n");
    quorate.client().create(path, new byte[0]);

    watch(" --allow-empty", "wc -c <app.conf >reloads");

    assertThat(awaitLines("reloads", 1).get(0).strip()).isEqualTo("0");
  }

  @Test
  void failedReload_isReportedAndRepeated() throws Exception {
    set("one");
    CommandRun run = watch("", "[ -e fixed ] || exit 9; " + RECORD);
    awaitMessage(run, "failed with the exit code 9; trying again");

    touch("fixed");

    assertThat(awaitLines("reloads", 1)).containsExactly("one");
    Await.until(
        "the report of the success",
        () ->
            quorate.releases(path).readersAsync().join().stream()
                .anyMatch(it -> it.state() == ReaderStatus.State.APPLIED));
  }

  /** kelseyhightower/confd#346: a reload that hangs blocks all later changes. */
  @Test
  void hangingReload_isEnded() throws Exception {
    set("hang");
    CommandRun run =
        watch(" --reload-timeout 500ms", "! grep -q hang app.conf || sleep 600; " + RECORD);
    awaitMessage(run, "did not finish within 500 ms");

    set("two");

    assertThat(awaitLines("reloads", 1)).endsWith("two");
  }

  /** kelseyhightower/confd#360: a reload that starts a daemon never finishes. */
  @Test
  void daemonOfAReload_survives() throws Exception {
    set("one");
    CommandRun run = watch("", "sleep 600 & echo $! >daemon");
    ProcessHandle daemon = processIn("daemon");
    awaitEndOfReload();

    run.stop();

    assertThat(runs(daemon)).isTrue();
  }

  /** hashicorp/consul#2053: the handler outlives the watch. */
  @Test
  void interruptedReload_endsWithTheWatch_andIsRepeatedAfterARestart() throws Exception {
    set("one");
    CommandRun run = watch("", "echo $$ >pid; exec sleep 600");
    ProcessHandle reload = processIn("pid");

    assertThat(run.stop().exitCode()).isZero();
    assertThat(runs(reload)).isFalse();
    watch("", RECORD);

    assertThat(awaitLines("reloads", 1)).containsExactly("one");
  }

  @Test
  void wrongPathOrFile_failsAtTheStart() throws Exception {
    CommandRun noZnode = watch("", RECORD);
    assertThat(exitCode(noZnode)).isEqualTo(ExitCodes.FAILED);
    assertThat(file()).doesNotExist();

    set("one");
    for (Path wrong : List.of(directory, directory.resolve("none/app.conf"))) {
      CommandRun run = begin("config watch " + path + " --file " + wrong, RECORD);
      assertThat(exitCode(run)).isEqualTo(ExitCodes.UNAVAILABLE);
      assertThat(run.err()).contains(wrong.toString());
    }
  }
}
