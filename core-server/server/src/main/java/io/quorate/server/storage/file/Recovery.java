package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a data directory after any crash. It decides what happens with damaged and unfinished
 * files.
 *
 * <p>The data that it reads may exist only in a cache, because a sync has failed or the process was
 * killed. So it makes this data durable again before it reports it.
 */
final class Recovery {
  private final Disk disk;
  private final int nodeId;
  private final StorageOptions options;
  private final FailureLatch latch;
  private final Consumer<String> report;

  Recovery(
      Disk disk, int nodeId, StorageOptions options, FailureLatch latch, Consumer<String> report) {
    this.disk = disk;
    this.nodeId = nodeId;
    this.options = options;
    this.latch = latch;
    this.report = report;
  }

  /** Opens the superblock, or creates one if the directory is new or counts as wiped. */
  SuperblockFile openSuperblock() throws IOException {
    if (disk.list(Layout.ROOT).contains(Layout.IMPORTING)) {
      throw new StorageException(
          "an import into this data directory, or a restore, was cut off; run it again");
    }
    if (disk.list(Layout.ROOT).contains(Layout.RETIRED)) {
      throw new StorageException(
          "this data directory was handed back to ZooKeeper, so no server may start with it. The"
              + " file \"retired\" in it explains how to undo that");
    }
    // First, because a directory of another version must stay untouched.
    SuperblockFile found =
        SuperblockFile.open(disk, damage -> report.accept("superblock " + damage));
    deleteUnfinished(Layout.ROOT);
    SuperblockFile open = found == null ? begin() : found;
    try {
      boolean owned = open.current().nodeId() != Superblock.NOBODY;
      open.save(owned ? open.current() : open.current().of(nodeId));
      checkOwner(open.current().nodeId());
      return open;
    } catch (IOException | StorageException e) {
      open.close();
      throw e;
    }
  }

