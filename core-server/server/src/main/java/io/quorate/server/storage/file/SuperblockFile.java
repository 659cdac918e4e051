package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open file of the superblock. */
final class SuperblockFile {
  private final Disk.File file;
  private Superblock current;

  /**
   * The slot to write next. After opening, this is the newest one: its bytes may exist only in a
   * cache, but the older ones are certainly on the disk.
   */
  private int staleSlot;

  private SuperblockFile(Disk.File file, Superblock current, int staleSlot) {
    this.file = file;
    this.current = current;
    this.staleSlot = staleSlot;
  }

  /** Creates the file with two equal slots. */
  static SuperblockFile create(Disk disk, Superblock first) throws IOException {
    Layout.write(
        disk,
        Layout.ROOT,
        Layout.SUPERBLOCK,
        file -> {
          for (int i = 0; i < Superblock.SLOTS; i++) {
            file.write((long) i * Superblock.SLOT_BYTES, first.encode());
          }
        });
    return new SuperblockFile(disk.open(Layout.SUPERBLOCK), first, 0);
  }

  /**
   * Opens the file and reads its newest valid slot; null if there is none. Writes nothing.
   *
   * @throws StorageException if another version of Quorate wrote the directory
   */
  static @Nullable SuperblockFile open(Disk disk, Consumer<String> damage) throws IOException {
    if (!disk.list(Layout.ROOT).contains(Layout.SUPERBLOCK)) {
      FormatVersion.requireOfLogs(disk);
      return null;
    }
    Disk.File file = disk.open(Layout.SUPERBLOCK);
    SuperblockFile newest = null;
    for (int i = 0; i < Superblock.SLOTS; i++) {
      byte[] slot = new byte[Superblock.SLOT_BYTES];
      Layout.readFully(file, (long) i * slot.length, ByteBuffer.wrap(slot));
      try {
        Superblock found = Superblock.decode(slot);
        if (newest == null || found.sequence() > newest.current.sequence()) {
          newest = new SuperblockFile(file, found, i);
        }
      } catch (IllegalArgumentException e) {
        damage.accept("slot " + i + " is damaged: " + e.getMessage());
      } catch (StorageException e) {
        file.close();
        throw e;
      }
    }
    if (newest == null) {
      file.close();
      FormatVersion.requireOfLogs(disk);
    }
    return newest;
  }

  Superblock current() {
    return current;
  }

  /** Writes both slots durably, the older one first. */
  void save(Superblock superblock) throws IOException {
    for (int i = 0; i < Superblock.SLOTS; i++) {
      file.write((long) staleSlot * Superblock.SLOT_BYTES, superblock.encode());
      file.sync();
      staleSlot = (staleSlot + 1) % Superblock.SLOTS;
    }
    current = superblock;
  }

  void close() throws IOException {
    file.close();
  }
}
