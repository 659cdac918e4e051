package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.CheckReport.Consequence;
import io.quorate.server.storage.file.CheckReport.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments of a log in order and checks that each continues the previous one. It changes
 * nothing. Recovery and the offline check both use it, so they agree about damage.
 *
 * <p>Only the last segment can have a torn tail, because a segment is completely synced before the
 * next one is created.
 */
final class LogScan {
  private final Disk disk;
  private final String directory;
  private final Consumer<Finding> findings;

  /** The positions before the segments, oldest first. */
  private final List<Long> predecessors;

  private int next;
  private @Nullable LogIdentifiers entries;

  /**
   * @param newestSegment the log must have a segment after this position, or a later one
   * @param findings gets all damage; may throw to end the scan
   */
  LogScan(Disk disk, String directory, long newestSegment, Consumer<Finding> findings)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.findings = findings;
    this.predecessors = Layout.segments(disk, directory);
    long newestFound = predecessors.isEmpty() ? -1 : predecessors.get(predecessors.size() - 1);
    if (newestFound < newestSegment) {
      refuse(
          Layout.segment(newestSegment),
          "newest log segment expected, found %s; entries were lost"
              .formatted(newestFound < 0 ? "none" : Layout.segment(newestFound)));
    }
  }

  int segmentCount() {
    return predecessors.size();
  }

  boolean hasNext() {
    return next < predecessors.size();
  }

  /** The next segment that can be read; null after the last one. */
  @Nullable SegmentScan next() throws IOException {
    while (hasNext()) {
      long predecessor = predecessors.get(next++);
      SegmentHeader following = hasNext() ? header(predecessors.get(next)) : null;
      String name = Layout.path(directory, Layout.segment(predecessor));
      SegmentScan scan;
      try (Disk.File file = disk.open(name)) {
        scan = SegmentScan.of(name, file, predecessor, following);
      } catch (IllegalArgumentException e) {
        refuse(Layout.segment(predecessor), String.valueOf(e.getMessage()));
        continue;
      }
      scan.findings().forEach(findings);
      add(scan);
      return scan;
    }
    return null;
  }

  /** The header of a segment; null if it is damaged, which {@link #next} reports later. */
  private @Nullable SegmentHeader header(long predecessor) throws IOException {
    String name = Layout.path(directory, Layout.segment(predecessor));
    try (Disk.File file = disk.open(name)) {
      return SegmentScan.readHeader(name, file, predecessor, new ArrayList<>());
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void add(SegmentScan scan) {
    LogIdentifiers added = scan.entries();
    LogIdentifiers all = entries;
    if (all == null) {
      all = new LogIdentifiers(added.baseZxid(), added.baseHash());
      entries = all;
    } else if (all.lastZxid() != added.baseZxid() || all.lastHash() != added.baseHash()) {
      refuse(
          Layout.segment(added.baseZxid()),
          "a segment following %s#%x expected, found one following %s#%x; entries between are lost"
              .formatted(
                  Zxid.format(all.lastZxid()),
                  all.lastHash(),
                  Zxid.format(added.baseZxid()),
                  added.baseHash()));
    }
    for (int i = 0; i < added.size(); i++) {
      if (added.zxidAt(i) > all.lastZxid()) {
        all.append(added.zxidAt(i), added.hashAt(i));
      }
    }
  }

  private void refuse(String segment, String what) {
    findings.accept(new Finding(Layout.path(directory, segment), what, Consequence.REFUSED));
  }

  /** The entries of all segments read so far. */
  LogIdentifiers entries() {
    return entries == null ? new LogIdentifiers(Zxid.NONE, 0) : entries;
  }
}
