package io.quorate.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.protocol.LogLimit;
import io.quorate.server.config.AuditConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the lines of the audit log on a thread of its own, and rotates the file.
 *
 * <p>The server never waits for this file. If the disk is too slow or full, lines are lost, and a
 * line with the operation {@code gap} counts them. Thread-safe.
 */
final class AuditFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

  private static final long WAITING_BYTES_MAX = 32 << 20;
  private static final long INTERVAL_MILLIS = 50;
  private static final int BATCH_CHARS = 64 << 10;

  /** The end of a file in which the last line is sought. */
  private static final int TAIL_BYTES = 4 << 20;

  private final Path file;
  private final AuditConfig config;
  private final ScheduledExecutorService thread;
  private final AuditLine.Position last;

  // Guarded by this.
  private List<AuditLine> waiting = new ArrayList<>();
  private long waitingBytes;
  private long lost;
  private long lostInAll;
  private @Nullable AuditLine lastLost;

  // Confined to the thread.
  private final LogLimit logLimit = new LogLimit(1, TimeUnit.MINUTES.toNanos(1));

  /**
   * Creates the file if it is missing.
   *
   * @throws UncheckedIOException if it cannot be written
   */
  AuditFile(Path file, AuditConfig config, String threadName) {
    this.file = file;
    this.config = config;
    try {
      Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
      append("");
      AuditLine.Position inFile = lastPosition(file);
      last =
          inFile.equals(AuditLine.Position.START) && Files.exists(renamed(1))
              ? lastPosition(renamed(1))
              : inFile;
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("audit.file " + file + " cannot be written: " + e, e));
    }
    thread =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread writer = new Thread(task, threadName);
              writer.setDaemon(true);
              return writer;
            });
    var unused =
        thread.scheduleWithFixedDelay(
            this::writeWaiting, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the position of the last line from before this start. */
  AuditLine.Position last() {
    return last;
  }

  private static AuditLine.Position lastPosition(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - TAIL_BYTES));
      return new String(in.readNBytes(TAIL_BYTES), UTF_8)
          .lines()
          .filter(line -> line.endsWith("}"))
          .map(AuditLine::positionOf)
          .filter(Objects::nonNull)
          .reduce(AuditLine.Position.START, (earlier, later) -> later);
    }
  }

  synchronized void add(AuditLine line) {
    if (waitingBytes > WAITING_BYTES_MAX) {
      lose(1, line);
    } else {
      boolean sameCaller =
          !waiting.isEmpty() && waiting.get(waiting.size() - 1).caller().equals(line.caller());
      waitingBytes += line.bytes() + (sameCaller ? 0 : line.callerBytes());
      waiting.add(line);
    }
  }

  private synchronized void lose(long lines, AuditLine newest) {
    lost += lines;
    lostInAll += lines;
    lastLost = newest;
  }

  /** Returns the number of lost lines since the start. */
  synchronized long lostLines() {
    return lostInAll;
  }

  private synchronized List<AuditLine> takeWaiting() {
    List<AuditLine> taken = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    return taken;
  }

  private void writeWaiting() {
    List<AuditLine> lines = takeWaiting();
    int written = 0;
    try {
      StringBuilder batch = new StringBuilder();
      for (int i = 0; i < lines.size(); i++) {
        batch.append(lines.get(i).toJson());
        if (batch.length() >= Math.min(BATCH_CHARS, config.fileBytes()) || i == lines.size() - 1) {
          append(batch.toString());
          batch.setLength(0);
          written = i + 1;
        }
      }
      writeGap();
    } catch (IOException e) {
      if (written < lines.size()) {
        lose(lines.size() - written, lines.get(lines.size() - 1));
      }
      if (logLimit.permits(System.nanoTime())) {
        LOG.error(
            "The audit log loses lines, because {} cannot be written: {}", file, e.toString());
      }
    }
  }

  private void writeGap() throws IOException {
    long count;
    AuditLine newest;
    synchronized (this) {
      count = lost;
      newest = lastLost;
    }
    if (count > 0 && newest != null) {
      append(
          AuditLine.gap(
                  newest.timeMillis(),
                  newest.zxid(),
                  count + " lines were lost, because the disk was too slow or full")
              .toJson());
      synchronized (this) {
        lost -= count;
      }
    }
  }

  /** Opens the file for each batch, so that other tools can move it away. */
  private void append(String text) throws IOException {
    if (Files.exists(file) && Files.size(file) >= config.fileBytes()) {
      rotate();
    }
    Set<OpenOption> options =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try (FileChannel out = FileChannel.open(file, options, ownerOnly())) {
      long size = out.size();
      ByteBuffer lastByte = ByteBuffer.wrap(new byte[] {'\n'});
      out.read(lastByte, Math.max(0, size - 1));
      // A crash or a full disk may have left half a line.
      ByteBuffer bytes = UTF_8.encode(lastByte.get(0) == '\n' ? text : "\n" + text);
      out.position(size);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
    }
  }

  private FileAttribute<?>[] ownerOnly() {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
        }
        : new FileAttribute<?>[0];
  }

  private void rotate() throws IOException {
    for (int age = config.filesKept(); age > 0; age--) {
      Path younger = age == 1 ? file : renamed(age - 1);
      if (Files.exists(younger)) {
        Files.move(younger, renamed(age), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path renamed(int age) {
    return file.resolveSibling(file.getFileName() + "." + age);
  }

  /** Writes the waiting lines, and ends the thread. */
  @Override
  public void close() {
    thread.execute(this::writeWaiting);
    thread.shutdown();
    try {
      thread.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
