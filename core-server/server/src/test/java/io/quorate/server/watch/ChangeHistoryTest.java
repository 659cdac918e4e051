package io.quorate.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The history keeps the right changes and reports exactly how far back it reaches. */
class ChangeHistoryTest {
  private static List<AppliedChange> changes(long zxid, int count) {
    List<AppliedChange> changes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      changes.add(new AppliedChange(WatchEvent.Type.NODE_DATA_CHANGED, "/a" + i, zxid, Acl.OPEN));
    }
    return changes;
  }

  private static List<Long> zxidsAfter(ChangeHistory history, long zxid) {
    List<Long> zxids = new ArrayList<>();
    history.after(zxid).forEach(changes -> zxids.add(changes.get(0).zxid()));
    return zxids;
  }

  /** Returns the oldest zxid that the history reaches back to. */
  private static long floor(ChangeHistory history) {
    return LongStream.rangeClosed(0, 1_000).filter(history::reachesBackTo).min().orElseThrow();
  }

  private static int changeCount(ChangeHistory history) {
    return history.after(0).mapToInt(List::size).sum();
  }

  @Test
  void fullHistory_dropsWholeEntriesAndRaisesTheFloorToTheNewestDropped() {
    ChangeHistory history = new ChangeHistory(5, 1 << 20);
    history.add(10, changes(10, 2));
    history.add(20, List.of()); // an entry without changes takes no room
    history.add(30, changes(30, 3));
    assertThat(floor(history)).isZero();
    history.add(40, changes(40, 1));
    assertThat(floor(history)).isEqualTo(10);
    assertThat(changeCount(history)).isEqualTo(4);
    assertThat(history.reachesBackTo(9)).isFalse();
    assertThat(history.reachesBackTo(10)).isTrue();
    assertThat(zxidsAfter(history, 10)).containsExactly(30L, 40L);
    assertThat(zxidsAfter(history, 30)).containsExactly(40L);
    assertThat(zxidsAfter(history, 40)).isEmpty();
  }

  @Test
  void entryLargerThanTheHistory_emptiesItAndIsTheFloor() {
    ChangeHistory history = new ChangeHistory(5, 1 << 20);
    history.add(10, changes(10, 2));
    history.add(20, changes(20, 6));
    assertThat(floor(history)).isEqualTo(20);
    assertThat(changeCount(history)).isZero();
    assertThat(history.bytes()).isZero();
    assertThat(history.reachesBackTo(20)).isTrue();
  }

  @Test
  void bytes_boundTheHistoryToo() {
    ChangeHistory history = new ChangeHistory(1_000, 1_000);
    for (long zxid = 1; zxid <= 100; zxid++) {
      history.add(zxid, changes(zxid, 1));
      assertThat(history.bytes()).isLessThanOrEqualTo(1_000);
    }
    assertThat(changeCount(history)).isBetween(3, 20);
    assertThat(floor(history)).isEqualTo(100 - changeCount(history));
  }

  @Test
  void changes_comeBackWithTheirTypesPathsAndAcls() {
    ChangeHistory history = new ChangeHistory(5, 1 << 20);
    List<AppliedChange> changes =
        List.of(
            new AppliedChange(WatchEvent.Type.NODE_DELETED, "/größe", 10, Acl.READ_ONLY),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/", 10, Acl.OPEN));

    history.add(10, changes);

    assertThat(history.after(0)).containsExactly(changes);
  }

  @Test
  void entryWithTooManyBytes_emptiesTheHistoryAndIsTheFloor() {
    ChangeHistory history = new ChangeHistory(1_000, 1_000);
    history.add(10, changes(10, 1));

    history.add(20, changes(20, 100));

    assertThat(floor(history)).isEqualTo(20);
    assertThat(history.after(0)).isEmpty();
  }

  @Test
  void loadedState_isTheFloor() {
    ChangeHistory history = new ChangeHistory(5, 1 << 20);
    history.add(10, changes(10, 2));
    history.restart(70);
    assertThat(history.reachesBackTo(69)).isFalse();
    assertThat(history.reachesBackTo(70)).isTrue();
    history.add(71, changes(71, 1));
    assertThat(zxidsAfter(history, 70)).containsExactly(71L);
    history.restart(50); // back to a snapshot
    history.add(51, changes(51, 1));
    assertThat(changeCount(history)).isEqualTo(1);
    assertThat(floor(history)).isEqualTo(50);
    assertThat(zxidsAfter(history, 50)).containsExactly(51L); // undone changes are not reported
  }

  @Test
  void nothingKept_reachesBackToTheNewestChangeOnly() {
    ChangeHistory history = new ChangeHistory(0, 0);
    history.add(10, changes(10, 1));
    history.add(20, List.of());
    assertThat(history.reachesBackTo(9)).isFalse();
    assertThat(history.reachesBackTo(10)).isTrue();
  }
}