  /** Deletes unfinished files and makes the remaining names durable. */
  private void deleteUnfinished(String directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (Layout.isUnfinished(name)) {
        Layout.delete(disk, directory, name);
      }
    }
    disk.syncDirectory(directory);
  }

  private void checkOwner(int owner) {
    if (owner != nodeId) {
      throw new StorageException(
          "this data directory belongs to node %d, the configuration says node %d"
              .formatted(owner, nodeId));
    }
  }

  /** Creates a superblock. Existing data without one is renamed, never deleted. */
  private SuperblockFile begin() throws IOException {
    boolean wiped = false;
    long historyId = 0;
    List<String> names = disk.list(Layout.ROOT);
    for (String name : names) {
      long id = Layout.historyIdOf(name);
      historyId = Math.max(historyId, id);
      if (id >= 0) {
        String unnamed = "is not named by a valid superblock";
        if (options.alone()) {
          throw new StorageException(
              name + " " + unnamed + ", and no other server has the data: restore a backup");
        }
        moveAside(name, unnamed);
        wiped = true;
      }
    }
    if (names.contains(Layout.SUPERBLOCK)) {
      moveAside(Layout.SUPERBLOCK, "has no valid slot");
      wiped = true;
    }
    ServerIdentity identity = ServerIdentity.read(disk);
    if (wiped || identity != null) {
      report.accept(
          "no valid superblock slot%s: this node lost its hard state and counts as wiped"
              .formatted(
                  identity == null
                      ? ""
                      : " (node %d of cluster %x)"
                          .formatted(identity.nodeId(), identity.clusterId())));
    }
    if (identity != null) {
      checkOwner(identity.nodeId());
    }
    return SuperblockFile.create(disk, new Superblock(1, historyId + 1, Zxid.NONE, nodeId, null));
  }

  /** Renames a file or directory so that the server neither uses nor deletes it. */
  private void moveAside(String name, String why) throws IOException {
    List<String> taken = disk.list(Layout.ROOT);
    String aside = name + Layout.ORPHANED;
    for (int i = 2; taken.contains(aside); i++) {
      aside = name + Layout.ORPHANED + "-" + i;
    }
    disk.rename(name, aside);
    disk.syncDirectory(Layout.ROOT);
    report.accept(name + " " + why + "; moved aside as " + aside);
  }

  /**
   * Opens the current history. If durable data is lost, the server begins with an empty history and
   * counts as wiped, because the other voters have the data. Without other voters it does not
   * start.
   */
  History openHistory(SuperblockFile superblock, long trustedZxid) throws IOException {
    Superblock found = superblock.current();
    // In a new directory, the superblock is created before the history.
    boolean isNew =
        found.hardState() == null
            && Layout.segments(disk, Layout.history(found.historyId())).isEmpty();
    for (String name : disk.list(Layout.ROOT)) {
      long id = Layout.historyIdOf(name);
      if (id >= 0 && (isNew || id != found.historyId())) {
        report.accept(name + " is not the history that counts; deleted");
        Layout.delete(disk, Layout.ROOT, name);
      }
    }
    if (isNew) {
      History.create(disk, found.historyId(), options);
    }
    try {
      return openHistory(found, trustedZxid, null);
    } catch (StorageException e) {
      HardState hardState = found.hardState();
      if (hardState == null || !hasOtherVoters(hardState.membership())) {
        throw e;
      }
      String directory = Layout.history(found.historyId());
      if (disk.list(Layout.ROOT).contains(directory)) {
        moveAside(directory, "can't be used");
      }
      History.create(disk, found.historyId() + 1, options);
      HardState left =
          new HardState(
              hardState.clusterId(),
              0,
              hardState.epoch(),
              hardState.votedFor(),
              hardState.membership());
      superblock.save(found.with(left).with(found.historyId() + 1, Zxid.NONE));
      report.accept(
          e.getMessage()
              + ". This server counts as wiped: it gets its data from the others and votes again"
              + " afterwards. Then delete what was moved aside");
      return openHistory(superblock.current(), trustedZxid, null);
    }
  }

  private boolean hasOtherVoters(@Nullable Membership membership) {
    return membership != null
        && membership.members().stream()
            .anyMatch(member -> member.voter() && member.id() != nodeId);
  }

  /**
   * Opens a history and verifies its log and its newest snapshot.
   *
   * @param trustedZxid snapshots after this zxid are deleted, unless nothing else would be left
   * @param verified a snapshot that was verified just now
   * @throws StorageException if durable data is lost
   */
  History openHistory(
      Superblock named, long trustedZxid, SnapshotReader.@Nullable Verified verified)
      throws IOException {
    String directory = Layout.history(named.historyId());
    if (!disk.list(Layout.ROOT).contains(directory)) {
      throw new StorageException(directory + ": the superblock names this history, but it is gone");
    }
    deleteUnfinished(directory);
    List<Recovered.Hole> holes = new ArrayList<>();
    List<LogEntry> records = new ArrayList<>();
    SegmentedLog log = openLog(named, directory, holes, records);
    if (!holes.isEmpty()) {
      String first = holes.get(0).where();
      report.accept(
          holes.size() + " damaged log entries; the first is in " + first + ". Check the disk");
    }
    SnapshotStore snapshots = new SnapshotStore(disk, directory, latch, report);
    if (verified != null) {
      snapshots.note(verified);
    }
    SnapshotMeta newest = snapshots.newestVerified(trustedZxid);
    long baseZxid = log.identifiers().baseZxid();
    if (newest == null && trustedZxid != Long.MAX_VALUE && baseZxid != Zxid.NONE) {
      throw new StorageException(
          ("%s: the state must be rebuilt, but no intact snapshot up to %s is left, and the log"
                  + " begins after %s; wipe the data directory and start this server again: it gets"
                  + " the state of the others")
              .formatted(directory, Zxid.format(trustedZxid), Zxid.format(baseZxid)));
    }
    snapshots.deleteAfter(trustedZxid);
    String gap = History.gap(log.identifiers(), newest);
    if (!gap.isEmpty()) {
      throw new StorageException(directory + ": " + gap);
    }
    return new History(named.historyId(), log, snapshots, newest, holes, records);
  }

  /** Opens the log, and writes its last segment again without a torn tail. */
  private SegmentedLog openLog(
      Superblock named, String directory, List<Recovered.Hole> holes, List<LogEntry> records)
      throws IOException {
    LogScan scan =
        new LogScan(disk, directory, named.newestSegment(), finding -> decide(finding, holes));
    List<LogSegment> segments = new ArrayList<>();
    for (SegmentScan found = scan.next(); found != null; found = scan.next()) {
      records.addAll(found.records());
      long predecessor = found.header().predecessorZxid();
      segments.add(
          scan.hasNext()
              ? LogSegment.open(disk, found.name(), found)
              : SegmentRewrite.run(disk, directory, predecessor, found.count(), List.of()));
    }
    return new SegmentedLog(disk, directory, named.historyId(), options, segments, scan.entries());
  }

  private void decide(Finding finding, List<Recovered.Hole> holes) {
    switch (finding.consequence()) {
      case REFUSED -> throw new StorageException(finding.damage());
      case HOLE -> holes.add(new Recovered.Hole(finding.zxid(), finding.where(), finding.what()));
      default -> report.accept(finding.damage());
    }
  }
}
