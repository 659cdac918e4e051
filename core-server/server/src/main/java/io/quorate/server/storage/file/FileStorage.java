package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.Storage;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Storage in the files of a {@link Disk}. The caller closes the disk after the storage.
 *
 * <p>Do not interrupt the threads that use it: an interrupt closes a real file.
 */
public final class FileStorage implements Storage {
  private final Disk disk;
  private final int nodeId;
  private final StorageOptions options;
  private final Consumer<String> report;
  private final FailureLatch latch = new FailureLatch();
  private final Recovery recovery;

  private @Nullable SuperblockFile superblock;

  /** The log thread writes it, and the snapshot thread reads it. */
  private volatile @Nullable History history;

  private @Nullable StagedHistory staged;

  /**
   * @param nodeId recovery fails if the directory belongs to another server
   * @param report gets a sentence about each damage and about what was done; thread-safe
   */
  public FileStorage(Disk disk, int nodeId, StorageOptions options, Consumer<String> report) {
    this.disk = disk;
    this.nodeId = nodeId;
    this.options = options;
    this.report = report;
    this.recovery = new Recovery(this.disk, nodeId, options, latch, report);
  }

  @Override
  public Recovered recover(long trustedZxid) {
    Invariant.check(history == null, "recover is called once");
    return latch.get("recovery", () -> recoverOnce(trustedZxid));
  }

  private Recovered recoverOnce(long trustedZxid) throws IOException {
    SuperblockFile openSuperblock = recovery.openSuperblock();
    superblock = openSuperblock;
    saveIdentity(openSuperblock.current().hardState());
    History opened = recovery.openHistory(openSuperblock, trustedZxid);
    history = opened;
    nameNewestSegment(); // a crash can leave a segment that the superblock does not name yet
    return opened.recovered(openSuperblock.current().hardState());
  }

  @Override
  public void saveHardState(HardState hardState) {
    latch.run(
        "save of the hard state",
        () -> {
          SuperblockFile file = superblock();
          file.save(file.current().with(hardState));
          saveIdentity(hardState);
        });
  }

  private void saveIdentity(@Nullable HardState hardState) throws IOException {
    if (hardState == null || hardState.clusterId() == 0) {
      return;
    }
    ServerIdentity identity = new ServerIdentity(hardState.clusterId(), nodeId);
    if (!identity.equals(ServerIdentity.read(disk))) {
      identity.write(disk);
    }
  }

  @Override
  public void append(List<LogEntry> entries) {
    latch.run("append", () -> history().log().append(entries));
  }

  @Override
  public void sync() {
    latch.run(
        "sync",
        () -> {
          history().log().sync();
          nameNewestSegment();
        });
  }

  /** The superblock must name a segment before an entry in it is acknowledged. */
  private void nameNewestSegment() throws IOException {
    Superblock current = superblock().current();
    long newest = history().log().newestSegment();
    if (newest > current.newestSegment()) {
      superblock().save(current.with(current.historyId(), newest));
    }
  }

  @Override
  public void settle() {
    latch.run("sync of identifiers", () -> history().log().settle());
  }

  @Override
  public void truncateAfter(long afterZxid, long afterHash) {
    latch.run(
        "truncation",
        () -> {
          history().log().require(afterZxid, afterHash);
          new CutEntries(disk, options, report).keep(history(), afterZxid, afterHash);
          Superblock current = superblock().current();
          long left = history().log().predecessorOfSegmentWith(afterZxid);
          if (left < current.newestSegment()) {
            superblock().save(current.with(current.historyId(), left));
          }
          history().log().truncateAfter(afterZxid);
        });
  }

  @Override
  public void repair(List<LogEntry> entries) {
    latch.run("repairing", () -> history().log().repair(entries));
  }

  @Override
  public List<LogEntry> read(long afterZxid, int maxBytes) {
    return latch.get("read", () -> history().log().read(afterZxid, maxBytes));
  }

  @Override
  public void stageBegin() {
    latch.run(
        "begin of a staged history",
        () -> {
          if (staged != null) {
            staged.drop();
          }
          staged = new StagedHistory(disk, history().id() + 1, options, report);
        });
  }

  @Override
  public void stagePiece(long offset, byte[] bytes) {
    latch.run("staged piece", () -> staged().piece(offset, bytes));
  }

  @Override
  public @Nullable SnapshotMeta stageSeal() {
    return latch.find("staged seal", () -> staged().seal());
  }

