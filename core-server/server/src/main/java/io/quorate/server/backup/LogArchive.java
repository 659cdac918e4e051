package io.quorate.server.backup;

import io.quorate.data.internal.Zxid;
import io.quorate.protocol.LogLimit;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.ArchiveWriter;
import io.quorate.server.storage.file.StorageOptions;
import io.quorate.server.threads.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies committed entries to {@code log.archive.dir} on a thread of its own. A failure never stops
 * the server: the thread logs it and tries again. Does nothing without that setting.
 */
public final class LogArchive implements NodeObserver, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogArchive.class);

  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** Each new attempt reads whole segments. */
  private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** An archive on a file server can hang, which must not prevent a restart. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(2);

  private final ServerConfig config;
  private final Worker thread;
  private final LogLimit failures = new LogLimit(1, TimeUnit.MINUTES.toNanos(1));

  /** The newest entry that the server has applied. */
  private volatile long appliedZxid;

  /** The archive has all entries that the server had applied at this time. */
  private volatile long completeNanos = System.nanoTime();

  // Confined to the thread.
  private @Nullable ArchiveWriter writer;
  private long retryNanos = System.nanoTime();

  public LogArchive(ServerConfig config) {
    this.config = config;
    thread = new Worker("quorate-" + config.serverId() + "-archive");
    if (isOn()) {
      thread.every(INTERVAL, this::tick);
    }
  }

  private boolean isOn() {
    return config.storage().archiveDir() != null;
  }

  @Override
  public void applied(LogEntry entry, long digest) {
    appliedZxid = entry.zxid();
  }

  /** Returns the seconds since the archive was last up to date; NaN without an archive. */
  public double lagSeconds() {
    return isOn() ? (System.nanoTime() - completeNanos) / 1e9 : Double.NaN;
  }

  private void tick() {
    if (System.nanoTime() - retryNanos >= 0) {
      catchUp();
    }
  }

  private void catchUp() {
    long startNanos = System.nanoTime();
    boolean wasOpen = writer != null;
    try {
      copyUpTo(appliedZxid);
      completeNanos = startNanos;
    } catch (IOException | RuntimeException e) {
      closeWriter();
      if (wasOpen) {
        catchUp(); // a new writer also finds a history that the leader has sent meanwhile
        return;
      }
      retryNanos = System.nanoTime() + BACKOFF_NANOS;
      if (failures.permits(startNanos)) {
        LOG.warn("The log archive falls behind: {}; server={}", e.toString(), config.serverId());
      }
    }
  }

  private void copyUpTo(long zxid) throws IOException {
    Path directory = config.storage().archiveDir();
    if (directory == null || zxid == Zxid.NONE) {
      return;
    }
    if (writer == null) {
      writer =
          ArchiveWriter.open(
              config.dataDir(),
              directory,
              new StorageOptions(config.storage().segmentBytes(), 0),
              gap -> LOG.warn("{}; server={}", gap, config.serverId()));
    }
    while (writer.copyUpTo(zxid)) {
      continue;
    }
  }

  private void closeWriter() {
    ArchiveWriter open = writer;
    writer = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException | StorageException e) {
      LOG.warn("The log archive cannot be closed: {}; server={}", e.toString(), config.serverId());
    }
  }

  /** Archives the remaining entries, and waits for that for two seconds at most. */
  @Override
  public void close() {
    if (isOn()) {
      thread.execute(this::catchUp);
      thread.execute(this::closeWriter);
    }
    if (!thread.finish(CLOSE_MAX)) {
      LOG.warn(
          "The log archive falls behind: the server stops before the archive is complete;"
              + " server={}",
          config.serverId());
    }
  }
}
