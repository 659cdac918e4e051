package io.quorate.server.cli.backup;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.LogLines;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.LogArchive;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.file.ArchiveWriter;
import io.quorate.server.storage.file.StorageOptions;
import io.quorate.server.transport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log archive and {@code restore --at}, with real servers. */
@Tag("slow")
class PointInTimeTest extends BackupFixture {
  private CommandRun dryRun(int exitCode, String... options) {
    Stream<String> command =
        Stream.of("restore", path("backup"), "--dry-run", "--archive", path("archive"));
    return run(exitCode, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private void startWithArchive(String name, int count) {
    settings = settings.with("log.archive.dir", directory.resolve("archive"));
    startEnsemble(name, count);
  }

  private void awaitArchived() {
    String end = "state at " + Zxid.format(awaitEqualStates().appliedZxid());
    Await.until(
        "the archive to have all entries",
        () ->
            CommandRun.of("", "restore", path("backup"), "--dry-run", "--archive", path("archive"))
                .out()
                .contains(end));
  }

  @Tag("smoke")
  @Test
  void at_returnsTheStateOfEachMoment() throws Exception {
    settings = settings.with("snapshot.every.commands", "100");
    startWithArchive("old", 3);
    QuorateClient client = client(1);
    client.create("/load", null);
    CompletableFuture<String> underLoad = CompletableFuture.supplyAsync(() -> backup(2));
    do {
      client.set("/load", new byte[1], WriteOp.ANY_VERSION);
    } while (!underLoad.isDone());
    String file = underLoad.get();
    long first = client.create("/first", null).stat().czxid();
    List<Long> created = createMany(client, "/orders", 300);
    closeClients();

    // A new leader and a restart add entries without commands.
    int former = awaitEqualStates().replica().nodeId();
    stop(former);
    awaitEqualStates();
    start("old", former);
    awaitEqualStates();
    client = client(1);
    ZnodeStat good = client.set("/first", "good".getBytes(UTF_8), WriteOp.ANY_VERSION);
    Await.until("the next millisecond", () -> System.currentTimeMillis() > good.mtimeMillis() + 1);
    client.set("/first", "bad".getBytes(UTF_8), WriteOp.ANY_VERSION);
    closeClients();
    NodeStatus end = awaitEqualStates();
    stopAll();
    for (int id = 1; id <= 3; id++) {
      delete("old-" + id);
    }

    TreeMap<Long, Long> digestByTime = new TreeMap<>();
    for (Map.Entry<Long, Applied> entry : applied.tailMap(first).entrySet()) {
      assertThat(dryRun(OK, "--at", Zxid.format(entry.getKey())).out())
          .contains(digestText(entry.getValue().digest()));
      digestByTime.put(entry.getValue().timeMillis(), entry.getValue().digest());
    }
    digestByTime.forEach(
        (time, digest) ->
            assertThat(dryRun(OK, "--at", Instant.ofEpochMilli(time).toString()).out())
                .contains(digestText(digest)));
    assertThat(dryRun(OK).out()).contains(digestText(end.digest()));

    long insideAnEntry =
        created.stream().filter(zxid -> !applied.containsKey(zxid)).findFirst().orElseThrow();
    long later = created.size() - 1L - created.indexOf(insideAnEntry);
    assertThat(dryRun(OK, "--at", Long.toString(insideAnEntry)).out())
        .contains(", " + (end.znodes() - later) + " znodes");

    assertThat(dryRun(FAILED, "--at", "2001-01-01T00:00:00+01:00").err())
        .contains("before the backup");
    assertThat(dryRun(FAILED, "--at", Zxid.format(applied.lastKey() + 1)).err())
        .contains("entries end at " + Zxid.format(applied.lastKey()));
    dryRun(ExitCodes.USAGE, "--at", "2026-03-01T14:30:00");

    String moment = Instant.ofEpochMilli(good.mtimeMillis()).toString();
    run(
        OK,
        "restore",
        file,
        "--archive",
        path("archive"),
        "--at",
        moment,
        "--data-dir",
        path("new-1"));
    startEnsemble("new", 2);
    Znode restored = client(2).get("/first");
    assertThat(restored.data()).asString(UTF_8).isEqualTo("good");
    assertThat(restored.stat()).isEqualTo(good);

    // The new ensemble shares the archive, and its entries never follow the old backup.
    closeClients();
    stopAll();
    assertThat(dryRun(OK).out()).contains(digestText(end.digest()));
  }

  @Test
  void gapOrDamage_isFilledByAnotherServerOrRefused() throws Exception {
    startWithArchive("old", 2);
    backup(1);
    createMany(client(1), "/orders", 300);
    long last = client(1).create("/the-last-znode", null).stat().czxid();
    closeClients();
    String digest = digestText(awaitEqualStates().digest());
    stopAll();
    Map<Boolean, List<Path>> ofFirst =
        segments("archive").stream()
            .collect(Collectors.partitioningBy(file -> file.toString().contains("server-1")));
    List<Path> one = Objects.requireNonNull(ofFirst.get(true));
    List<Path> two = Objects.requireNonNull(ofFirst.get(false));

    for (Path segment : one) {
      damage(segment, "/the-last-znode");
    }
    assertThat(dryRun(OK).out()).contains(digest);
    for (Path segment : two) {
      damage(segment, "/the-last-znode");
    }
    assertThat(dryRun(FAILED).err())
        .contains("missing or damaged", "--at " + Zxid.format(last - 1));

    Files.delete(one.get(1));
    dryRun(OK, "--at", Zxid.format(last - 1));
    Files.delete(two.get(1));
    assertThat(dryRun(FAILED, "--at", Zxid.format(last - 1)).err()).contains("missing or damaged");

    for (Path segment : segments("archive")) {
      Files.delete(segment);
    }
    assertThat(dryRun(FAILED).err()).contains("Expected log segments");
  }

  @Test
  void archiveThatFailsOrIsDeleted_catchesUp() throws Exception {
    Path obstacle = Files.createFile(directory.resolve("archive"));
    startWithArchive("old", 1);
    backup(1);
    createMany(client(1), "/during", 100);

    Files.delete(obstacle);
    awaitArchived();
    Files.move(directory.resolve("archive"), directory.resolve("gone"));
    client(1).create("/after", null);
    awaitArchived();
  }

  @Test
  void serverThatReceivesASnapshot_continuesItsArchive() throws Exception {
    settings =
        settings.with(
            "snapshot.every.commands", "100", "snapshots.kept", "1", "log.kept.bytes", "0B");
    startEnsemble("old", 3);
    stop(3);
    settings = settings.with("log.archive.dir", directory.resolve("archive"));
    start("old", 3); // only this server archives
    long archived = awaitEqualStates().appliedZxid();
    stop(3);
    int leader = awaitEqualStates().replica().nodeId();
    createMany(client(leader), "/missed", 400);
    Await.until("a purge", () -> server(leader).status().replica().snapshotZxid() > archived + 200);

    try (LogLines log = new LogLines(LogArchive.class)) {
      start("old", 3);
      awaitEqualStates();
      backup(3);
      client(3).create("/after", null);
      awaitArchived();
      assertThat(log.lines("WARN The log archive lacks the entries after")).hasSize(1);
    }
    assertThat(directory.resolve("old-3").resolve("history-1")).doesNotExist();
  }

  @Test
  void entriesThatAreNotAppliedYet_areNotArchived() throws Exception {
    startEnsemble("old", 1);
    backup(1);
    QuorateClient client = client(1);
    long zxid = client.create("/applied", null).stat().czxid();
    client.create("/only-in-the-log", null);
    closeClients();
    stopAll();

    try (ArchiveWriter writer =
        ArchiveWriter.open(
            directory.resolve("old-1"),
            directory.resolve("archive"),
            StorageOptions.DEFAULT,
            gap -> {})) {
      while (writer.copyUpTo(zxid)) {
        continue;
      }
    }
    assertThat(dryRun(OK).out()).contains("state at " + Zxid.format(zxid));
  }
}
