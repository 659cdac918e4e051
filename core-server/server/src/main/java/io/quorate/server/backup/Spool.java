package io.quorate.server.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file between a fast writer and a slow reader, which have a thread each. The writer
 * never waits for the reader. On Unix the file has no name, so even a crash leaves nothing behind.
 */
final class Spool extends OutputStream {
  private static final int PIECE_BYTES = 256 << 10;

  /** A writer that fails within this time fails before the first byte is sent. */
  private static final long HEAD_START_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final FileChannel file;

  // Guarded by this.
  private long size;
  private boolean ended;
  private @Nullable IOException failure;

  Spool(Path directory) throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile(directory, "backup-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
      file.write(rest);
    }
    synchronized (this) {
      size += length;
      notifyAll();
    }
  }

  /**
   * Tells the reader that no more bytes follow.
   *
   * @param cause thrown by {@link #copyTo}; null if the content is complete
   */
  synchronized void end(@Nullable IOException cause) {
    ended = true;
    failure = cause;
    notifyAll();
  }

  /** Copies the content while it grows, and returns after its end. */
  void copyTo(OutputStream out) throws IOException {
    try {
      awaitHeadStart();
      ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
      for (long sent = 0; awaitMoreThan(sent); sent += piece.position()) {
        file.read(piece.clear(), sent);
        out.write(piece.array(), 0, piece.position());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transfer was interrupted");
    }
  }

  private synchronized void awaitHeadStart() throws InterruptedException {
    long endNanos = System.nanoTime() + HEAD_START_NANOS;
    for (long left = HEAD_START_NANOS; !ended && left > 0; left = endNanos - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private synchronized boolean awaitMoreThan(long sent) throws IOException, InterruptedException {
    while (!ended && size <= sent) {
      wait();
    }
    if (failure != null) {
      throw failure;
    }
    return size > sent;
  }

  /** Deletes the file. The next write fails. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
