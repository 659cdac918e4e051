package io.quorate.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.RealClock;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.TestMove;
import io.quorate.server.statemachine.UsualWrite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: the journal has each change with its operation, and keeps only what has a reader. */
class JournalRecorderTest {
  @TempDir private Path directory;

  /** Applies one transaction with these settings. Returns the journal, oldest entry first. */
  private static List<JournalEntry> recorded(Object... settings) {
    WriteOp multi =
        new WriteOp.Multi(
            List.of(
                new WriteOp.Create("/a", new byte[] {1}, CreateMode.PERSISTENT),
                new WriteOp.CheckVersion("/a", 0),
                new WriteOp.SetExpiry("/a", 1_000),
                new WriteOp.SetData("/a", new byte[] {2, 3}, -1),
                new WriteOp.Delete("/a", -1),
                new WriteOp.CheckVersion("/", -1)));
    return recordedOf(multi, settings);
  }

  private static List<JournalEntry> recordedOf(WriteOp multi, Object... settings) {
    StateMachine state = new StateMachine();
    state.apply(1, 1, new Command.OpenSession(1, 1, new byte[32], 5_000, "app"));
    Command write = UsualWrite.of(1, 1, 1, 0, multi);
    try (JournalRecorder recorder =
        new JournalRecorder(ServerConfig.of(settings), new RealClock())) {
      recorder.commandApplying(write, state);
      recorder.commandApplied(2, 2, write, state.apply(2, 2, write));
      List<JournalEntry> entries =
          new ArrayList<>(recorder.journal().newestFirst(path -> true).toList());
      Collections.reverse(entries);
      return entries;
    }
  }

  @Test
  void console_getsTheDataBeforeAndAfterEachOperation() {
    assertThat(recorded("admin.port", 0))
        .extracting(
            JournalEntry::operation,
            entry -> entry.change().type(),
            entry -> entry.change().before(),
            entry -> entry.change().after())
        .containsExactly(
            tuple("create", WatchEvent.Type.NODE_CREATED, new byte[0], new byte[] {1}),
            tuple("setExpiry", null, null, null),
            tuple("set", WatchEvent.Type.NODE_DATA_CHANGED, new byte[] {1}, new byte[] {2, 3}),
            tuple("delete", WatchEvent.Type.NODE_DELETED, new byte[] {2, 3}, new byte[0]));
  }

  @Test
  void auditLogAlone_getsAllOperationsInOrder_withoutData() {
    Path file = directory.resolve("audit.log");

    assertThat(recorded("admin.port", "off", "audit.file", file, "audit.reads", "on"))
        .allMatch(entry -> entry.change() == null)
        .extracting(JournalEntry::operation)
        .containsExactly("create", "check", "setExpiry", "set", "delete", "check");
  }

  @Test
  void label_hasALineOfItsOwn_evenIfItsTransactionFails() {
    WriteOp multi =
        new WriteOp.Multi(
            List.of(new WriteOp.Label("/l", "break", "token 7"), new WriteOp.Delete("/l/a", -1)));

    assertThat(recordedOf(multi, "audit.file", directory.resolve("audit.log")).get(0))
        .extracting(
            JournalEntry::operation, JournalEntry::path, JournalEntry::result, JournalEntry::detail)
        .containsExactly("label", "/l", "multi_aborted", "break: token 7");
  }

  @Test
  void emptyWritesForTokens_giveOneLinePerSecond_andOnlyWithAuditedReads() {
    for (String reads : List.of("off", "on")) {
      StateMachine state = new StateMachine();
      state.apply(1, 1, new Command.OpenSession(1, 1, new byte[32], 5_000, "app"));
      WriteOp empty = new WriteOp.Multi(List.of(new WriteOp.CheckVersion("/", -1)));
      ServerConfig config =
          ServerConfig.of("audit.file", directory.resolve(reads), "audit.reads", reads);
      try (JournalRecorder recorder = new JournalRecorder(config, new RealClock())) {
        for (long zxid = 2; zxid < 200; zxid++) {
          Command write = UsualWrite.of(1, 1, zxid - 1, zxid - 2, empty);
          recorder.commandApplied(zxid, 10 * zxid, write, state.apply(zxid, 10 * zxid, write));
        }

        assertThat(recorder.journal().newestFirst(path -> true))
            .hasSize(reads.equals("on") ? 2 : 0);
      }
    }
  }

  @Test
  void createdParents_haveEntriesOfTheirOwn_withoutTheDataAndListOfTheChild() {
    WriteOp multi =
        new WriteOp.Multi(
            List.of(
                new WriteOp.Create("/a/b/c", new byte[] {1}, CreateMode.PERSISTENT, Acl.OPEN, 0, 0)
                    .withParents(2),
                new WriteOp.Delete("/a/b/c", -1)));

    assertThat(recordedOf(multi, "admin.port", 0, "audit.file", directory.resolve("audit.log")))
        .extracting(
            JournalEntry::operation,
            JournalEntry::path,
            JournalEntry::acl,
            entry -> entry.change().after())
        .containsExactly(
            tuple("create", "/a", List.of(), new byte[0]),
            tuple("create", "/a/b", List.of(), new byte[0]),
            tuple("create", "/a/b/c", Acl.OPEN, new byte[] {1}),
            tuple("delete", "/a/b/c", List.of(), new byte[0]));
  }

  @Test
  void move_isADeleteAndACreate_andHasNoLineIfItMovesNothing() {
    WriteOp multi =
        new WriteOp.Multi(
            List.of(
                new WriteOp.Create("/a", null, CreateMode.PERSISTENT),
                new WriteOp.CreateStamped("/a/{time}", new byte[] {1}, 0, 0),
                TestMove.of("/a", "/").rename(12, "x").marker(Marker.CLAIMING, "/m").build(),
                TestMove.of("/a", "/").build(),
                TestMove.of("/a", "/").marker(Marker.PASSING, "/m").build()));

    assertThat(recordedOf(multi, "admin.port", 0, "audit.file", directory.resolve("audit.log")))
        .extracting(JournalEntry::operation, JournalEntry::path, entry -> entry.change().after())
        .containsExactly(
            tuple("create", "/a", new byte[0]),
            tuple("create", "/a/0000000000002", new byte[] {1}),
            tuple("delete", "/a/0000000000002", new byte[0]),
            tuple("create", "/x2", new byte[] {1}),
            tuple("create", "/m", new byte[0]),
            tuple("delete", "/m", new byte[0]));
  }

  @Test
  void withoutAReader_nothingIsRecorded() {
    assertThat(recorded("admin.port", "off")).isEmpty();
  }
}
