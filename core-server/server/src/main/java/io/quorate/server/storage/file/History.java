package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A log with its snapshots.
 *
 * @param newest the newest intact snapshot when the history was opened
 * @param holes the damaged entries at that time
 * @param records the entries at that time that are not commands
 */
record History(
    long id,
    SegmentedLog log,
    SnapshotStore snapshots,
    @Nullable SnapshotMeta newest,
    List<Recovered.Hole> holes,
    List<LogEntry> records) {

  /** Creates an empty history durably. */
  static void create(Disk disk, long id, StorageOptions options) throws IOException {
    String directory = Layout.history(id);
    disk.createDirectory(directory);
    SegmentedLog.create(disk, directory, id, options, Zxid.NONE, 0).close();
    disk.syncDirectory(Layout.ROOT);
  }

  /** Why a log does not continue the newest intact snapshot; empty if it does. */
  static String gap(LogIdentifiers log, @Nullable SnapshotMeta newest) {
    String base = Zxid.format(log.baseZxid());
    if (newest == null) {
      return log.baseZxid() == Zxid.NONE
          ? ""
          : "the log begins after " + base + ", but no intact snapshot reaches there";
    }
    String position = "%s#%x".formatted(Zxid.format(newest.zxid()), newest.chainHash());
    if (newest.zxid() > log.lastZxid()) {
      return "a snapshot at %s, but the log ends at %s; entries were lost"
          .formatted(position, Zxid.format(log.lastZxid()));
    }
    if (newest.zxid() < log.baseZxid()) {
      return "the log begins after %s, but the newest intact snapshot is at %s"
          .formatted(base, position);
    }
    return log.contains(newest.zxid(), newest.chainHash())
        ? ""
        : "a snapshot at %s, but the log has no such entry; they belong to different histories"
            .formatted(position);
  }

  /** The content at the time when the history was opened. */
  Recovered recovered(@Nullable HardState hardState) throws IOException {
    LogIdentifiers ids = log.identifiers().copy();
    long last = ids.lastZxid();
    boolean readable = !ids.isEmpty() && holes.stream().noneMatch(hole -> hole.zxid() == last);
    long timeMillis =
        readable ? log.read(ids.floor(last - 1).lastZxid(), 1).get(0).timeMillis() : 0;
    return new Recovered(hardState, newest, ids, holes, records, timeMillis);
  }

  /** Closes the log and prevents new snapshots. */
  void close() throws IOException {
    snapshots.replaced();
    log.close();
  }
}
