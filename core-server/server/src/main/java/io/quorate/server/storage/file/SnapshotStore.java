package io.quorate.server.storage.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The snapshots of a history. The log thread and the snapshot thread use it. */
final class SnapshotStore {
  /**
   * What the server knows about a file.
   *
   * @param verified null if the file was not checked yet, or is damaged
   */
  private record Known(boolean checked, SnapshotReader.@Nullable Verified verified) {}

  private final Disk disk;
  private final String directory;
  private final FailureLatch latch;
  private final Consumer<String> report;

  /** By zxid. */
  private final ConcurrentSkipListMap<Long, Known> snapshots = new ConcurrentSkipListMap<>();

  /**
   * The lock for the creation and renaming of files. After {@link #replaced} there is none, so that
   * the directory can be deleted.
   */
  private final Object names = new Object();

  @GuardedBy("names")
  private boolean replaced;

  SnapshotStore(Disk disk, String directory, FailureLatch latch, Consumer<String> report)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.latch = latch;
    this.report = report;
    for (long zxid : Layout.snapshots(disk, directory)) {
      snapshots.put(zxid, new Known(false, null));
    }
  }

  /** Finds the newest intact snapshot up to a zxid. Does not read older ones. */
  @Nullable SnapshotMeta newestVerified(long upToZxid) throws IOException {
    for (long zxid : snapshots.headMap(upToZxid, true).descendingKeySet()) {
      SnapshotReader.Verified verified = verified(zxid);
      if (verified != null) {
        return verified.meta();
      }
    }
    return null;
  }

  /** Deletes all snapshots after a zxid durably. */
  void deleteAfter(long zxid) throws IOException {
    List<Long> newer = List.copyOf(snapshots.tailMap(zxid, false).keySet());
    for (long each : newer) {
      report.accept(path(each) + " may hold a state that diverged; deleted");
    }
    delete(newer);
  }

  private void delete(Collection<Long> zxids) throws IOException {
    for (long zxid : zxids) {
      snapshots.remove(zxid);
      disk.delete(path(zxid));
    }
    if (!zxids.isEmpty()) {
      disk.syncDirectory(directory);
    }
  }

  /** Adds a snapshot that was verified elsewhere. */
  void note(SnapshotReader.Verified verified) {
    snapshots.put(verified.meta().zxid(), new Known(true, verified));
  }

  /** Verifies the snapshots that were not read yet, newest first. */
  void verifyAll() throws IOException {
    for (long zxid : snapshots.descendingKeySet()) {
      try {
        verified(zxid);
      } catch (IOException e) {
        if (!isReplaced() && snapshots.containsKey(zxid)) {
          throw e;
        }
      }
    }
  }

  /** Verifies a snapshot unless this was done before; null if it is missing or damaged. */
  private SnapshotReader.@Nullable Verified verified(long zxid) throws IOException {
    Known known = snapshots.get(zxid);
    if (known == null || known.checked()) {
      return known == null ? null : known.verified();
    }
    SnapshotReader.Verified verified = null;
    try (Disk.File file = disk.open(path(zxid))) {
      verified = SnapshotReader.verify(file, zxid);
    } catch (IllegalArgumentException e) {
      report.accept(path(zxid) + " " + e.getMessage() + "; this snapshot does not count");
    }
    snapshots.replace(zxid, new Known(true, verified)); // unless it was deleted meanwhile
    return verified;
  }

  /** Reads a part of an intact snapshot's file; null if there is no such snapshot. */
  Storage.@Nullable Piece piece(long zxid, long offset, int maxBytes) throws IOException {
    SnapshotReader.Verified verified = verified(zxid);
    if (verified == null) {
      return null;
    }
    try (Disk.File file = disk.open(path(zxid))) {
      long length = verified.length();
      int count = (int) Math.max(0, Math.min(maxBytes, length - offset));
      ByteBuffer bytes = ByteBuffer.allocate(count);
      Layout.readFully(file, offset, bytes);
      if (bytes.remaining() != count) {
        throw new StorageException(
            "%s at offset %d: %d bytes expected, found %d"
                .formatted(path(zxid), offset, count, bytes.remaining()));
      }
      return new Storage.Piece(bytes.array(), length, verified.checksum());
    }
  }

  /** Begins a snapshot; null if this history was replaced. */
  Storage.@Nullable SnapshotSink create(SnapshotMeta meta) throws IOException {
    synchronized (names) {
      return replaced ? null : new Sink(meta);
    }
  }

  /** Copies a snapshot from another directory durably. */
  void copy(String from, SnapshotMeta meta) throws IOException {
    try (Source source = new Source(Layout.path(from, Layout.snapshot(meta.zxid())))) {
      Sink sink = new Sink(meta);
      for (ByteBuffer block = source.readBlock(); block != null; block = source.readBlock()) {
        sink.writer.write(block);
      }
      sink.finish();
    }
  }

  /** Opens a snapshot; null if this history was replaced. */
  Storage.@Nullable SnapshotSource open(long zxid) throws IOException {
    try {
      if (verified(zxid) == null) {
        throw new StorageException(path(zxid) + ": no intact snapshot there");
      }
      return new Source(path(zxid));
    } catch (IOException | StorageException e) {
      if (isReplaced()) {
        return null;
      }
      throw e;
    }
  }

  /**
   * Deletes all snapshots except the newest intact ones and the pinned ones. If there are fewer
   * than {@code kept} intact ones, it deletes nothing. It reads no files, so a snapshot counts only
   * after it was verified.
   *
   * @return zxid of the oldest remaining snapshot; {@link Zxid#NONE} if nothing was deleted
   */
  long retain(int kept, List<Long> pinned) throws IOException {
    int intact = 0;
    long oldestKept = Zxid.NONE;
    List<Long> surplus = new ArrayList<>();
    for (Map.Entry<Long, Known> snapshot : snapshots.descendingMap().entrySet()) {
      boolean counts = intact < kept && snapshot.getValue().verified() != null;
      if (counts || pinned.contains(snapshot.getKey())) {
        intact += counts ? 1 : 0;
        oldestKept = snapshot.getKey();
      } else {
        surplus.add(snapshot.getKey());
      }
    }
    if (intact < kept) {
      return Zxid.NONE;
    }
    delete(surplus);
    return oldestKept;
  }

  private boolean isReplaced() {
    synchronized (names) {
      return replaced;
    }
  }

  /** Prevents new files, because another history has replaced this one. */
  void replaced() {
    synchronized (names) {
      replaced = true;
    }
  }

  private String path(long zxid) {
    return Layout.path(directory, Layout.snapshot(zxid));
  }

  private static void closeQuietly(Disk.File file) {
    try {
      file.close();
    } catch (IOException e) {
      return; // no stored data depends on it
    }
  }

  /** Writes a snapshot. */
  private final class Sink implements Storage.SnapshotSink {
    private final long zxid;
    private final String temporary;
    private final Disk.File file;
    private final SnapshotWriter writer;

    Sink(SnapshotMeta meta) throws IOException {
      this.zxid = meta.zxid();
      this.temporary = path(zxid) + Layout.TEMPORARY;
      this.file = disk.create(temporary);
      this.writer = new SnapshotWriter(file, meta);
    }

    @Override
    public void write(ByteBuffer block) {
      latch.run("write of " + temporary, () -> writer.write(block));
    }

    @Override
    public boolean commit() {
      return latch.get("commit of " + temporary, this::finish);
    }

    private boolean finish() throws IOException {
      writer.finish();
      SnapshotReader.Verified verified;
      try {
        verified = SnapshotReader.verify(file, zxid);
      } catch (IllegalArgumentException e) {
        throw new StorageException(temporary + " reads back differently: " + e.getMessage(), e);
      }
      file.close();
      synchronized (names) {
        if (replaced) {
          return false;
        }
        disk.rename(temporary, path(zxid));
        disk.syncDirectory(directory);
        note(verified);
        return true;
      }
    }

    @Override
    public void abort() {
      closeQuietly(file);
      latch.run(
          "delete of " + temporary,
          () -> {
            synchronized (names) {
              if (!replaced) {
                disk.delete(temporary);
              }
            }
          });
    }
  }

  /** Reads a snapshot. */
  private final class Source implements Storage.SnapshotSource {
    private final String path;
    private final Disk.File file;
    private final SnapshotReader reader;

    Source(String path) throws IOException {
      this.path = path;
      this.file = disk.open(path);
      this.reader = new SnapshotReader(file);
    }

    @Override
    public @Nullable ByteBuffer next() {
      return latch.find("read of " + path, this::readBlock);
    }

    private @Nullable ByteBuffer readBlock() throws IOException {
      try {
        return reader.next();
      } catch (IllegalArgumentException e) {
        throw new StorageException(path + " " + e.getMessage(), e);
      }
    }

    @Override
    public void close() {
      closeQuietly(file);
    }
  }
}
