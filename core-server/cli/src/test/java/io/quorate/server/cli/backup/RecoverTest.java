package io.quorate.server.cli.backup;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.Survivors;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.PeerStatus;
import io.quorate.server.statemachine.Command;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.StorageOptions;
import io.quorate.server.transport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command {@code recover}, with real servers. */
@Tag("slow")
class RecoverTest extends BackupFixture {
  @Test
  void recover_warnsFirstAndThenFoundsAnEnsembleThatIgnoresSurvivors() throws Exception {
    settings = settings.with("snapshot.every.commands", "100");
    startEnsemble("old", 3);
    createMany(client(1), "/orders", 300);
    closeClients();
    Await.until("a snapshot", () -> server(3).status().replica().snapshotZxid() != Zxid.NONE);
    client(1).create("/after-the-snapshot", null);
    closeClients();
    NodeStatus survived = awaitEqualStates();
    assertThat(run(FAILED, "recover", path("old-3")).err()).contains("in use by a running server");
    stop(3);
    awaitEqualStates();
    long lastToken = client(1).create("/only-on-the-others", null).stat().czxid();
    closeClients();
    String newest = digestText(awaitEqualStates().digest());
    stopAll();

    assertThat(run(FAILED, "recover", path("old-3"), path("old-2")).out())
        .contains(newest, "are a majority");
    delete("old-1");
    delete("old-2");
    CommandRun warning = run(FAILED, "recover", path("old-3"), "--data-dir", path("new-1"));
    assertThat(warning.out())
        .contains(
            "WARNING",
            "Writes after " + Zxid.format(survived.appliedZxid()),
            "absent servers [1, 2]");
    assertThat(warning.err()).contains("--accept-data-loss");
    assertThat(directory.resolve("new-1")).doesNotExist();
    run(FAILED, "recover", path("old-3"), "--data-dir", path("old-3"), "--accept-data-loss");

    run(OK, "recover", path("old-3"), "--data-dir", path("new-1"), "--accept-data-loss");
    startEnsemble("new", 3);
    assertThat(awaitEqualStates().digest()).isEqualTo(survived.digest());

    stop(3);
    awaitEqualStates();
    start("old", 3);
    Await.until(
        "links with the survivor",
        () -> server(3).status().more().peers().stream().allMatch(PeerStatus::linkUp));
    assertThat(Zxid.epoch(client(1).create("/new", null).stat().czxid()))
        .isGreaterThan(Zxid.epoch(lastToken));
    backup(1); // takes a round of heartbeats
    assertThat(server(3).serves()).isFalse();
    assertThat(server(3).status().replica().epoch()).isLessThanOrEqualTo(Zxid.epoch(lastToken) + 1);
    closeClients();
    stopAll();
    assertThat(run(FAILED, "recover", path("old-3"), path("new-1")).err()).contains("one ensemble");
  }

  @Tag("smoke")
  @Test
  void at_returnsTheStateOfEachMoment() throws Exception {
    settings = settings.with("snapshot.every.commands", "100", "snapshots.kept", "100");
    startEnsemble("old", 3);
    QuorateClient client = client(1);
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

    TreeMap<Long, Long> digestByTime = new TreeMap<>();
    for (Map.Entry<Long, Applied> entry : applied.tailMap(first).entrySet()) {
      assertThat(recoverAt(FAILED, Zxid.format(entry.getKey())).out())
          .contains(digestText(entry.getValue().digest()));
      digestByTime.put(entry.getValue().timeMillis(), entry.getValue().digest());
    }
    digestByTime.forEach(
        (time, digest) ->
            assertThat(recoverAt(FAILED, Instant.ofEpochMilli(time).toString()).out())
                .contains(digestText(digest)));

    long insideAnEntry =
        created.stream().filter(zxid -> !applied.containsKey(zxid)).findFirst().orElseThrow();
    long later = created.size() - 1L - created.indexOf(insideAnEntry);
    assertThat(recoverAt(FAILED, Long.toString(insideAnEntry)).out())
        .contains(", " + (end.znodes() - later) + " znodes");

    assertThat(recoverAt(FAILED, "2001-01-01T00:00:00+01:00").err()).contains("found neither");
    recoverAt(ExitCodes.USAGE, "2026-03-01T14:30:00");

    String moment = Instant.ofEpochMilli(good.mtimeMillis()).toString();
    recoverAt(OK, moment, "--data-dir", path("new-1"), "--accept-data-loss");
    startEnsemble("new", 2);
    Znode recovered = client(2).get("/first");
    assertThat(recovered.data()).asString(UTF_8).isEqualTo("good");
    assertThat(recovered.stat()).isEqualTo(good);
  }

