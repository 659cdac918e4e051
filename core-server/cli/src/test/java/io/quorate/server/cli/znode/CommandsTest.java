package io.quorate.server.cli.znode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: commands have the output and exit codes that scripts rely on, and print one line per
 * failure. Method: runs them in this JVM.
 */
@QuorateEnsemble(servers = 1)
class CommandsTest {
  private static final String NOBODY = "127.0.0.1:1";

  private final EmbeddedEnsemble ensemble;
  private final String connect;

  CommandsTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
    this.connect = ensemble.connectString();
  }

  @Test
  void helpBeforeTheNameOfACommand_listsAllCommands() {
    assertThat(run("config", "--help", "get").out()).isEqualTo(run("config", "--help").out());
  }

  @Test
  void setWithParents_createsOrChanges() {
    String key = "/config/shop/limits.max";

    assertThat(run("set", key, "100").exitCode()).isOne();
    assertThat(run("set", "-p", key, "200").out()).isEqualTo("version = 0\n");
    assertThat(run("set", "-p", key, "300").out()).isEqualTo("version = 1\n");
    assertThat(run("get", "--raw", key).out()).isEqualTo("300");
  }

  @Test
  void znode_isCreatedReadChangedListedAndRemoved() {
    assertThat(run("create", "/c", "one").out()).isEqualTo("/c\n");
    assertThat(run("get", "/c").out()).isEqualTo("one\n");
    assertThat(run("set", "/c", "two").out()).isEqualTo("version = 1\n");
    assertThat(run("set", "--version", "1", "/c", "three").out()).isEqualTo("version = 2\n");
    assertThat(run("get", "--raw", "/c").out()).isEqualTo("three");
    assertThat(run("create", "-q", "/c/s").out()).isEqualTo("/c/s0000000000\n");
    assertThat(run("create", "/c/a").out()).isEqualTo("/c/a\n");
    assertThat(run("ls", "/c").out()).isEqualTo("a\ns0000000000\n");
    assertThat(run("rm", "/c/a").exitCode()).isZero();
    assertThat(run("ls", "/c").out()).isEqualTo("s0000000000\n");
  }

  @Test
  void create_makesMissingParentsOnRequest() {
    assertThat(run("create", "/p/a/b").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("create", "-p", "--acl", "world:anyone:r", "/p/a/b", "x").out())
        .isEqualTo("/p/a/b\n");
    assertThat(run("create", "-p", "-q", "/p/a/c/").out()).isEqualTo("/p/a/c/0000000000\n");
    assertThat(run("create", "-p", "/p/a/b").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("stat", "--json", "/p/a").out())
        .startsWith("{\"czxid\":\"0x")
        .contains("\"dataLength\":0,\"numChildren\":2");
  }

  @Test
  void status_repeatsUntilItIsStopped() throws InterruptedException {
    CommandRun watch = CommandRun.begin(connect + "," + NOBODY, "status", "--watch");
    ensemble.await("a second table", () -> watch.out().contains("\n\nSERVER"));

    assertThat(watch.stop().exitCode()).isZero();
    assertThat(watch.out()).contains(" leader ", NOBODY + " does not answer");
  }

  @Test
  void put_createsTheZnode_butSetDoesNot() {
    assertThat(run("set", "/guessed/key", "put").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("put", "/guessed/key", "set").exitCode()).isZero();
    assertThat(run("get", "/guessed/key").out()).isEqualTo("set\n");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no bash")
  void completionScript_completesInBash() throws IOException {
    Process bash = new ProcessBuilder("bash").start();
    try (OutputStream input = bash.getOutputStream()) {
      input.write(run("completion").outBytes());
      String typed = "COMP_WORDS=(quorate job re); COMP_CWORD=2; COMP_LINE='quorate job re'\n";
      input.write((typed + "_complete_quorate; echo \"${COMPREPLY[@]}\"\n").getBytes(UTF_8));
    }
    assertThat(bash.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("resume\n");
  }

  @Test
  void ls_pagesLimitsAndDescends() {
    for (String path : new String[] {"/l", "/l/a", "/l/a/x", "/l/b", "/l/c"}) {
      run("create", path);
    }
    assertThat(run("ls", "-R", "/l").out()).isEqualTo("/l\n/l/a\n/l/a/x\n/l/b\n/l/c\n");
    assertThat(run("stat", "/l").out()).startsWith("czxid = 0x").endsWith("numChildren = 3\n");
  }

  @Test
  void rmRecursive_deletesManyInBatches() throws InterruptedException {
    int count = 700;
    try (QuorateClient client = QuorateClient.builder(connect).build()) {
      client.create("/r", null);
      client.create("/r/deep", null);
      List<CompletableFuture<Created>> creates = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        creates.add(client.createAsync((i % 2 == 0 ? "/r/" : "/r/deep/") + i, null));
      }
      for (CompletableFuture<Created> create : creates) {
        client.join(create);
      }
    }
    CommandRun removal = run("rm", "-r", "/r");
    assertThat(removal.exitCode()).as(removal.err()).isZero();
    assertThat(removal.out()).isEmpty();
    assertThat(removal.err()).isEqualTo("deleted " + (count + 2) + "\n");
    assertThat(run("stat", "/r").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("rm", "-r", "/r").err()).isEqualTo("quorate delete: delete /r: no such znode\n");
  }

  @Test
  void accessAndQuotas_areSetAndShown() {
    assertThat(run("--auth", "digest:ann:1", "create", "--acl", "auth::cdrwa", "/acl").exitCode())
        .isZero();
    assertThat(run("get", "/acl").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("get-acl", "/acl", "--auth", "digest:ann:1").out())
        .matches("digest:ann:\\S+:cdrwa\n");
    assertThat(run("set-acl", "/acl", "world:anyone:cdrwa", "--auth", "digest:ann:1").out())
        .isEqualTo("aversion = 1\n");
    assertThat(run("whoami", "--auth", "digest:ann:1").out()).contains("ip:127.0.0.1\n", "ann");
    assertThat(run("whoami", "--auth", "magic:1").exitCode()).isEqualTo(ExitCodes.FAILED);

    String ann = "--auth=digest:ann:1";
    String limits = "/zookeeper/quota/quota/zookeeper_limits";
    String usage = "/zookeeper/quota/quota/zookeeper_stats";
    String twoZnodes = "count=-1,bytes=-1=;countHardLimit=2";
    run("create", "/quota");
    CommandRun shared = run("create", "-p", limits, twoZnodes);
    assertThat(shared.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(shared.err()).contains("not permitted");
    run("set-acl", ann, "/quota", "world:anyone:cdrw,auth::a");
    run("create", ann, "-p", usage, "count=0,bytes=0");
    CommandRun own = run("create", ann, limits, twoZnodes);
    assertThat(own.exitCode()).as(own.err()).isZero();
    assertThat(run("create", "/quota/a").exitCode()).isZero();
    assertThat(run("create", "/quota/b").err()).contains("a limit would be exceeded");
    assertThat(run("get", usage).out()).startsWith("count=2,bytes=0");
    assertThat(run("rm", ann, limits).exitCode()).isZero();
    assertThat(run("create", "/quota/b").exitCode()).isZero();
    assertThat(run("list", "--count", "/quota").out()).isEqualTo("2\n");
  }

  /** A script runs {@code rm -r /kept/$NAME} with an empty variable. */
  @Test
  void rm_refusesAPathThatDoesNotEndWithAName() {
    run("create", "-p", "/kept/a/b");

    for (String path : List.of("/kept/", "/kept//", "/kept/.", "/kept/a/..")) {
      assertThat(run("rm", "-r", path).exitCode()).as(path).isEqualTo(ExitCodes.USAGE);
    }

    assertThat(run("rm", "-r", "/kept/").err()).contains("If you mean /kept,");
    assertThat(run("stat", "/kept/a/b").exitCode()).isZero();
  }

  @Test
  void connect_isTakenBeforeOrAfterTheCommand() {
    assertThat(CommandRun.of(NOBODY, "--connect", connect, "sync").exitCode()).isZero();
    assertThat(CommandRun.of(NOBODY, "sync", "--connect", connect).exitCode()).isZero();
    CommandRun both =
        CommandRun.of(NOBODY, "--connect", "127.0.0.1:1", "sync", "--connect", connect);
    assertThat(both.exitCode()).as("the one after the command wins").isZero();
  }

  @Test
  void serverThatDoesNotAnswer_errorNamesTheOptionForOtherServers() {
    CommandRun get = CommandRun.of(NOBODY, "get", "/a", "--timeout", "500ms");

    assertThat(get.exitCode()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(get.err()).contains(NOBODY, "--connect or QUORATE_CONNECT");
  }

  @Test
  void noCommand_printsTheHelpAsAnError() {
    CommandRun help = CommandRun.of(NOBODY);
    assertThat(help.exitCode()).isEqualTo(64);
    assertThat(help.err()).startsWith("Examples:").contains("create ");
  }

  @Test
  void data_comesFromStandardInputAsItIs() {
    CommandRun.withInput("line\nline\n", connect, "create", "--file", "-", "/stdin");

    assertThat(run("get", "--raw", "/stdin").out()).isEqualTo("line\nline\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@FILE",
        "@@FILE",
        "${env:HOME}",
        "\"q\"",
        "'q'",
        "a=b",
        "_NULL_",
        "-5",
        "",
        " ",
        "ls"
      })
  void data_isStoredAsGiven(String data, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("f"), "content of the file");
    String given = data.replace("FILE", file.toString());
    run("create", "/as-given");

    assertThat(run("set", "/as-given", given).exitCode()).isZero();

    assertThat(run("get", "--raw", "/as-given").out()).isEqualTo(given);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
              get /none                       | 1  | get /none: no such znode
              rm /none                        | 1  | delete /none: no such znode
              create /quorate-x/y             | 1  | the parent does not exist
              get relative                    | 64 | a path starts with /
              get                             | 64 | Missing required parameter
              set /                           | 64 | DATA or --file is missing
              set / a --file -                | 64 | data is given twice
              set / --file no-such-file      | 64 | no-such-file
              set / --file src                | 64 | quorate set: src:
              stat /none                      | 1  | stat /none: no such znode
              rm -r /none                     | 1  | delete /none: no such znode
              rm -r /                         | 64 | would delete everything
              rm -r --version 1 /a            | 64 | --version does not go with -r
              create -e --container /x        | 64 | only one of -e
              create --ttl 1 /x               | 64 | a duration with its unit
              create --ttl 0s /x              | 64 | --ttl: expected 1ms or more
              create --acl world:anyone:z /x  | 64 | expected permissions out of cdrwa, found "z"
              set-acl / nobody                | 64 | expected SCHEME:ID:PERMISSIONS, found "nobody"
              tenant                          | 64 | Usage: quorate tenant
              sync --auth pass-word           | 64 | --auth: expected SCHEME:CREDENTIAL
              sync --auth-file src            | 64 | quorate sync: src:
              import --zookeeper-data / --data-dir pom.xml | 69 | pom.xml
              import --dry-run                | 64 | Missing required option
              sync --auth-file no-such-file  | 64 | quorate sync: no-such-file: no such file or directory
              ensemble --dir pom.xml/x        | 69 | pom.xml
              create --acl world:anyone:r,digest:ann:r /x | 1 | entry 2 of the access control list, digest:ann,
              create --acl auth::cdrwa /x     | 1 | needs an accepted credential, and this client has none
          get / --timeout soon            | 64 | a duration with its unit
              frobnicate                      | 64 | 'frobnicate'
              ls / --connect 127.0.0.1:1 --timeout 200ms | 69 | 127.0.0.1:1
              check no-such-directory        | 2  | no-such-directory
              ensemble --dir x --observers 9  | 64 | --observers must be in [0, 6], found 9
              server --config no-such-file   | 78 | none of that name
          """)
  void failure_isToldInOneLineWithItsExitCode(String line, int exitCode, String told) {
    CommandRun run = run(line.split(" "));

    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains(told).doesNotContain("\tat ");
    assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
  }

  @ParameterizedTest
  @CsvSource({
    "INSUFFICIENT_SPACE, 1",
    "OVERLOADED, 1",
    "UNIMPLEMENTED, 1",
    "NOT_SERVING, 69",
  })
  void refusedOpening_isToldInTheServersWords(ErrorCode code, int exitCode) throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread server = new Thread(() -> refuseAll(socket, code), "refuses");
      server.start();
      String address = "127.0.0.1:" + socket.getLocalPort();
      CommandRun run = CommandRun.of(address, "get", "/a", "--timeout", "500ms");
      if (!run.err().contains(" answers ")) {
        // A busy machine may need longer for the answer.
        run = CommandRun.of(address, "get", "/a", "--timeout", "10s");
      }

      assertThat(run.err())
          .containsPattern("get /a: no session within \\d+ ms: 127.0.0.1:")
          .contains(" answers " + code + ": because of the test")
          .doesNotContain("no answer")
          .hasLineCount(1);
      assertThat(run.exitCode()).isEqualTo(exitCode);
    }
  }

  /** Refuses every client until the socket is closed. */
  private static void refuseAll(ServerSocket socket, ErrorCode code) {
    byte[] body = NativeCodec.encode(new ServerMessage.Refused(code, "because of the test"));
    while (!socket.isClosed()) {
      try (Socket client = socket.accept()) {
        // Read the magic, the length and the whole opening message. Closing earlier would cause a
        // reset.
        DataInputStream in = new DataInputStream(client.getInputStream());
        in.readInt();
        in.readNBytes(in.readInt());
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeInt(body.length);
        out.write(body);
        out.flush();
        client.shutdownOutput();
        assertThat(in.read()).isEqualTo(-1);
      } catch (IOException e) {
        // Continue with the next connection.
      }
    }
  }

  @Test
  void verbose_showsTheStack() {
    assertThat(run("get", "/none", "--verbose").err()).contains("\tat io.quorate");
  }

  @Test
  void watch_printsALinePerEventUntilItIsStopped() throws InterruptedException {
    CommandRun watch = CommandRun.begin(connect, "watch", "/watched");
    ensemble.await("the watch", () -> watch.err().contains("watching"));
    run("create", "/watched");
    run("set", "/watched", "x");
    run("rm", "/watched");
    ensemble.await("three events", () -> watch.out().lines().count() == 3);

    assertThat(watch.stop().exitCode()).isZero();
    assertThat(watch.out())
        .matches(
            "0x\\p{XDigit}+ CREATED /watched\n"
                + "0x\\p{XDigit}+ DATA_CHANGED /watched\n"
                + "0x\\p{XDigit}+ DELETED /watched\n");
  }

  @Test
  void ephemeral_livesAsLongAsItsCommand() throws InterruptedException {
    CommandRun create = CommandRun.begin(connect, "create", "-e", "/ephemeral");
    ensemble.await("the znode", () -> create.out().equals("/ephemeral\n"));
    assertThat(run("get", "/ephemeral").exitCode()).isZero();

    assertThat(create.stop().exitCode()).isZero();
    assertThat(run("get", "/ephemeral").exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void ephemeral_endsItsCommandWhenItsSessionIsLost() throws InterruptedException {
    CommandRun create = CommandRun.begin(connect, "create", "-e", "/lost");
    ensemble.await("the command to wait", () -> create.err().contains("Ctrl-C"));
    try (QuorateClient client = ensemble.client("observer")) {
      ensemble.expireSession(client.get("/lost").stat().ephemeralOwner());
    }

    ensemble.await("the end of the command", () -> create.exitCode() >= 0);
    assertThat(create.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(create.err()).contains("the session was lost");
  }

  @Test
  void status_showsEachServerAndTellsWhetherALeaderServes() {
    CommandRun all = run("status");
    assertThat(all.out()).containsPattern(connect + " +1 +leader +\\d+ +yes +0x");
    assertThat(all.exitCode()).isZero();

    CommandRun some = CommandRun.of(connect + "," + NOBODY, "status", "--timeout", "500ms");
    assertThat(some.out().lines().toList().get(2)).startsWith(NOBODY).contains("unreachable: ");
    assertThat(some.out()).contains(NOBODY + " does not answer: Connection refused\n");
    assertThat(some.exitCode()).isEqualTo(ExitCodes.FAILED);

    CommandRun json = CommandRun.of(NOBODY, "--connect", connect, "status", "--json");
    assertThat(json.out())
        .startsWith("{\"servers\":[{\"serverId\":1,\"role\":\"leader\"")
        .contains("\"serving\":true")
        .endsWith("\"alarms\":[]}\n");
    assertThat(json.exitCode()).isZero();

    CommandRun none = CommandRun.of(NOBODY, "status", "--timeout", "500ms");
    assertThat(none.out()).contains("no server has answered").doesNotContain("no leader");
    assertThat(none.exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void statusOfOneServer_thatFollowsALeaderNobodyAsked_isNoAlarm() {
    try (EmbeddedEnsemble three = EmbeddedEnsemble.start(3)) {
      three.awaitServing();
      CommandRun follower = CommandRun.of(three.connectString(three.followers().get(0)), "status");

      assertThat(follower.out()).contains("follower").doesNotContain("no leader");
      assertThat(follower.exitCode()).isZero();
    }
  }

  @Test
  void check_tellsSoundFromDamaged(@TempDir Path directory) throws IOException {
    EmbeddedEnsemble.builder().servers(1).directory(directory).start().close();
    String data = directory.resolve("server-1").toString();
    CommandRun parent = run("check", directory.toString());
    assertThat(parent.err())
        .contains("is no data directory: superblock, identity and history-N expected")
        .contains("server-1");
    assertThat(parent.exitCode()).isEqualTo(ExitCodes.UNREADABLE);
    CommandRun sound = run("check", data);
    assertThat(sound.out()).endsWith("sound\n");
    assertThat(sound.exitCode()).isZero();

    Files.write(directory.resolve("server-1/superblock"), new byte[8192]);
    CommandRun damaged = run("check", data);
    assertThat(damaged.out()).contains("finding: superblock").endsWith("NOT SOUND\n");
    assertThat(damaged.exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void checkConfig_printsEverySetting(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("q.conf");
    Files.writeString(file, "server.id = 1\ndata.dir = d\nensemble.servers = 1@127.0.0.1:2888\n");

    assertThat(run("server", "--config", file.toString(), "--check-config").out())
        .contains("data.dir = " + directory.resolve("d"))
        .contains("client.port = 2181");
  }

  private CommandRun run(String... args) {
    return CommandRun.of(connect, args);
  }
}
