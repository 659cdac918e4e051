package io.quorate.server.storage.file;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.storage.DirectoryOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Finds out which server a data directory belongs to. */
public final class Owners {
  private Owners() {}

  /**
   * Reads a directory without changing or locking it.
   *
   * @return null if it belongs to no ensemble yet, or its superblock is damaged
   * @throws UncheckedIOException if the superblock cannot be read
   */
  public static @Nullable DirectoryOwner of(Path directory) {
    if (!RealDisk.isInitialized(directory)) {
      return null;
    }
    try {
      SuperblockFile file = SuperblockFile.open(RealDisk.openReadOnly(directory), damage -> {});
      if (file == null) {
        return null;
      }
      Superblock superblock = file.current();
      file.close();
      HardState hardState = superblock.hardState();
      Membership membership = hardState == null ? null : hardState.membership();
      return membership == null ? null : new DirectoryOwner(superblock.nodeId(), membership);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the superblock in " + directory + ": " + e, e);
    }
  }
}
