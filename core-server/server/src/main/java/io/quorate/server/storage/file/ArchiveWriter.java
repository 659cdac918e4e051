package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the committed entries of a data directory into segments in an archive directory.
 *
 * <p>It reads the files of the running server, so it cannot delay the log, and it catches up after
 * a failure of the archive. After an exception, close it and open a new one. Not thread-safe.
 */
public final class ArchiveWriter implements AutoCloseable {
  private final HistoryReader source;
  private final RealDisk disk;
  private final StorageOptions options;
  private final Consumer<String> report;

  /** Null before the first entry. */
  private @Nullable SegmentedLog log;

  /** The newest archived entry; null until it is known. */
  private @Nullable EpochBoundary last;

  /** The zxid in the file {@link Layout#END}. It never falls, also while a lost end is refilled. */
  private long markedEnd;

  private ArchiveWriter(
      HistoryReader source, RealDisk disk, StorageOptions options, Consumer<String> report) {
    this.source = source;
    this.disk = disk;
    this.options = options;
    this.report = report;
  }

  /**
   * Opens this server's directory in an archive, and creates it if necessary.
   *
   * @param dataDirectory of a server that has applied an entry
   * @param report gets a sentence about each gap in the archive
   */
  public static ArchiveWriter open(
      Path dataDirectory, Path archive, StorageOptions options, Consumer<String> report)
      throws IOException {
    SuperblockFile file = SuperblockFile.open(RealDisk.openReadOnly(dataDirectory), damage -> {});
    if (file == null) {
      throw new IOException("expected a superblock in " + dataDirectory + ", found none");
    }
    file.close();
    Superblock superblock = file.current();
    long clusterId =
        Invariant.present(superblock.hardState(), "entries without a cluster").clusterId();
    return new ArchiveWriter(
        HistoryReader.of(dataDirectory, superblock.historyId()),
        RealDisk.open(directoryOf(archive, clusterId).resolve("server-" + superblock.nodeId())),
        options,
        report);
  }

  /** Returns the part of an archive that has a directory for each server of an ensemble. */
  public static Path directoryOf(Path archive, long clusterId) {
    return archive.resolve("cluster-" + Long.toHexString(clusterId));
  }

  /**
   * Archives about 1 MiB of entries durably.
   *
   * @param appliedZxid the newest zxid that the server had applied before this call
   * @return whether there were any
   * @throws IOException also if the next entry is damaged, or the server has replaced its history
   */
  public boolean copyUpTo(long appliedZxid) throws IOException {
    if (log != null
        && !Files.exists(disk.directory().resolve(Layout.segment(log.newestSegment())))) {
      throw new IOException("the newest segment of the archive was deleted");
    }
    EpochBoundary from = last == null ? resume() : last;
    last = from;
    if (from.lastZxid() >= appliedZxid) {
      return false;
    }
    List<LogEntry> entries = source.after(from, appliedZxid);
    if (entries.isEmpty()) {
      throw new IOException(
          "expected an intact entry after %s in %s, found none"
              .formatted(Zxid.format(from.lastZxid()), source.directory()));
    }
    append(from, entries);
    return true;
  }

  /** Returns the position after which the archive continues. */
  private EpochBoundary resume() throws IOException {
    for (String name : disk.list(Layout.ROOT)) {
      if (Layout.isUnfinished(name)) {
        disk.delete(name);
      }
    }
    EpochBoundary first = source.first();
    if (first == null) {
      throw new IOException("expected a log in " + source.directory() + ", found none");
    }
    HistoryReader archive = new HistoryReader(disk.directory());
    markedEnd = archive.markedEnd();
    EpochBoundary archived = archive.last();
    if (archived != null && archived.lastZxid() >= first.lastZxid()) {
      return archived;
    }
    if (archived != null) {
      report.accept(
          "The log archive lacks the entries after %s up to %s, because this server does not have them"
              .formatted(Zxid.format(archived.lastZxid()), Zxid.format(first.lastZxid())));
    }
    return first;
  }

  private void append(EpochBoundary previous, List<LogEntry> entries) throws IOException {
    if (log == null) {
      log =
          SegmentedLog.create(
              disk, Layout.ROOT, 0, options, previous.lastZxid(), previous.chainHash());
    }
    log.append(entries);
    log.settle();
    log.closeOlderSegments();
    last = new EpochBoundary(log.identifiers().lastZxid(), log.identifiers().lastHash());
    if (last.lastZxid() > markedEnd) {
      markedEnd = last.lastZxid();
      Layout.write(disk, Layout.ROOT, Layout.END, file -> EndMark.write(file, 0, markedEnd));
    }
  }

  @Override
  public void close() throws IOException {
    try (disk) {
      if (log != null) {
        log.close();
      }
    }
  }
}
