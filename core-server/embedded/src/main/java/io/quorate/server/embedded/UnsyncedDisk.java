package io.quorate.server.embedded;

import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.ForwardingDisk;

/**
 * A disk that ignores requests to sync. Written data survives a crash of the process but not of the
 * machine, which is enough for tests.
 */
final class UnsyncedDisk extends ForwardingDisk {
  UnsyncedDisk(Disk disk) {
    super(disk);
  }

  @Override
  protected File wrap(String name, File file) {
    return new UnsyncedFile(file);
  }

  @Override
  public void syncDirectory(String name) {
    // The operating system writes it later.
  }

  private static final class UnsyncedFile extends ForwardingFile {
    UnsyncedFile(File file) {
      super(file);
    }

    @Override
    public void sync() {
      // The operating system writes it later.
    }
  }
}
