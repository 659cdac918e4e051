package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport.Consequence;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Storage detects a log with missing files. If other servers have the data, it discards the log and
 * uses theirs.
 */
class LostLogTest {
  private static final Membership THREE =
      new Membership(
          Zxid.of(1, 0),
          List.of(
              new EnsembleMember(1, true, 77, "a", 2888),
              new EnsembleMember(2, true, 78, "b", 2888),
              new EnsembleMember(3, true, 79, "c", 2888)));

  private final Bench bench = new Bench(1);
  private final List<LogEntry> entries = bench.entries(90, 90);

  /** Three segments of a log without a snapshot. */
  private void write(Membership membership) {
    FileStorage storage = bench.storage();
    storage.recover();
    storage.saveHardState(new HardState(0xC1, 77, List.of(5L), 4, 2, membership));
    for (int i = 0; i < 90; i += 10) {
      storage.append(entries.subList(i, i + 10));
      storage.sync();
    }
    storage.close();
    bench.disk.kill();
  }

  private String newestSegment() {
    return bench.disk.files().stream().filter(f -> f.endsWith(".seg")).reduce((a, b) -> b).get();
  }

  private void assertGivenUp(Consumer<String> damage) {
    String newest = newestSegment();
    damage.accept(newest);
    assertThat(StoreChecker.check(bench.disk).findings())
        .anyMatch(f -> f.file().equals(newest) && f.consequence() == Consequence.REFUSED);

    Recovered recovered = bench.storage().recover();

    assertThat(recovered.hardState()).isEqualTo(new HardState(0xC1, 0, 4, 2, THREE));
    assertThat(recovered.log().isEmpty()).isTrue();
    assertThat(bench.disk.files()).anyMatch(f -> f.startsWith("history-1.orphaned/"));
    assertThat(bench.reports).anyMatch(r -> r.contains("counts as wiped"));
    assertThat(bench.storage().recover()).usingRecursiveComparison().isEqualTo(recovered);
  }

  @Test
  void newestSegmentDeleted_logIsFetchedFromTheOthers() {
    write(THREE);
    assertGivenUp(bench.disk::remove);
  }

  @Test
  void newestSegmentEmptied_logIsFetchedFromTheOthers() {
    write(THREE);
    assertGivenUp(newest -> bench.disk.put(newest, new byte[0]));
  }

  @ParameterizedTest
  @ValueSource(ints = {SegmentHeader.BYTES, SegmentHeader.COPY_OFFSET, SegmentHeader.SLOTS_OFFSET})
  void newestSegmentZeroed_logIsFetchedFromTheOthers(int from) {
    write(THREE);

    assertGivenUp(
        newest -> {
          byte[] bytes = bench.disk.content(newest);
          Arrays.fill(bytes, from, bytes.length, (byte) 0);
          bench.disk.put(newest, bytes);
        });
  }

  @Test
  void newestSegmentDeleted_singleServerRefuses() {
    write(Bench.MEMBERS);
    String newest = newestSegment();
    bench.disk.remove(newest);

    assertThatThrownBy(() -> bench.storage().recover())
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(newest.substring(newest.indexOf('/') + 1))
        .hasMessageContaining("entries were lost");
  }

  @Test
  void superblockDamaged_singleServerRefuses_andChangesNothing() {
    write(Bench.MEMBERS);
    bench.disk.put(Layout.SUPERBLOCK, new byte[2 * Superblock.SLOT_BYTES]);
    List<String> files = List.copyOf(bench.disk.files());
    StorageOptions alone = new StorageOptions(Bench.SEGMENT_BYTES, 2, 0, 0, true);

    for (int start = 1; start <= 2; start++) {
      assertThatThrownBy(() -> new FileStorage(bench.disk, 1, alone, text -> {}).recover())
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("is not named by a valid superblock")
          .hasMessageContaining("restore a backup");
      assertThat(bench.disk.files()).containsExactlyElementsOf(files);
    }
  }

  /** Its checksums are right, so nothing is lost, and nothing may be moved aside. */
  @Test
  void directoryOfAnotherVersion_isRefusedAndLeftAlone() {
    write(THREE);
    byte[] superblock = bench.disk.content(Layout.SUPERBLOCK);
    ByteBuffer bytes = ByteBuffer.wrap(superblock);
    for (int slot = 0; slot < Superblock.SLOTS; slot++) {
      int start = slot * Superblock.SLOT_BYTES;
      int length = bytes.getInt(start + 12);
      bytes.putInt(start + 8, FormatVersion.CURRENT + 1);
      bytes.putInt(start + length, Crc32c.of(bytes, start, length));
    }
    bench.disk.put(Layout.SUPERBLOCK, superblock);
    List<String> files = List.copyOf(bench.disk.files());

    assertThatThrownBy(() -> bench.storage().recover())
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("another version of Quorate wrote this data directory");
    assertThat(bench.disk.files()).containsExactlyElementsOf(files);
    assertThat(StoreChecker.check(bench.disk).findings())
        .singleElement()
        .matches(finding -> finding.consequence() == Consequence.OTHER_VERSION);
  }

