package io.quorate.server.adversary;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the stalls of the machine with two controls that do not use the servers. One thread only
 * pauses, and the other also syncs a small file on the disk of the servers.
 */
final class MachineStalls implements AutoCloseable {
  private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  /** If a round of a control takes longer than this, the excess counts as a stall. */
  private static final long USUAL_NANOS = Duration.ofMillis(50).toNanos();

  /** The sums of the stalls so far. */
  record Reading(long processorNanos, long diskNanos) {
    long millisSince(Reading earlier) {
      long nanos = Math.max(processorNanos - earlier.processorNanos, diskNanos - earlier.diskNanos);
      return Duration.ofNanos(nanos).toMillis();
    }
  }

  private final FileChannel file;
  private final Control processor;
  private final Control disk;
  private volatile boolean stopped;

  MachineStalls(Path directory) throws IOException {
    file = FileChannel.open(directory.resolve("control"), CREATE, WRITE);
    processor = new Control(() -> {});
    disk = new Control(this::sync);
  }

  private void sync() {
    try {
      file.write(ByteBuffer.allocate(1), 0);
      file.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Reading read() {
    return new Reading(processor.stalledNanos(), disk.stalledNanos());
  }

  private final class Control {
    private final Thread thread;
    private long roundStartNanos = System.nanoTime();
    private long earlierNanos;

    Control(Runnable work) {
      thread =
          new Thread(
              () -> {
                while (!stopped) {
                  LockSupport.parkNanos(PAUSE_NANOS);
                  work.run();
                  endRound();
                }
              },
              "control");
      thread.setDaemon(true);
      thread.start();
    }

    private synchronized void endRound() {
      earlierNanos = stalledNanos();
      roundStartNanos = System.nanoTime();
    }

    synchronized long stalledNanos() {
      return earlierNanos + Math.max(0, System.nanoTime() - roundStartNanos - USUAL_NANOS);
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    stopped = true;
    processor.thread.join();
    disk.thread.join();
    file.close();
  }
}
