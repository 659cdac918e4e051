package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.TreeView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bounds of the history, and its place in the replicated state. */
class HistoryTest {
  private final Subject subject = new Subject();

  private static WriteOp release(String path) {
    return new WriteOp.KeepHistory(path, 0, -1, -1);
  }

  private WriteOp write(String path, int bytes) {
    return subject.stat(path) == null
        ? new WriteOp.Create(path, new byte[bytes], CreateMode.PERSISTENT).withParents(9)
        : new WriteOp.SetData(path, new byte[bytes], -1);
  }

  private long publish(String path, int bytes) {
    OpResult.MultiDone done = (OpResult.MultiDone) subject.multi(release(path), write(path, bytes));
    return ((OpResult.Recorded) done.results().get(0)).number();
  }

  private List<HistoryEntry> entries(String path) {
    List<HistoryEntry> all = new ArrayList<>();
    String from = "";
    do {
      OpResult.HistoryPage page =
          (OpResult.HistoryPage) subject.machine.read(new ReadOp.History(path, from, 1_000));
      all.addAll(page.entries());
      from = page.nextKey();
    } while (!from.isEmpty());
    return all;
  }

  private void assertSurvivesASnapshot() {
    StateMachine loaded = HistoryFuzzTest.copy(subject.machine);
    assertThat(loaded.digestAnew()).isEqualTo(subject.machine.digest());
    assertThat(loaded.stateBytes()).isEqualTo(subject.machine.stateBytes());
    assertThat(HistoryStore.weight(loaded.history.tree.at("/")))
        .isEqualTo(HistoryStore.weight(subject.machine.history.tree.at("/")));
  }

  /** apolloconfig/apollo#3208 and #5531: the history grows without a limit. */
  @Test
  void oneValue_isBoundedInCountAndBytes() {
    IntStream.range(0, 150).forEach(i -> publish("/c/busy", 1));
    IntStream.range(0, 6).forEach(i -> publish("/c/large", DataLimits.DATA_BYTES_MAX));

    assertThat(entries("/c/busy")).hasSize(100);
    assertThat(entries("/c/large")).hasSize(3);
    assertThat(Subject.code(subject.machine.read(new ReadOp.ValueAt("/c/busy", 49))))
        .isEqualTo(ErrorCode.NO_NODE);
    assertThat(subject.machine.read(new ReadOp.ValueAt("/c/busy", 50)).stat().version())
        .isEqualTo(49);
    assertSurvivesASnapshot();
  }

  /** apolloconfig/apollo#5260: frequent releases push the useful ones out. */
  @Test
  void floodInOneFolder_isBounded_andSparesTheOthers() {
    IntStream.range(0, 20).forEach(i -> publish("/c/quiet", 10_000));
    for (int i = 0; i < 600; i++) {
      publish("/c/flood/" + i, 100_000);
      subject.write(new WriteOp.Delete("/c/flood/" + i, -1));
      assertThat(subject.machine.history.bytes()).isLessThan(HistoryStore.BYTES_MAX);
    }

    assertThat(entries("/c/quiet")).hasSize(20);
    for (int i = 0; i < 600; i++) {
      OpResult old = subject.machine.read(new ReadOp.ValueAt("/c/flood/" + i, 21 + 2L * i));
      assertThat(old instanceof OpResult.Failure || old.stat().dataLength() == 100_000)
          .as("a dropped value never looks like a missing one")
          .isTrue();
    }
    assertThat(publish("/c/quiet", 1)).isEqualTo(1_221);
    assertSurvivesASnapshot();
  }

  /** All clients wait while the history drops changes. */
  @Test
  void fullHistory_losesLittleInOneStep() {
    long largestLoss = 0;
    for (int i = 0; i < 25_000; i++) {
      long before = HistoryStore.weight(subject.machine.history.tree.at("/"));
      publish("/c/" + i, 1);
      largestLoss =
          Math.max(largestLoss, before - HistoryStore.weight(subject.machine.history.tree.at("/")));
    }

    assertThat(largestLoss).isBetween(1L << 20, 3L << 20);
  }

  @Test
  void evictedFolder_stillFailsOldConditions_andHidesPurgedData() {
    long stale = publish("/c/app/a", 1_000_000);
    long leaked = subject.zxid();
    publish("/c/app/a", 1_000_000);
    subject.multi(new WriteOp.PurgeHistory("/c/app/a"));
    subject.write(new WriteOp.Delete("/c/app/a", -1));
    IntStream.range(0, 160).forEach(i -> publish("/c/" + i / 2, 500_000));
    assertThat(entries("/c/app")).isEmpty();

    OpResult late =
        subject.multi(new WriteOp.KeepHistory("/c/app", 0, stale, -1), write("/c/app/b", 1));

    assertThat(Subject.code(late)).isEqualTo(ErrorCode.BAD_VERSION);
    try (StateView view = subject.machine.view()) {
      assertThat(view.withholds("/c/app/a", leaked, acl -> true)).isTrue();
    }
    publish("/c/app/a", 1);
    try (StateView view = subject.machine.view()) {
      assertThat(view.withholds("/c/app/a", leaked, acl -> true)).isTrue();
      assertThat(view.withholds("/c/app/a", subject.zxid(), acl -> true)).isFalse();
    }
  }