  private CommandRun recoverAt(int exitCode, String moment, String... options) {
    Stream<String> command =
        Stream.of("recover", path("old-1"), path("old-2"), path("old-3"), "--at", moment);
    return run(exitCode, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void damagedLog_isRecoveredUpToTheDamageWithAWarning() throws Exception {
    startEnsemble("old", 1);
    long damaged = client(1).create("/damaged-znode", null).stat().czxid();
    closeClients();
    stopAll();
    for (Path segment : segments("old-1")) {
      damage(segment, "/damaged-znode");
    }

    assertThat(run(FAILED, "recover", path("old-1")).out())
        .contains("state at " + Zxid.format(damaged - 1), "follow a damaged or missing entry");
    assertThat(Survivors.historyIn(directory.resolve("old-1"), Progress.NONE).isComplete())
        .isFalse();
  }

  @Test
  void olderLog_fillsAGap_butAddsNoDiscardedEntries() throws Exception {
    LogEntry first = session(0, Zxid.of(1, 1), "first");
    LogEntry gap = session(first.chainHash(), Zxid.of(1, 2), "in-the-gap");
    LogEntry shared = session(gap.chainHash(), Zxid.of(1, 3), "shared");
    writeLog(1, first, gap, shared, session(shared.chainHash(), Zxid.of(2, 1), "acknowledged"));
    writeLog(2, first, gap, shared, session(shared.chainHash(), Zxid.of(1, 4), "discarded"));
    for (Path segment : segments("old-1")) {
      damage(segment, "in-the-gap");
    }

    assertThat(run(FAILED, "recover", path("old-1"), path("old-2")).out())
        .contains("state at 0x200000001");
  }

  /** Follows the section of the runbook that the message names. */
  @Test
  void entryThatCannotBeApplied_isNamedAndLeftOutByRecover() throws Exception {
    startEnsemble("old", 1);
    long token = client(1).create("/kept", null).stat().czxid();
    closeClients();
    long before = awaitEqualStates().appliedZxid();
    stopAll();
    try (RealDisk disk = RealDisk.open(directory.resolve("old-1"));
        FileStorage storage =
            new FileStorage(disk, 1, new StorageOptions(1 << 16, 1), text -> {})) {
      storage.recover();
      LogEntry last = Objects.requireNonNull(lastApplied);
      byte[] unknownCommand = {1, 99};
      storage.append(
          List.of(
              LogEntry.following(
                  last.chainHash(),
                  before + 1,
                  last.timeMillis(),
                  EntryKind.COMMANDS,
                  unknownCommand)));
      storage.sync();
    }

    start("old", 1);
    Await.until("the server to stop", () -> !faults.isEmpty());
    String message = faults.remove(0);
    stopAll();

    String section = "An entry cannot be applied";
    String at = Zxid.format(before);
    assertThat(message)
        .contains("entry " + Zxid.format(before + 1), "state before it is " + at, section);
    assertThat(Files.readString(Path.of("../../docs/operations/runbook.md")))
        .contains("## " + section, "quorate recover old-data --at 0x");
    assertThat(run(FAILED, "recover", path("old-1")).err()).contains("--at " + at);
    assertThat(run(FAILED, "recover", path("old-1"), "--at", at).out())
        .contains("state at " + at, "--at leaves them out");
    run(
        OK,
        "recover",
        path("old-1"),
        "--at",
        at,
        "--data-dir",
        path("new-1"),
        "--accept-data-loss");
    startEnsemble("new", 1);
    assertThat(client(1).exists("/kept")).isPresent();
    assertThat(client(1).create("/new", null).stat().czxid()).isGreaterThan(token);
  }

  private static LogEntry session(long previousHash, long zxid, String name) {
    byte[] command =
        CommandCodec.encode(new Command.OpenSession(1, zxid, new byte[32], 10_000, name));
    return LogEntry.following(previousHash, zxid, 1, EntryKind.COMMANDS, command);
  }

  private void writeLog(int id, LogEntry... entries) throws Exception {
    try (RealDisk disk = RealDisk.open(directory.resolve("old-" + id));
        FileStorage storage =
            new FileStorage(disk, id, new StorageOptions(1 << 16, 1), text -> {})) {
      storage.recover();
      storage.saveHardState(new HardState(77, id, 2, 0, null));
      storage.append(List.of(entries));
      storage.sync();
    }
  }
}