  @Override
  public void stageDrop() {
    latch.run(
        "drop of a staged history",
        () -> {
          if (staged != null) {
            staged.drop();
            staged = null;
          }
        });
  }

  @Override
  public void stageAppend(List<LogEntry> entries) {
    latch.run("staged append", () -> staged().append(entries));
  }

  @Override
  public Recovered stageSwitch() {
    return latch.get("switch of histories", this::switchHistory);
  }

  private Recovered switchHistory() throws IOException {
    StagedHistory stage = staged();
    stage.finish();
    // This verifies the received log before it replaces the current one.
    SuperblockFile file = superblock();
    Superblock switched = file.current().with(stage.id(), stage.newestSegment());
    History next = recovery.openHistory(switched, Long.MAX_VALUE, stage.verified());
    History old = history();
    SyncPlan common = CutEntries.common(old, next);
    new CutEntries(disk, options, report).keep(old, common.zxid(), common.hash());
    file.save(switched);
    staged = null;
    history = next;
    old.close();
    try {
      Layout.delete(disk, Layout.ROOT, Layout.history(old.id()));
    } catch (DirectoryNotEmptyException e) {
      // Windows and NFS keep a deleted file while the snapshot thread has it open.
      report.accept(
          Layout.history(old.id()) + " still has an open file, so the next start deletes it");
    }
    return next.recovered(switched.hardState());
  }

  @Override
  public Recovered stageAdopt() {
    return latch.get("adoption of a snapshot", this::adoptSnapshot);
  }

  private Recovered adoptSnapshot() throws IOException {
    StagedHistory stage = staged();
    SnapshotMeta meta = Invariant.present(stage.verified(), "no snapshot is sealed").meta();
    History old = history();
    old.log().require(meta.zxid(), meta.chainHash());
    old.log().settle();
    old.snapshots().copy(Layout.history(stage.id()), meta);
    stage.drop();
    staged = null;
    old.close();
    Superblock current = superblock().current();
    History next = recovery.openHistory(current, Long.MAX_VALUE, null);
    history = next;
    return next.recovered(current.hardState());
  }

  @Override
  public @Nullable Piece readSnapshotPiece(long snapshotZxid, long offset, int maxBytes) {
    return latch.find(
        "read of a snapshot piece",
        () -> history().snapshots().piece(snapshotZxid, offset, maxBytes));
  }

  @Override
  public long retain(List<Long> pinned) {
    return latch.get(
        "retention",
        () -> {
          History current = history();
          nameNewestSegment(); // because the segment that is named now may be deleted
          // The other servers have this data too, so space matters more than old copies.
          boolean tight = disk.usableBytes() < options.tightBelowBytes();
          int kept = tight ? 1 : options.snapshotsKept();
          long oldestKept = current.snapshots().retain(kept, pinned);
          if (oldestKept != Zxid.NONE) {
            current.log().purgeUpTo(oldestKept, tight ? 0 : options.logBytesKept());
          }
          return current.log().identifiers().baseZxid();
        });
  }

  @Override
  public long usableBytes() {
    return latch.get("measuring of the free space", disk::usableBytes);
  }

  @Override
  public void verifySnapshots() {
    latch.run("verification of snapshots", () -> history().snapshots().verifyAll());
  }

  @Override
  public @Nullable SnapshotSink createSnapshot(SnapshotMeta meta) {
    return latch.find("begin of a snapshot", () -> history().snapshots().create(meta));
  }

  @Override
  public @Nullable SnapshotSource openSnapshot(long zxid) {
    return latch.find(
        "open of a snapshot",
        () -> {
          History present = history();
          // The node may still ask for a snapshot of the history that was just replaced.
          boolean superseded = present.newest() != null && zxid < present.newest().zxid();
          return superseded ? null : present.snapshots().open(zxid);
        });
  }

  private SuperblockFile superblock() {
    return Invariant.present(superblock, "recover comes first");
  }

  private History history() {
    return Invariant.present(history, "recover comes first");
  }

  private StagedHistory staged() {
    return Invariant.present(staged, "no history is staged");
  }

  @Override
  public void close() {
    try {
      if (superblock != null) {
        superblock.close();
      }
      History open = history;
      if (open != null) {
        open.close();
      }
      if (staged != null) {
        staged.close();
      }
    } catch (IOException e) {
      report.accept("close failed: " + e);
    }
  }
}
