package io.quorate.server.cli.backup;

import static io.quorate.server.cli.backup.BackupFixture.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.server.backup.Moment;
import io.quorate.server.backup.SavedState;
import io.quorate.server.backup.Survivors;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.file.SnapshotReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/** This build opens all that commit 8263a0f4e has stored. See the README beside the files. */
class Format1Test {
  private static final Duration WAIT = Duration.ofSeconds(30);

  private StoredFiles files;

  record Limits(int max) {}

  @BeforeEach
  void copy(@TempDir Path folder) throws IOException {
    files = new StoredFiles("1", folder);
  }

  @AfterEach
  void stop() {
    files.close();
    assertThat(files.faults).isEmpty();
  }

  private List<String> expected(String name) throws IOException {
    return Files.readAllLines(files.folder.resolve(name));
  }

  private SavedState backup() throws IOException {
    try (InputStream in = Files.newInputStream(files.folder.resolve("ensemble.backup"))) {
      return SavedState.read(in, "the backup");
    }
  }

  @Test
  void log_givesEachCommandItsOldOutcomeAndDigest() throws IOException {
    StateMachine state = new StateMachine();

    assertThat(StateListing.ofLog(files.folder.resolve("data"), state))
        .containsExactlyElementsOf(expected("log.txt"));
    assertThat(StateListing.of(state)).containsExactlyElementsOf(expected("state.txt"));
  }

  @Test
  void snapshotWithTheRestOfTheLog_givesTheWholeState() throws IOException {
    assertThat(run(ExitCodes.OK, "check", files.path("data")).out()).endsWith("sound\n");

    Survivors found = new Survivors(List.of(files.folder.resolve("data")), Moment.END, phase -> {});

    assertThat(StateListing.of(found.saved().state()))
        .containsExactlyElementsOf(expected("state.txt"));
  }

  @Test
  void backup_hasTheWholeState() throws IOException {
    assertThat(StateListing.of(backup().state())).containsExactlyElementsOf(expected("state.txt"));
  }

  /** The previous build must read what this one writes until an operator finalizes an upgrade. */
  @Test
  void commandsAndSnapshots_areWrittenWithTheOldBytes() throws IOException {
    for (LogEntry entry : StateListing.entriesIn(files.folder.resolve("data"))) {
      if (entry.kind() == EntryKind.COMMANDS) {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        CommandCodec.decode(entry.payload()).stream()
            .map(CommandCodec::encode)
            .forEach(written::writeBytes);
        assertThat(written.toByteArray()).isEqualTo(entry.payload());
      }
    }
    try (InputStream in = Files.newInputStream(files.folder.resolve("ensemble.backup"));
        StateView view = backup().state().view()) {
      Iterator<ByteBuffer> written = SnapshotCodec.blocks(view);
      assertThat(written.next()).isEqualTo(new SnapshotReader(in).next());
      assertThat(written).isExhausted();
    }
  }

  @Test
  void server_showsTheDataOfEachRecipe() throws InterruptedException {
    files.start("data");
    files.awaitServing();

    assertThat(files.run("locks /"))
        .containsPattern("/locks/invoice-7 .*billing-1")
        .containsPattern("/locks/catalog .*billing-1")
        .containsPattern("/pools/gpu .*billing-1")
        .containsPattern("/leaders/export .*billing-1")
        .contains("billing-3 [user:admin] is unhealthy: db: no connection");
    assertThat(files.run("job show /jobs/invoices"))
        .contains("paused", "2027-01-08T15:28:56Z 1 succeeded")
        .contains("2027-01-08T15:28:55Z 1 failed (IllegalStateException)");
    assertThat(files.run("partition list")).contains("s0 billing-2", "s3 billing-1");
    assertThat(files.run("service list"))
        .contains("east 10.0.0.7:8080 UP east 3 yes weight set by user:admin: small machine")
        .contains("west 10.0.0.8:8443 UP - 1 no drained by user:admin: heap dump")
        .contains("pay billing-1 [user:admin] 1");
    assertThat(files.run("config history /config"))
        .contains("(forced) By force", "(rollback) Undo release 2", "Zweites Limit für Köln");
    assertThat(files.run("config history /shop")).contains("7cc4b78bc7", "First values");
    assertThat(files.run("config policy /config/billing"))
        .contains("/config/billing 1,100% 1s yes all");
    assertThat(files.run("config status /config"))
        .contains("billing zone=a /config/billing/limits 5 applied")
        .contains("billing zone=b /config/billing/limits 5 trying rollout 9160b1b8")
        .contains("(Waits): waiting in stage 1 of 2");
    assertThat(files.run("tenant list")).containsPattern("reports .*user:ann");
    try (QuorateClient admin = files.admin();
        Quorate quorate =
            Quorate.on(admin).decryptWith(Secrets.read(files.folder.resolve("shop.key")))) {
      ConfigTree shop = quorate.configTree("/shop").start();
      shop.await(WAIT);
      assertThat(shop.get("shop.yml").orElseThrow()).contains("open-sesame");
      assertThatThrownBy(() -> admin.set("/config/billing/limits", new byte[1]))
          .isInstanceOf(ProtectedException.class);
    }
  }

