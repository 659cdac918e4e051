package io.quorate.server.cli.backup;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.atomic.IdAllocator;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.server.QuorateServer;
import io.quorate.server.backup.SavedState;
import io.quorate.server.backup.ServerHistory;
import io.quorate.server.backup.Survivors;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.FileAssertions;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.node.CapturedState;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.transport.Await;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands {@code backup} and {@code restore}, with real servers. */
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
        .contains(digestText(before.digest()), "The backup ends at 0x")
        .containsPattern("fencing tokens are greater than \\d+\\.");
    assertThat(restore.err().lines())
        .contains("Reading " + file + "...", "Writing " + path("old-1") + "...");
    NodeStatus after = awaitEqualStates();
    assertThat(after.digest()).isEqualTo(before.digest());
    assertThat(Zxid.epoch(after.appliedZxid())).isGreaterThan(Zxid.epoch(lastToken));
    assertThat(run(OK, "restore", backup(3), "--dry-run").out())
        .contains(digestText(before.digest()));
    assertThat(client(3).exists("/later")).isEmpty();
    Releases restored = new Releases(client(3), "/config");
    assertThat(restored.list()).containsExactly(second, first);
    assertThat(restored.rollbackTo(1).publish()).map(Release::number).contains(3L);
  }

  @Test
  void backup_namesItsPhases() throws Exception {
    startEnsemble("old", 1);

    CommandRun backup = asOperator(OK, "backup", url(1), "-");

    assertThat(backup.err())
        .containsSubsequence("Waiting for a backup from " + url(1), "Receiving ");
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
  void idsThatTheBackupHasMissed_doNotRepeat() throws Exception {
    startEnsemble("old", 1);
    Quorate old = Quorate.on(client(1));
    IdAllocator kept = old.ids("/ids/orders", 1);
    assertThat(kept.next()).isEqualTo(1);
    String file = backup(1);
    long missedOrder = kept.next();
    long missedInvoice = old.ids("/ids/invoices", 1).next();
    closeClients();
    stopAll();

    run(OK, "restore", file, "--data-dir", path("new-1"));
    startEnsemble("new", 1);

    Quorate restored = Quorate.on(client(1));
    long order = restored.ids("/ids/orders", 1).next();
    assertThat(order).isGreaterThan(missedOrder);
    assertThat(restored.ids("/ids/orders", 1).next()).isEqualTo(order + 1);
    assertThat(restored.ids("/ids/invoices", 1).next()).isGreaterThan(missedInvoice);
  }

  /** The backup has the very version of the znode that the waiting write expects. */
  @Test
  void idThatWaitsDuringARestore_doesNotRepeat() throws Exception {
    startEnsemble("old", 1);
    IdAllocator kept = Quorate.on(client(1)).ids("/ids/orders", 1);
    kept.next();
    String file = backup(1);
    long missed = Quorate.on(client(1)).ids("/ids/orders", 1).next();
    stopAll();
    run(OK, "restore", file, "--data-dir", path("new-1"));

    CompletableFuture<Long> waiting = kept.nextAsync();
    startEnsemble("new", 1);

    assertThat(waiting.get(30, TimeUnit.SECONDS)).isGreaterThan(missed);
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
    ServerHistory kept = Survivors.historyIn(directory.resolve("old-1"), Progress.NONE);
    assertThat(kept.isComplete()).isTrue();
    assertThat(run(OK, "restore", file, "--dry-run").out())
        .contains(digestText(kept.state().digest()));

    byte[] bytes = Files.readAllBytes(Path.of(file));
    Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
    Files.write(directory.resolve("longer"), Arrays.copyOf(bytes, bytes.length + 1));
    Files.write(directory.resolve("empty"), new byte[0]);
    assertThat(damage(Path.of(file), "precious")).isTrue();
    for (String damaged : List.of(file, path("cut"), path("longer"), path("empty"))) {
      assertThat(run(FAILED, "restore", damaged, "--data-dir", path("new-1")).err())
          .contains(damaged + " is not an intact backup");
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
  void downloadThatIsNotConfirmed_doesNotCountAsABackup() throws Exception {
    startEnsemble("old", 1);
    Await.until(
        "the first entry, which raises the version",
        () -> server(1).status().more().stateVersion() == StateMachine.VERSION);
    Path lastBackup = directory.resolve("old-1").resolve("last-backup");
    URLConnection download = URI.create(url(1) + "/backup").toURL().openConnection();
    download.setRequestProperty("Authorization", "Bearer secret-of-ops");
    try (InputStream in = download.getInputStream()) {
      assertThat(SavedState.read(in, "the download").state().digest())
          .isEqualTo(awaitEqualStates().digest());
    }
    assertThat(lastBackup).doesNotExist();

    backup(1);
    assertThat(lastBackup).exists();
  }
}
