package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CheckReport.Consequence;
import io.quorate.server.storage.file.CheckReport.Finding;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies all files of a data directory and changes nothing. While a server uses the directory,
 * unfinished writes can look like damage.
 */
public final class StoreChecker {
  private final Disk disk;
  private final List<Finding> findings = new ArrayList<>();
  private final List<CheckReport.Snapshot> snapshots = new ArrayList<>();
  private @Nullable Superblock superblock;
  private @Nullable ServerIdentity identity;
  private LogIdentifiers log = new LogIdentifiers(Zxid.NONE, 0);
  private int segments;
  private @Nullable SnapshotMeta newestSnapshot;

  private StoreChecker(Disk disk) {
    this.disk = disk;
  }

  /** Checks a real directory. */
  public static CheckReport check(Path directory) {
    return check(RealDisk.openReadOnly(directory));
  }

  /** Checks a disk. */
  public static CheckReport check(Disk disk) {
    return new StoreChecker(disk).run();
  }

  private CheckReport run() {
    step(Layout.SUPERBLOCK, this::checkSuperblock);
    if (findings.stream().noneMatch(each -> each.consequence() == Consequence.OTHER_VERSION)) {
      checkContents();
    }
    return report();
  }

  private void checkContents() {
    step(Layout.IDENTITY, this::checkIdentity);
    Superblock current = superblock;
    step(Layout.ROOT, () -> checkRoot(current == null ? 0 : current.historyId()));
    if (current != null) {
      String directory = Layout.history(current.historyId());
      step(directory, () -> checkHistory(directory, current.newestSegment()));
    }
  }

  private CheckReport report() {
    Superblock current = superblock;
    ServerIdentity owner = identity;
    HardState hardState = current == null ? null : current.hardState();
    long holes = findings.stream().filter(each -> each.consequence() == Consequence.HOLE).count();
    return new CheckReport(
        new CheckReport.Summary(
            hardState != null ? hardState.clusterId() : owner != null ? owner.clusterId() : 0,
            current != null ? current.nodeId() : owner != null ? owner.nodeId() : Superblock.NOBODY,
            current == null ? 0 : current.historyId(),
            hardState,
            log,
            segments,
            holes,
            snapshots),
        findings);
  }

  private void step(String file, FailureLatch.Action action) {
    try {
      action.run();
    } catch (NoSuchFileException e) {
      found(file, "was deleted during the check", Consequence.IGNORED);
    } catch (IOException e) {
      found(file, "readable file expected, found " + e, Consequence.REFUSED);
    }
  }

  private void found(String file, String what, Consequence consequence) {
    findings.add(new Finding(file, what, consequence));
  }

  private void checkSuperblock() throws IOException {
    try {
      List<String> damage = new ArrayList<>();
      SuperblockFile file = SuperblockFile.open(disk, damage::add);
      if (!disk.list(Layout.ROOT).contains(Layout.SUPERBLOCK)) {
        damage.add("superblock expected, found none");
      }
      Consequence consequence = file == null ? Consequence.WIPED : Consequence.REPAIRED;
      damage.forEach(each -> found(Layout.SUPERBLOCK, each, consequence));
      if (file != null) {
        superblock = file.current();
        file.close();
      }
    } catch (StorageException e) {
      found(Layout.SUPERBLOCK, String.valueOf(e.getMessage()), Consequence.OTHER_VERSION);
    }
  }

  private void checkIdentity() throws IOException {
    identity = ServerIdentity.read(disk);
    Superblock current = superblock;
    HardState hardState = current == null ? null : current.hardState();
    if (current == null || hardState == null || hardState.clusterId() == 0) {
      return;
    }
    ServerIdentity expected = new ServerIdentity(hardState.clusterId(), current.nodeId());
    if (!expected.equals(identity)) {
      found(
          Layout.IDENTITY,
          identity == null
              ? "the file is missing"
              : "expected server %d of cluster %x, as in the superblock, found server %d of cluster %x"
                  .formatted(
                      expected.nodeId(),
                      expected.clusterId(),
                      identity.nodeId(),
                      identity.clusterId()),
          Consequence.REPAIRED);
    }
  }

  private void checkRoot(long historyId) throws IOException {
    List<String> names = new ArrayList<>(disk.list(Layout.ROOT));
    Collections.sort(names);
    if (names.contains(Layout.IMPORTING)) {
      found(Layout.IMPORTING, "an import that was cut off", Consequence.UNFINISHED);
    }
    if (historyId > 0 && !names.contains(Layout.history(historyId))) {
      found(
          Layout.history(historyId),
          "the history that the superblock names expected, found none",
          Consequence.REFUSED);
    }
    for (String name : names) {
      long id = Layout.historyIdOf(name);
      if (name.contains(Layout.ORPHANED)) {
        found(name, "data from before the hard state was lost", Consequence.IGNORED);
      } else if (Layout.isUnfinished(name) || (id >= 0 && historyId > 0 && id != historyId)) {
        found(name, "unfinished file", Consequence.CLEANED);
      } else if (id >= 0 && historyId == 0) {
        found(name, "a superblock naming this history expected, found none", Consequence.WIPED);
      }
    }
  }

  private void checkHistory(String directory, long newestSegment) throws IOException {
    List<String> names = new ArrayList<>(disk.list(directory));
    Collections.sort(names);
    for (String name : names) {
      if (Layout.isUnfinished(name)) {
        String path = Layout.path(directory, name);
        found(path, "unfinished file", Consequence.CLEANED);
      } else if (!Layout.isSegment(name) && !Layout.isSnapshot(name)) {
        found(Layout.path(directory, name), "unknown file", Consequence.IGNORED);
      }
    }
    LogScan scan = new LogScan(disk, directory, newestSegment, findings::add);
    segments = scan.segmentCount();
    while (scan.hasNext()) {
      step(directory, scan::next);
    }
    log = scan.entries();
    for (long zxid : Layout.snapshots(disk, directory)) {
      String name = Layout.path(directory, Layout.snapshot(zxid));
      step(name, () -> checkSnapshot(name, zxid));
    }
    String gap = History.gap(log, newestSnapshot);
    if (!gap.isEmpty()) {
      found(directory, gap, Consequence.REFUSED);
    }
  }

  private void checkSnapshot(String name, long zxid) throws IOException {
    try (Disk.File file = disk.open(name)) {
      long digest = 0;
      boolean intact = false;
      try {
        SnapshotMeta meta = SnapshotReader.verify(file, zxid).meta();
        newestSnapshot = meta;
        digest = meta.digest();
        intact = true;
      } catch (IllegalArgumentException e) {
        found(name, String.valueOf(e.getMessage()), Consequence.SNAPSHOT_LOST);
      }
      snapshots.add(new CheckReport.Snapshot(zxid, digest, intact, file.length()));
    }
  }
}
