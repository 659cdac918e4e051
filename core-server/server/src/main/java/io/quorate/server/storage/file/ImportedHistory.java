package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * Creates a data directory with an imported state. The directory belongs to the first server that
 * starts with it. While the file {@code importing} exists, no server starts.
 */
public final class ImportedHistory {
  private static final long HISTORY_ID = 1;

  private ImportedHistory() {}

  /** Existing data of a server, which an import must not replace; empty if the import may begin. */
  public static List<String> obstacles(Disk disk) throws IOException {
    if (disk.list(Layout.ROOT).contains(Layout.IMPORTING)) {
      return List.of();
    }
    return disk.list(Layout.ROOT).stream().filter(Layout::isState).sorted().toList();
  }

  /**
   * Writes the state durably. Deletes the files of an earlier import that did not finish.
   *
   * @param disk must not have {@link #obstacles}
   * @param meta must be {@linkplain SnapshotMeta#isImported imported}
   * @param blocks of at most 1 MiB
   * @throws StorageException if this fails; the written files are deleted if possible
   */
  public static void write(Disk disk, SnapshotMeta meta, Iterator<ByteBuffer> blocks) {
    boolean written = false;
    try {
      begin(disk);
      writeHistory(disk, meta, blocks);
      long epoch = Zxid.epoch(meta.zxid());
      HardState hardState = new HardState(meta.clusterId(), 0, epoch, 0, null);
      new ServerIdentity(meta.clusterId(), Superblock.NOBODY).write(disk);
      SuperblockFile.create(
              disk, new Superblock(1, HISTORY_ID, meta.zxid(), Superblock.NOBODY, hardState))
          .close();
      disk.delete(Layout.IMPORTING);
      disk.syncDirectory(Layout.ROOT);
      written = true;
    } catch (IOException | IllegalArgumentException e) {
      throw new StorageException("the imported state can't be written: " + e, e);
    } finally {
      if (!written) {
        clearQuietly(disk);
      }
    }
  }

  private static void begin(Disk disk) throws IOException {
    List<String> obstacles = obstacles(disk);
    if (!obstacles.isEmpty()) {
      throw new StorageException("a data directory without state expected, found " + obstacles);
    }
    if (!disk.list(Layout.ROOT).contains(Layout.IMPORTING)) {
      disk.create(Layout.IMPORTING).close();
    }
    clear(disk);
    disk.syncDirectory(Layout.ROOT);
  }

  /** The same files as after the leader has sent this snapshot. */
  private static void writeHistory(Disk disk, SnapshotMeta meta, Iterator<ByteBuffer> blocks)
      throws IOException {
    try (StagedHistory history =
        new StagedHistory(disk, HISTORY_ID, StorageOptions.DEFAULT, text -> {})) {
      SnapshotWriter snapshot = new SnapshotWriter(history.incoming(), meta);
      while (blocks.hasNext()) {
        snapshot.write(blocks.next());
      }
      snapshot.finish();
      Expect.that(history.seal() != null, "the snapshot reads back differently");
      history.finish();
    }
  }

  private static void clearQuietly(Disk disk) {
    try {
      if (disk.list(Layout.ROOT).contains(Layout.IMPORTING)) {
        clear(disk);
        disk.delete(Layout.IMPORTING);
        disk.syncDirectory(Layout.ROOT);
      }
    } catch (IOException e) {
      return; // no server starts as long as the file exists; the first failure is reported
    }
  }

  /** Deletes the files of an import, except {@code importing}. */
  private static void clear(Disk disk) throws IOException {
    for (String name : disk.list(Layout.ROOT)) {
      if (Layout.isState(name) || Layout.isUnfinished(name)) {
        Layout.delete(disk, Layout.ROOT, name);
      }
    }
  }
}
