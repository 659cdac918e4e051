package io.quorate.recipes.internal.disk;

import io.quorate.client.QuorateClient;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.async.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The directory with the local copy of one client. It decides when the client stops waiting for the
 * servers. A thread of its own accesses the files, so a slow disk delays only the callers of {@link
 * CopyFile#write}. Thread-safe.
 */
public final class CopyDirectory {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** A temporary file of this age was left by a crash. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  /** Runs the tasks that access files, one after another. */
  public interface Disk extends Executor {
    void schedule(long delayNanos, Runnable task);

    @Override
    default void execute(Runnable task) {
      schedule(0, task);
    }
  }

  private static final class Setting {
    volatile @Nullable CopyDirectory directory;
  }

  final Path path;
  final QuorateClient client;
  final Disk disk;
  private final Map<String, CopyFile> files = new ConcurrentHashMap<>();

  /** The client's last contact when a reader gave up. Until the next one, no reader waits. */
  private volatile @Nullable Long silentSinceNanos;

  private CopyDirectory(QuorateClient client, Path path, Disk disk) {
    this.disk = disk;
    this.client = client.spi().forRecipes();
    this.path = path;
    try {
      Files.delete(newTemporaryFile());
      deleteAbandonedFiles();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot write the local copy in %s. Choose a writable directory. %s".formatted(path, e),
          e);
    }
  }

  private static Disk ownThread() {
    ScheduledThreadPoolExecutor disk =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "quorate-local-copy");
              thread.setDaemon(true);
              return thread;
            });
    disk.setKeepAliveTime(1, TimeUnit.SECONDS);
    disk.allowCoreThreadTimeOut(true);
    return (delayNanos, task) -> {
      var unused = disk.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    };
  }

  /** Sets the directory for all views of a client. See {@code Quorate.keepLocalCopy}. */
  public static CopyDirectory open(QuorateClient client, Path directory) {
    return open(client, directory, ownThread());
  }

  /** For a client whose platform has other threads than those of the JVM. */
  public static CopyDirectory open(QuorateClient client, Path directory, Disk disk) {
    Path path = directory.toAbsolutePath().normalize();
    Setting setting = client.spi().shared(Setting.class, Setting::new);
    synchronized (setting) {
      CopyDirectory opened = setting.directory;
      if (opened == null) {
        opened = new CopyDirectory(client, path, disk);
        setting.directory = opened;
      } else if (!opened.path.equals(path)) {
        throw new IllegalStateException(
            "Cannot keep the local copy in %s, because the client already keeps it in %s."
                .formatted(path, opened.path));
      }
      return opened;
    }
  }

  /** Returns empty if the client keeps no local copy. */
  public static Optional<CopyDirectory> of(QuorateClient client) {
    return Optional.ofNullable(client.spi().shared(Setting.class, Setting::new).directory);
  }

  /** Returns the file for a subject, such as "config /limits". */
  public CopyFile file(String subject) {
    return files.computeIfAbsent(subject, missing -> new CopyFile(this, subject));
  }

  /** Writes the unsaved changes. Waits at most for the request timeout. */
  public void flush() {
    Waits.quietly(
        client,
        CompletableFuture.runAsync(() -> files.values().forEach(CopyFile::flush), disk),
        client.requestTimeout());
  }

  /** Lets readers use their files at once, until a server answers. */
  public void noServerAnswers() {
    silentSinceNanos = client.spi().lastContactNanos();
  }

  void serverAnswered() {
    silentSinceNanos = null;
  }

  /** Runs a task on the disk thread if the servers fall silent before they answer a request. */
  void onSilence(long askedNanos, CompletableFuture<?> answer, Runnable task) {
    if (answer.isDone()) {
      return;
    }
    ClientSpi spi = client.spi();
    long contactNanos = spi.lastContactNanos();
    long silenceNanos = Math.min(spi.nanoTime() - askedNanos, spi.nanoTime() - contactNanos);
    if (spi.isOutOfReach()
        || silenceNanos >= SILENCE_MAX.toNanos()
        || Objects.equals(silentSinceNanos, contactNanos)) {
      silentSinceNanos = contactNanos;
      disk.execute(task);
    } else {
      spi.schedule(POLL_INTERVAL, () -> onSilence(askedNanos, answer, task));
    }
  }

  /** Creates a file with a unique name that only its owner can read. */
  Path newTemporaryFile() throws IOException {
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path);
    }
    return Files.createTempFile(path, "quorate-copy-", ".tmp");
  }

  private void deleteAbandonedFiles() throws IOException {
    long limitMillis = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(path, "quorate-copy-*.tmp")) {
      for (Path each : found) {
        // These methods do not throw if the file has gone or belongs to another user.
        if (each.toFile().lastModified() < limitMillis) {
          var unused = each.toFile().delete();
        }
      }
    }
  }
}
