package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A disk whose writes can wait for free space instead of failing. A failed write can be repeated,
 * but a failed sync cannot (R16).
 */
public final class RetryingDisk extends ForwardingDisk {
  /** If a write fails with less free space, the disk is full. */
  private static final long FULL_BELOW_BYTES = 1 << 20;

  /** The error message of POSIX systems for a full disk. */
  private static final String NO_ROOM = "No space left on device";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private volatile BooleanSupplier waits = () -> false;

  public RetryingDisk(Disk disk) {
    super(disk);
  }

  /**
   * Lets writes wait from now on.
   *
   * @param whenFull whether a write to the full disk waits; called ten times a second by each
   *     waiting thread
   */
  public void waitForRoom(BooleanSupplier whenFull) {
    waits = whenFull;
  }

  private interface Change<T> {
    T run() throws IOException;
  }

  private <T> T retrying(Change<T> change) throws IOException {
    while (true) {
      try {
        return change.run();
      } catch (IOException e) {
        if (!isFull(e) || !waits.getAsBoolean()) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private boolean isFull(IOException failure) throws IOException {
    return String.valueOf(failure.getMessage()).contains(NO_ROOM)
        || usableBytes() < FULL_BELOW_BYTES;
  }

  @Override
  public void createDirectory(String name) throws IOException {
    retrying(
        () -> {
          super.createDirectory(name);
          return name;
        });
  }

  @Override
  public File create(String name) throws IOException {
    return retrying(() -> super.create(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    retrying(
        () -> {
          super.rename(from, to);
          return to;
        });
  }

  @Override
  protected File wrap(String name, File file) {
    return new RetryingFile(file);
  }

  private final class RetryingFile extends ForwardingFile {
    RetryingFile(File file) {
      super(file);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
      int start = from.position();
      retrying(
          () -> {
            super.write(offset + from.position() - start, from);
            return from;
          });
    }
  }
}