  @Test
  void releaseThatRecordsNothing_hasNoNumber() {
    subject.create("/ephemeral", CreateMode.EPHEMERAL);

    publish("/c", 1);

    assertThat(publish("/ephemeral", 1)).isZero();
    assertThat(((OpResult.Recorded) subject.write(release("/c"))).number()).isZero();
  }

  @Test
  void pages_haveEachChangeOnce() {
    List<String> keys =
        IntStream.range(0, 900).mapToObj(i -> i % 7 + (i % 2 == 0 ? "/" : "-") + i).toList();
    keys.forEach(key -> publish("/c/" + key, 1));

    assertThat(entries("/c").stream().map(HistoryEntry::key).sorted().toList())
        .isEqualTo(keys.stream().sorted().toList());
  }

  @Test
  void refusedWrites_leaveNoTrace() {
    publish("/c/a", 1);
    long digest = subject.machine.history.tree.digest();
    WriteOp set = write("/c/a", 2);

    assertThat(
            List.of(
                subject.multi(
                    release("/c"),
                    set,
                    new WriteOp.PurgeHistory("/c/a"),
                    new WriteOp.Delete("/none", -1)),
                subject.multi(new WriteOp.KeepHistory("/c", 0, 0, -1), set),
                subject.writeAboveCeiling(
                    new WriteOp.Multi(List.of(release("/c"), write("/c/b", 1)))),
                subject.multi(release("/c"), release("/c"), set),
                subject.multi(release("/"), set),
                subject.multi(new WriteOp.Label("/c", "a", "x".repeat(2_049)), set)))
        .map(Subject::code)
        .containsExactly(
            ErrorCode.NO_NODE,
            ErrorCode.BAD_VERSION,
            ErrorCode.OVERLOADED,
            ErrorCode.BAD_ARGUMENTS,
            ErrorCode.BAD_ARGUMENTS,
            ErrorCode.BAD_ARGUMENTS);
    assertThat(subject.machine.history.tree.digest()).isEqualTo(digest);
  }

  @Test
  void repeatedRequest_makesOneRelease() {
    long session = subject.open();
    WriteOp op = new WriteOp.Multi(List.of(release("/c"), write("/c/a", 1)));

    assertThat(subject.writeAs(session, 1, op)).isEqualTo(subject.writeAs(session, 1, op));
    assertThat(entries("/c")).hasSize(1);
  }

  @Test
  void watchesAndQuotas_doNotNoticeTheHistory() {
    publish("/config/a", 1);
    publish("/config/a", 1);

    assertThat(subject.events()).map(AppliedChange::path).containsExactly("/config/a");
    assertThat(subject.machine.tree.sizesAlong("/config")).endsWith(new TreeView.Size(2, 1, 0));
  }

  @Test
  void noName_turnsAHistoryOn() {
    publish("/config/a", 1);
    subject.write(write("/config/users/alice", 1));
    subject.write(new WriteOp.Delete("/config/users/alice", -1));

    assertThat(entries("/config")).map(HistoryEntry::key).containsExactly("a");
  }

  @Test
  void newFolders_getAHistory_upToTheStatedLevel() {
    subject.multi(new WriteOp.KeepHistory("/a/b/c", 2, -1, -1), write("/a/b/c/d/e", 1));

    assertThat(List.of("/a/x", "/a/b/x", "/a/b/c/d/x"))
        .map(subject.machine::keepsHistoryOf)
        .containsExactly(false, true, true);
  }

