package io.quorate.samples.benchmark;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A fault of the disk of a server. {@link MethodProbes} lets each sync call {@link #beforeSync},
 * which waits while a file names the fault and the process.
 */
public enum SickDisk {
  /** Each sync takes a second. */
  SLOW(TimeUnit.SECONDS.toNanos(1)),

  /** No sync ends. */
  HANGS(Long.MAX_VALUE);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final long syncNanos;

  SickDisk(long syncNanos) {
    this.syncNanos = syncNanos;
  }

  /** Delays a sync of this process if its disk has a fault. */
  public static void beforeSync() {
    long startNanos = System.nanoTime();
    for (SickDisk fault : values()) {
      Path file = fault.file(ProcessHandle.current().pid());
      while (Files.exists(file) && System.nanoTime() - startNanos < fault.syncNanos) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  /** Begins this fault at the servers with these process ids. Closing the result ends it. */
  public Closeable strike(List<Long> pids) throws IOException {
    for (long pid : pids) {
      Files.writeString(file(pid), "");
    }
    return () -> {
      for (long pid : pids) {
        Files.delete(file(pid));
      }
    };
  }

  private Path file(long pid) {
    return Path.of(System.getProperty("java.io.tmpdir"), "quorate-disk-" + pid + "-" + this);
  }
}
