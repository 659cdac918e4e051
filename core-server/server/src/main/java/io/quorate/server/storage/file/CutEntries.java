package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.StagedSnapshot;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Copies entries that are removed from the log because the leader does not have them. Usually no
 * client was told that these writes succeeded. After disks were reverted, however, this may be the
 * last copy of acknowledged writes.
 */
final class CutEntries {
  /** Older copies are deleted. */
  static final int COPIES_MAX = 8;

  private static final int READ_BYTES = 1 << 20;

  private final Disk disk;
  private final StorageOptions options;
  private final Consumer<String> report;

  CutEntries(Disk disk, StorageOptions options, Consumer<String> report) {
    this.disk = disk;
    this.options = options;
    this.report = report;
  }

  /** Copies all entries after a position durably, and reports their number. */
  void keep(History history, long afterZxid, long afterHash) throws IOException {
    SegmentedLog log = history.log();
    int count = log.identifiers().size() - log.identifiers().countUpTo(afterZxid);
    if (count == 0) {
      return;
    }
    String what =
        "%d log entries after %s, up to %s, are cut because the leader does not have them"
            .formatted(count, Zxid.format(afterZxid), Zxid.format(log.identifiers().lastZxid()));
    // New writes need the space more.
    if (!hasRoom()) {
      report.accept(what + "; the disk has no room for a copy");
      return;
    }
    List<Long> copies = Layout.cuts(disk);
    for (int i = 0; i <= copies.size() - COPIES_MAX; i++) {
      Layout.delete(disk, Layout.ROOT, Layout.cut(copies.get(i)));
    }
    String directory = Layout.cut(copies.isEmpty() ? 1 : copies.get(copies.size() - 1) + 1);
    String unfinished = directory + Layout.TEMPORARY;
    disk.createDirectory(unfinished);
    int copied = copy(log, history.id(), afterZxid, afterHash, unfinished);
    disk.rename(unfinished, directory);
    disk.syncDirectory(Layout.ROOT);
    report.accept(
        String.format(
            Locale.ROOT,
            "%s; %s copied to %s. This is normal for writes that were under way when the leader"
                + " changed. If clients were told that they succeeded, see \"A reverted disk\" in"
                + " the runbook",
            what,
            copied == count ? "they were" : "only the first " + copied + " could be",
            directory));
  }

  private boolean hasRoom() throws IOException {
    return disk.usableBytes() >= Math.max(options.tightBelowBytes(), 2L * options.segmentBytes());
  }

  /** The last position that a history and its successor have in common. */
  static SyncPlan common(History old, History successor) {
    LogIdentifiers ours = old.log().identifiers();
    LogIdentifiers theirs = successor.log().identifiers();
    List<EpochBoundary> boundaries = new ArrayList<>();
    if (successor.newest() != null) {
      boundaries.addAll(successor.newest().boundaries());
    }
    boundaries.addAll(theirs.boundaries());
    long last = theirs.lastZxid();
    Message.Position position =
        new Message.Position(
            0, 0, 0, last, theirs.lastHash(), last, 0, boundaries, StagedSnapshot.NONE);
    return SyncPlan.choose(ours, ours.baseZxid(), ours.baseHash(), position);
  }

  private int copy(
      SegmentedLog log, long historyId, long afterZxid, long afterHash, String directory)
      throws IOException {
    SegmentedLog copy =
        SegmentedLog.create(disk, directory, historyId, options, afterZxid, afterHash);
    int copied = 0;
    try {
      List<LogEntry> entries = log.read(afterZxid, READ_BYTES);
      while (!entries.isEmpty() && hasRoom()) {
        copy.append(entries);
        copied += entries.size();
        entries = log.read(entries.get(entries.size() - 1).zxid(), READ_BYTES);
      }
    } catch (StorageException e) {
      report.accept("not all entries that are cut can be copied: " + e.getMessage());
    }
    copy.settle();
    copy.close();
    return copied;
  }
}