  @Test
  void flood_turnsNoHistoryOff_andLeavesNoMarkOfADeletedZnode() {
    publish("/c/kept", 1_000_000);
    publish("/c/kept", 1);
    publish("/c/gone", 1_000_000);
    subject.write(new WriteOp.Delete("/c/gone", -1));
    subject.write(new WriteOp.Create("/c/empty", null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.StartHistory("/c/empty"));
    subject.write(new WriteOp.Delete("/c/empty", -1));

    IntStream.range(0, 160).forEach(i -> publish("/c/" + i / 2, 500_000));

    assertThat(entries("/c/kept")).isEmpty();
    assertThat(List.of("/c/kept", "/c/gone", "/c/empty"))
        .map(subject.machine::keepsHistoryOf)
        .containsExactly(true, false, false);
    assertSurvivesASnapshot();
  }

  @Test
  void author_separatesVerifiedNamesFromClaims() {
    Identity claim = Identity.digest("boss", "secret");
    publish("/c", 1);
    subject.write(List.of(claim, new Identity(Identity.USER, "ann")), write("/c", 1));
    subject.write(List.of(claim, Identity.digest("password".getBytes(UTF_8))), write("/c", 1));

    assertThat(entries("/c"))
        .map(HistoryEntry::author)
        .containsExactly("unauthenticated digest:boss:x", "user:ann", "unauthenticated");
  }

  @Test
  void purge_needsThePermission_alsoAfterADeletionInItsTransaction() {
    publish("/c/a", 1);
    subject.write(new WriteOp.SetAcl("/c/a", Acl.CLOSED, -1));

    OpResult result =
        subject.multi(new WriteOp.Delete("/c/a", -1), new WriteOp.PurgeHistory("/c/a"));

    assertThat(Subject.code(result)).isEqualTo(ErrorCode.NO_AUTH);
  }

  @Test
  void pathsThatImitateTheStore_areOrdinaryZnodes_unlessTheyNeedAHistory() {
    String version = HistoryStore.versionOf("/c/a", publish("/c/a", 1));
    String path = version.substring(HistoryStore.TOP.length()) + HistoryStore.DATA;

    assertThat(subject.write(write(path, 1))).isInstanceOf(OpResult.Created.class);
    subject.write(new WriteOp.StartHistory("/c"));
    assertThat(Subject.code(subject.write(write(path, 2)))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(entries("/c")).hasSize(1);
  }

  @Test
  void journal_hidesCopies_alsoAfterTheirChangeHasLeftTheHistory() {
    List<String> paths = List.of("/c/purged", "/c/restricted", "/c/open");
    long before = subject.zxid();
    paths.forEach(path -> publish(path, 1));
    subject.multi(
        new WriteOp.PurgeHistory("/c/purged"),
        new WriteOp.SetAcl("/c/restricted", Acl.CLOSED, -1),
        new WriteOp.Delete("/c/restricted", -1),
        new WriteOp.Delete("/c/open", -1));
    long after = subject.zxid() + 1;
    IntStream.range(0, 110).forEach(i -> paths.forEach(path -> publish(path, 1)));

    try (StateView view = subject.machine.view()) {
      assertThat(paths)
          .noneMatch(path -> view.withholds(path, after, Acl.OPEN::equals))
          .map(path -> view.withholds(path, before, Acl.OPEN::equals))
          .containsExactly(true, true, false);
    }
    assertSurvivesASnapshot();
  }

  @Test
  void journal_learnsWhichCopiesToHide() {
    publish("/c/restricted", 1);
    long first = subject.zxid();
    publish("/c/purged", 1);
    subject.multi(
        new WriteOp.SetAcl("/c/restricted", Acl.CLOSED, -1),
        new WriteOp.Delete("/c/restricted", -1),
        new WriteOp.PurgeHistory("/c/purged"));

    try (StateView view = subject.machine.view()) {
      assertThat(view.withholds("/c/restricted", first, Acl.OPEN::equals)).isTrue();
      assertThat(view.withholds("/c/restricted", first, acl -> true)).isFalse();
      assertThat(view.withholds("/c/purged", first + 1, acl -> true)).isTrue();
    }
    assertSurvivesASnapshot();
  }

  @Test
  void olderValue_whosePathNoHistoryCanRecord_canOnlyBeDeleted() {
    String path = "/a/" + "n".repeat(DataLimits.HISTORY_PATH_CHARS_MAX);
    subject.write(write(path, 1));
    subject.write(new WriteOp.StartHistory("/a"));

    assertThat(Subject.code(subject.write(write(path, 2)))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(subject.write(new WriteOp.Delete(path, -1))).isInstanceOf(OpResult.Deleted.class);
  }

  @Test
  void largeValuesOfANeighbour_costNoOldDataInASweep() {
    List<String> paths = new ArrayList<>();
    IntStream.range(0, 9).forEach(i -> paths.add("/large/" + i));
    paths.add("/small/value");
    for (String path : paths) {
      publish(path, path.startsWith("/large") ? 1_000_000 : 1);
      subject.write(new WriteOp.SetExpiry(path, 1));
    }
    subject.laterMillis += 10_000;

    for (int i = 0; i < 2; i++) {
      subject.entry(new Command.Sweep(subject.machine.dueAt(Long.MAX_VALUE, 100)));
    }

    assertThat(paths).map(subject::stat).containsOnlyNulls();
    assertThat(subject.machine.read(new ReadOp.ValueAt("/small/value", 1)))
        .isInstanceOf(OpResult.Data.class);
  }

  @Test
  void znodesThatEndWithASession_keepNoMark() {
    String hidden = "/a/" + ZnodePath.MISSING;
    subject.create("/a", CreateMode.PERSISTENT);
    subject.multi(
        release(hidden),
        new WriteOp.Create(hidden, null, CreateMode.PERSISTENT),
        new WriteOp.Create(hidden + "/x", new byte[1], CreateMode.PERSISTENT));
    subject.multi(
        new WriteOp.Create("/e", null, CreateMode.PERSISTENT),
        new WriteOp.StartHistory("/e"),
        new WriteOp.Delete("/e", -1),
        new WriteOp.Create("/e", null, CreateMode.EPHEMERAL));

    assertThat(List.of("/e", hidden))
        .map(path -> Subject.code(subject.write(new WriteOp.StartHistory(path))))
        .containsOnly(ErrorCode.BAD_ARGUMENTS);
    assertThat(entries("/a")).hasSize(1);
    assertThat(subject.machine.history.tree.exists(HistoryStore.MARKS)).isFalse();
  }
}