  @Test
  void crashWhileTheLogIsGivenUp_isNoOtherLoss() {
    write(THREE);
    bench.disk.remove(newestSegment());
    for (int operations = 0; operations < 60; operations++) {
      bench.disk.crashBefore(operations);
      try {
        bench.storage().recover();
      } catch (CrashError e) {
        bench.disk.crash();
      }
    }
    bench.disk.kill();

    Recovered recovered = bench.storage().recover();
    assertThat(recovered.hardState()).isEqualTo(new HardState(0xC1, 0, 4, 2, THREE));
    assertThat(recovered.log().isEmpty()).isTrue();
  }

  @Test
  void entriesThatASnapshotReplaces_areKeptAndCounted() {
    FileStorage storage = bench.storage();
    storage.recover();
    storage.append(entries);
    storage.sync();
    LogEntry at = entries.get(60);
    Bench.snapshot(storage, at);
    byte[] file = Bench.snapshotFile(storage, at.zxid());
    LogEntry common = entries.get(9);
    storage.truncateAfter(common.zxid(), common.chainHash());
    storage.append(bench.after(Zxid.of(2, 0), common.chainHash()).entries(3, 10));
    storage.sync();
    bench.reports.clear();

    storage.stageBegin();
    storage.stagePiece(0, file);
    storage.stageSeal();
    storage.stageSwitch();

    assertThat(bench.reports)
        .anyMatch(r -> r.contains("3 log entries after " + Zxid.format(common.zxid())));
  }

  /**
   * Two reverted servers may have continued without these entries, so this server may have the last
   * copy.
   */
  @Test
  void historyThatEndsBeforeThisLog_replacesItAfterACopy() {
    FileStorage storage = bench.storage();
    storage.recover();
    for (int i = 0; i < 90; i += 10) {
      storage.append(entries.subList(i, i + 10));
      storage.sync();
    }
    Bench.snapshot(storage, entries.get(50));
    Bench.snapshot(storage, entries.get(60));
    long baseZxid = storage.retain(List.of());
    Bench reverted = new Bench(2);
    FileStorage other = reverted.storage();
    other.recover();
    List<LogEntry> theirs = reverted.entries(6, 10);
    other.append(theirs);
    other.sync();
    Bench.snapshot(other, theirs.get(5));
    assertThat(baseZxid).isGreaterThan(theirs.get(5).zxid());
    bench.reports.clear();

    storage.stageBegin();
    storage.stagePiece(0, Bench.snapshotFile(other, theirs.get(5).zxid()));
    storage.stageSeal();
    storage.stageSwitch();

    assertThat(bench.reports)
        .anyMatch(r -> r.contains("log entries after " + Zxid.format(baseZxid)));
  }

  @Test
  void cutEntries_areKeptAndCounted() {
    FileStorage storage = bench.storage();
    storage.recover();
    storage.append(entries);
    storage.sync();
    LogEntry last = entries.get(19);

    storage.truncateAfter(last.zxid(), last.chainHash());

    assertThat(bench.reports)
        .singleElement()
        .satisfies(r -> assertThat(r).contains("70 log entries after " + Zxid.format(last.zxid())));
    bench.disk.files().stream()
        .filter(file -> file.startsWith("cut-"))
        .forEach(
            file ->
                bench.disk.put(file.replaceFirst("^[^/]*", "history-1"), bench.disk.content(file)));
    storage.close();
    bench.disk.kill();
    assertThat(Bench.hashes(bench.storage().recover())).isEqualTo(Bench.hashes(entries));
  }

  /** The oldest copy goes first, wherever in the log it begins. */
  @Test
  void cutsAtFallingAndEqualPositions_newestEightAreKept() {
    FileStorage storage = bench.storage();
    storage.recover();
    storage.append(entries);
    storage.sync();
    int[] lefts = {80, 70, 60, 50, 50, 40, 40, 30, 20, 20};

    for (int i = 0; i < lefts.length; i++) {
      LogEntry last = entries.get(lefts[i] - 1);
      if (i > 0 && lefts[i] == lefts[i - 1]) {
        storage.append(bench.after(Zxid.of(i + 1, 0), last.chainHash()).entries(i, 10));
        storage.sync();
      }
      storage.truncateAfter(last.zxid(), last.chainHash());
    }

    assertThat(
            bench.disk.files().stream()
                .filter(file -> file.startsWith("cut-"))
                .map(file -> file.substring(file.indexOf('/') + 1)))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.of(lefts)
                .skip(2)
                .mapToObj(left -> Layout.segment(entries.get(left - 1).zxid()))
                .toList());
    assertThat(StoreChecker.check(bench.disk).findings()).isEmpty();
  }
}
