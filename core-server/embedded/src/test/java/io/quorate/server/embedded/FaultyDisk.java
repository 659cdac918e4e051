package io.quorate.server.embedded;

import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** A disk that a test can make fail or look nearly full. Thread-safe. */
final class FaultyDisk extends ForwardingDisk {
  static final String SYNC_FAILURE = "Input/output error (injected)";
  static final String WRITE_FAILURE = "No space left on device (injected)";

  private final AtomicInteger failures = new AtomicInteger();
  private volatile boolean syncsFail;
  private volatile boolean writesFail;
  private volatile long usableBytes = Long.MAX_VALUE;

  FaultyDisk(Disk disk) {
    super(disk);
  }

  /** Makes all later syncs fail. */
  void failSyncs() {
    syncsFail = true;
  }

  /** Makes writes fail, or succeed again. */
  void failWrites(boolean fail) {
    writesFail = fail;
  }

  /** Sets the free space that the disk reports. */
  void sayUsable(long bytes) {
    usableBytes = bytes;
  }

  /** How often it has failed. */
  int failures() {
    return failures.get();
  }

  private void check(boolean fails, String how) throws IOException {
    if (fails) {
      failures.incrementAndGet();
      throw new IOException(how);
    }
  }

  @Override
  protected File wrap(String name, File file) {
    return new FaultyFile(file);
  }

  @Override
  public void syncDirectory(String name) throws IOException {
    check(syncsFail, SYNC_FAILURE);
    super.syncDirectory(name);
  }

  @Override
  public long usableBytes() throws IOException {
    return writesFail ? 0 : Math.min(usableBytes, super.usableBytes());
  }

  /** A file on this disk. */
  private final class FaultyFile extends ForwardingFile {
    FaultyFile(File file) {
      super(file);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
      check(writesFail, WRITE_FAILURE);
      super.write(offset, from);
    }

    @Override
    public void sync() throws IOException {
      check(syncsFail, SYNC_FAILURE);
      super.sync();
    }
  }
}
