package io.quorate.server.storage.file;

import io.quorate.server.base.Invariant;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A history that the leader sends. It counts when the superblock names it; recovery deletes it
 * otherwise. Confined to the log thread.
 */
final class StagedHistory implements Closeable {
  /** Frequent syncs keep the last one short. */
  private static final long SYNC_EVERY_BYTES = 16 << 20;

  private static final String INCOMING = "incoming" + Layout.TEMPORARY;

  private final Disk disk;
  private final long id;
  private final StorageOptions options;
  private final Consumer<String> report;
  private final String directory;
  private final Disk.File incoming;
  private @Nullable SnapshotReader reader;
  private long received;
  private long synced;
  private SnapshotReader.@Nullable Verified verified;
  private @Nullable SegmentedLog log;

  StagedHistory(Disk disk, long id, StorageOptions options, Consumer<String> report)
      throws IOException {
    this.disk = disk;
    this.id = id;
    this.options = options;
    this.report = report;
    this.directory = Layout.history(id);
    disk.createDirectory(directory);
    this.incoming = disk.create(Layout.path(directory, INCOMING));
  }

  /** The verified snapshot; null before {@link #seal}. */
  SnapshotReader.@Nullable Verified verified() {
    return verified;
  }

  /** The position before the newest segment of the log. */
  long newestSegment() {
    return sealed().newestSegment();
  }

  /** The file of the snapshot, until {@link #seal}. */
  Disk.File incoming() {
    return incoming;
  }

  long id() {
    return id;
  }

  void piece(long offset, byte[] bytes) throws IOException {
    Invariant.check(log == null, "a piece after the seal");
    Invariant.check(offset == received, "a piece at %d expected, found %d", received, offset);
    incoming.write(offset, ByteBuffer.wrap(bytes));
    received += bytes.length;
    if (received - synced >= SYNC_EVERY_BYTES) {
      incoming.sync();
      synced = received;
    }
    try {
      verifyReceived();
    } catch (IllegalArgumentException e) {
      return; // seal() finds the damage again
    }
  }

  /**
   * Verifies complete blocks early, so that {@link #seal} does not block the log thread for long.
   */
  private void verifyReceived() throws IOException {
    if (reader == null && received >= SnapshotFormat.HEADER_BYTES_MAX) {
      reader = new SnapshotReader(incoming);
    }
    while (reader != null && reader.hasWholeBlock()) {
      reader.next();
    }
  }

  /** Completes the snapshot and begins the log after it; null if the snapshot is damaged. */
  @Nullable SnapshotMeta seal() throws IOException {
    Invariant.check(log == null, "a second seal");
    incoming.sync();
    SnapshotMeta meta;
    try {
      verified = (reader == null ? new SnapshotReader(incoming) : reader).verifyRest();
      meta = verified.meta();
    } catch (IllegalArgumentException e) {
      report.accept("received snapshot " + e.getMessage() + "; it does not count");
      return null;
    }
    incoming.close();
    disk.rename(
        Layout.path(directory, INCOMING), Layout.path(directory, Layout.snapshot(meta.zxid())));
    log = SegmentedLog.create(disk, directory, id, options, meta.zxid(), meta.chainHash());
    return meta;
  }

  void append(List<LogEntry> entries) throws IOException {
    sealed().append(entries);
  }

  /** Makes everything durable. */
  void finish() throws IOException {
    sealed().sync();
    sealed().close();
    disk.syncDirectory(directory);
    disk.syncDirectory(Layout.ROOT);
  }

  private SegmentedLog sealed() {
    return Invariant.present(log, "the staged snapshot is not sealed");
  }

  /** Deletes the history. */
  void drop() throws IOException {
    close();
    Layout.delete(disk, Layout.ROOT, directory);
  }

  /** Closes the files, and keeps them. */
  @Override
  public void close() throws IOException {
    incoming.close();
    if (log != null) {
      log.close();
    }
  }
}
