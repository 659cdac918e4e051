package io.quorate.server.cli.backup;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.server.QuorateServer;
import io.quorate.server.backup.SavedState;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.FileAssertions;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.node.CapturedState;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.transport.Await;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands {@code backup}, {@code restore} and {@code diff}, with real servers. */
@Tag("slow")
class BackupTest extends BackupFixture {
  @Test
  void restoreAfterTotalLoss_hasTheSameDigestAndHigherZxids() throws Exception {
    startEnsemble("old", 3);
    QuorateClient writer = client(1);
    createMany(writer, "/orders", 600);
    writer.setAcl("/orders/7", Acl.READ_ONLY, WriteOp.ANY_VERSION);
    Releases releases = new Releases(writer, "/config");
    Release first = releases.draft().message("Why").put("a", new byte[1]).publish().orElseThrow();
    Release second = releases.draft().delete("a").publish().orElseThrow();
    closeClients();
    NodeStatus before = awaitEqualStates();
    String file = backup(2);

    // The backup knows nothing of these epochs.
    int leader = before.replica().nodeId();
    for (int i = 0; i < 3; i++) {
      stop(leader);
      awaitEqualStates();
      start("old", leader);
      leader = awaitEqualStates().replica().nodeId();
    }
    long lastToken = client(leader).create("/later", null).stat().czxid();
    assertThat(Zxid.epoch(lastToken)).isGreaterThan(Zxid.epoch(before.appliedZxid()));
    closeClients();
    stopAll();
    for (int id = 1; id <= 3; id++) {
      delete("old-" + id);
    }

    CommandRun restore = run(OK, "restore", file, "--data-dir", path("old-1"));
    startEnsemble("old", 3);

    assertThat(restore.out())
        .contains(digestText(before.digest()))
        .containsPattern("fencing tokens are greater than \\d+\\.");
    assertThat(restore.err().lines())
        .contains("Reading " + file + "...", "Writing " + path("old-1") + "...");
    NodeStatus after = awaitEqualStates();
    assertThat(after.digest()).isEqualTo(before.digest());
    assertThat(Zxid.epoch(after.appliedZxid())).isGreaterThan(Zxid.epoch(lastToken));
    assertThat(asOperator(OK, "diff", file, url(3)).out()).isEmpty();
    assertThat(client(3).exists("/later")).isEmpty();
    Releases restored = new Releases(client(3), "/config");
    assertThat(restored.list()).containsExactly(second, first);
    assertThat(restored.rollbackTo(1).publish()).map(Release::number).contains(3L);
  }

  @Test
  void backup_countsItsZnodesWhileTheyPass() throws Exception {
    startEnsemble("old", 1);
    createMany(client(1), "/orders", 600);
    client(1).create("/over-several-blocks", new byte[700_000]);
    long znodes = client(1).subtreeCount("/") + 1;
    CommandRun backup = asOperator(OK, "backup", url(1), "-");
    List<List<Long>> amounts = new ArrayList<>();

    SavedState.copy(
        new ByteArrayInputStream(backup.outBytes()),
        "the backup",
        OutputStream.nullOutputStream(),
        (phase, unit) -> (done, total) -> amounts.add(List.of(done, total)));

    assertThat(backup.err())
        .containsSubsequence("Waiting for a backup from " + url(1), "Receiving ");
    assertThat(amounts).hasSizeGreaterThan(2).endsWith(List.of(znodes, znodes));
    assertThat(amounts.get(0).get(0)).isLessThan(znodes);
  }

  @Test
  void restore_endsSessionsAndTakesItsMembersFromTheConfiguration() throws Exception {
    startEnsemble("old", 1);
    QuorateClient holder = client(1);
    CompletableFuture<SessionLoss> lost = new CompletableFuture<>();
    holder.onSessionLost(lost::complete);
    holder.create("/held", null, CreateMode.EPHEMERAL);
    long session = holder.sessionId();
    byte[] piped = asOperator(OK, "backup", url(1), "-").outBytes();
    stopAll();

    CommandRun restore =
        CommandRun.withInput(piped, "", "restore", "-", "--data-dir", path("new-1"));
    assertThat(restore.out()).contains("ended 1 sessions with 1 ephemeral znodes");
    startEnsemble("new", 2);

    lost.get(30, TimeUnit.SECONDS); // before the timeout of the session
    assertThat(holder.exists("/held")).isEmpty();
    assertThat(holder.sessionId()).isGreaterThan(session);
  }

  @Test
  void restore_refusesExistingDataAndDamagedBackups() throws Exception {
    startEnsemble("old", 1);
    client(1).create("/kept", "precious".getBytes(UTF_8));
    closeClients();
    String file = backup(1);

    assertThat(run(FAILED, "restore", file, "--data-dir", path("old-1")).err())
        .contains("in use by a running server");
    stopAll();
    assertThat(run(FAILED, "restore", file, "--data-dir", path("old-1")).err())
        .contains("contains the data of a server");
    run(OK, "diff", file, path("old-1"));

    byte[] bytes = Files.readAllBytes(Path.of(file));
    Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
    Files.write(directory.resolve("longer"), Arrays.copyOf(bytes, bytes.length + 1));
    Files.write(directory.resolve("empty"), new byte[0]);
    assertThat(damage(Path.of(file), "precious")).isTrue();
    for (String damaged : List.of(file, path("cut"), path("longer"), path("empty"))) {
      assertThat(run(FAILED, "restore", damaged, "--data-dir", path("new-1")).err())
          .contains(damaged + " is not an intact backup");
      run(ExitCodes.UNREADABLE, "diff", damaged, path("old-1"));
    }
    assertThat(directory.resolve("new-1")).doesNotExist();
  }