  @Test
  void server_keepsLoginsAndPermissions() throws InterruptedException {
    files.start("data");
    files.awaitServing();

    try (QuorateClient ann = files.client().password("ann", "secret-of-ann").build()) {
      assertThat(ann.get("/late/private").data()).asString(UTF_8).isEqualTo("of ann");
      assertThatThrownBy(() -> ann.get("/early/closed")).isInstanceOf(NoAuthException.class);
    }
  }

  @Test
  void localCopies_startAProcessWithoutServers() throws InterruptedException {
    try (Quorate quorate =
        Quorate.connect("127.0.0.1:1").keepLocalCopy(files.folder.resolve("local-copy"))) {
      Config<Limits> limits = quorate.config("/config/billing/limits", Limits.class).start();
      ConfigTree tree = quorate.configTree("/config/billing").start();
      Discovery pay = quorate.discover("pay").start();
      limits.await(WAIT);
      tree.await(WAIT);
      pay.await(WAIT);

      assertThat(limits.get()).isEqualTo(new Limits(400));
      assertThat(tree.get("limits")).contains("{\"max\": 400}");
      for (int call = 0; call < 20; call++) { // the other instances are drained or missing
        assertThat(pay.<URI, RuntimeException>call(Instance::uri)).hasHost("10.0.0.7");
      }
    }
  }

  @Test
  void sqlFence_continuesInItsOldRows() throws Exception {
    SQLiteDataSource database = new SQLiteDataSource();
    database.setUrl("jdbc:sqlite:" + files.path("fence.sqlite"));
    FencedTransactions transactions = FencedTransactions.on(database);
    Map<String, Long> before = rowsOf(database);
    assertThat(before.get("/jobs/invoices/job-state"))
        .isEqualTo(Instant.parse("2027-01-08T15:28:56Z").toEpochMilli());
    files.start("new-data");

    CompletableFuture<Instant> committed = new CompletableFuture<>();
    try (QuorateClient admin = files.admin();
        Quorate quorate = Quorate.on(admin)) {
      for (String path : List.of("/locks/invoice-7", "/locks/Rechnung-ä-" + "x".repeat(260))) {
        try (Grant grant = quorate.lock(path).acquire(WAIT)) {
          transactions.run(grant, Connection::getAutoCommit);
        }
      }
      quorate
          .job(
              "/jobs/invoices",
              Duration.ofSeconds(1),
              ForkJoinPool.commonPool(),
              run -> {
                if (!committed.isDone()) {
                  transactions.run(run, Connection::getAutoCommit);
                  committed.complete(run.plannedTime());
                }
              })
          .start();
      committed.get();
    }

    Map<String, Long> after = rowsOf(database);
    assertThat(before).hasSize(4);
    before.forEach((key, token) -> assertThat(after.get(key)).as(key).isGreaterThan(token));
    assertThat(after.keySet())
        .filteredOn(key -> !before.containsKey(key))
        .allMatch(key -> key.matches("/jobs/invoices/job-(known|unknown|from-\\d|until-\\d)"));
    assertThat(after.get("/jobs/invoices/job-unknown"))
        .isEqualTo(before.get("/jobs/invoices/job-state"));
    assertThat(after.get("/jobs/invoices/job-state")).isEqualTo(committed.get().toEpochMilli());
  }

  private static Map<String, Long> rowsOf(SQLiteDataSource database) throws SQLException {
    Map<String, Long> rows = new TreeMap<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT path, token FROM quorate_fence WHERE path LIKE '/%'")) {
      while (row.next()) {
        rows.put(row.getString(1), row.getLong(2));
      }
    }
    return rows;
  }
}