  @Test
  void backup_needsAnOperatorAndIsAudited() throws Exception {
    CertificateAuthority authority = new CertificateAuthority("CN=test");
    Path own = authority.issue(directory.resolve("tls"), "CN=server", "127.0.0.1");
    String ops = authority.issue(directory.resolve("ops"), "CN=ops").toString();
    String trust = own.resolve("ca.crt").toString();
    settings =
        settings.with(
            "tls.certificate", own.resolve("tls-combined.pem"),
            "tls.trust", own.resolve("ca.crt"),
            "auth.operators", "x509:CN=ops",
            "audit.file", directory.resolve("audit"));
    startEnsemble("old", 1);
    String url = url(1).replace("http", "https");
    Path file = Files.writeString(directory.resolve("backup"), "the previous backup");

    assertThat(run(FAILED, "backup", url, path("backup"), "--tls", trust).err())
        .contains("needs the role operator", "Log in with", "--token-file");
    assertThat(
            run(
                    FAILED,
                    "backup",
                    url,
                    path("backup"),
                    "--tls",
                    trust,
                    "--auth",
                    "password:ann:secret")
                .err())
        .contains("needs the role operator", "user:ann");
    assertThat(file).hasContent("the previous backup");
    assertThat(directory).isDirectoryNotContaining("glob:**.tmp");

    run(OK, "backup", url(2) + "," + url, path("backup"), "--tls", ops); // there is no server 2
    run(OK, "restore", path("backup"), "--dry-run");
    FileAssertions.assertPrivate(file);
    stopAll();
    assertThat(Files.readAllLines(directory.resolve("audit")))
        .filteredOn(line -> line.contains("\"operation\":\"backup\""))
        .satisfiesExactly(
            line -> assertThat(line).contains("user:ann", "no_auth"),
            line -> assertThat(line).contains("x509:CN=ops", "127.0.0.1", "\"ok\""));
  }

  @Tag("smoke")
  @Test
  void backup_hasAllAcknowledgedWritesAndNoStateThatDiffers() throws Exception {
    startEnsemble("old", 3);
    int leader = awaitEqualStates().replica().nodeId();
    QuorateServer follower = server(leader % 3 + 1);
    QuorateClient client = client(leader);
    client.create("/a", null);
    backup(follower.id()); // the follower knows now that its state agrees

    server(leader).peers().mute(follower.id(), true);
    long missed = client.create("/b", null).stat().czxid();
    CompletableFuture<CapturedState> behind = new CompletableFuture<>();
    follower.post(node -> node.backUp(behind));
    long askedNanos = System.nanoTime();
    Await.until(
        "a turn of the follower", () -> follower.status().more().atNanos() - askedNanos > 0);
    server(leader).peers().mute(follower.id(), false);
    try (CapturedState state = behind.get(30, TimeUnit.SECONDS)) {
      assertThat(state.meta().zxid()).isGreaterThanOrEqualTo(missed);
    }

    CompletableFuture<CapturedState> wrong = new CompletableFuture<>();
    long startedNanos = follower.status().more().startedNanos();
    awaitEqualStates();
    afterEntry =
        id -> {
          if (id == follower.id()) {
            afterEntry = any -> {};
            StateDefect.setData(follower, "/c", new byte[] {1});
            follower.post(node -> node.backUp(wrong));
          }
        };
    client.create("/c", null);
    Await.until("a rebuild", () -> follower.status().more().startedNanos() != startedNanos);
    assertThat(wrong).isNotDone();
  }

  @Test
  void diff_namesEachDifferenceInTheOrderOfTheTree() throws Exception {
    startEnsemble("old", 1);
    QuorateClient client = client(1);
    for (String path : List.of("/a", "/a/gone", "/a-b", "/acl", "/same")) {
      client.create(path, null);
    }
    String file = backup(1);
    client.delete("/a/gone", WriteOp.ANY_VERSION);
    client.create("/a/new", null);
    client.set("/a-b", "password".getBytes(UTF_8), WriteOp.ANY_VERSION);
    client.setAcl("/acl", Acl.READ_ONLY, WriteOp.ANY_VERSION);
    String session = Zxid.format(client.sessionId());

    assertThat(asOperator(FAILED, "diff", file, url(1)).out().lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("~ /a: cversion 1 -> 3, pzxid "),
            line -> assertThat(line).isEqualTo("- /a/gone"),
            line -> assertThat(line).isEqualTo("+ /a/new"),
            line -> assertThat(line).startsWith("~ /a-b: data, version 0 -> 1, mzxid "),
            line -> assertThat(line).isEqualTo("~ /acl: acl, aversion 0 -> 1"),
            line -> assertThat(line).isEqualTo("~ session " + session));
    closeClients();
    assertThat(run(ExitCodes.UNREADABLE, "diff", file, path("old-1")).err()).contains("in use");
    stopAll();
    assertThat(run(FAILED, "diff", path("old-1"), file).out())
        .contains("+ /a/gone", "+ session " + session);
  }
}
