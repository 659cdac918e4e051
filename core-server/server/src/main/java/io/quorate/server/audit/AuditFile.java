package io.quorate.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.protocol.LogLimit;
import io.quorate.server.config.AuditConfig;
import io.quorate.server.threads.Worker;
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
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies entries from the journal to the audit log on a thread of its own, and rotates the file.
 *
 * <p>The server never waits for this file. If the disk is too slow or full, lines are lost, and a
 * line with the operation {@code gap} counts them. Thread-safe.
 */
final class AuditFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final int BATCH_CHARS = 64 << 10;

  /** The end of a file in which the last line is sought. */
  private static final int TAIL_BYTES = 4 << 20;

  private final Path file;
  private final AuditConfig config;
  private final Worker thread;
  private final AuditLine.Position last;

  private final Journal journal;
  private final AtomicLong lostInAll = new AtomicLong();

  // Confined to the thread.
  private long lost;

  /** The entries of the journal that were written or counted as lost. */
  private long settled;

  private AuditLine.Position newest;
  private final LogLimit logLimit = new LogLimit(1, TimeUnit.MINUTES.toNanos(1));

  /**
   * Creates the file if it is missing.
   *
   * @throws UncheckedIOException if it cannot be written
   */
  AuditFile(Path file, AuditConfig config, Journal journal, String threadName) {
    this.journal = journal;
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
    newest = last;
    thread = new Worker(threadName);
    thread.every(INTERVAL, this::writeWaiting);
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

  /** Returns the number of lost lines since the start. */
  long lostLines() {
    return lostInAll.get();
  }

  private void writeWaiting() {
    // A failed run may have taken entries without writing them.
    lose(journal.takenCount() - settled);
    Journal.Unread unread;
    do {
      unread = journal.takeAudited();
      lose(unread.lost());
      write(unread.entries());
    } while (unread.lost() > 0 || !unread.entries().isEmpty());
  }

  private void lose(long lines) {
    lost += lines;
    settled += lines;
    lostInAll.addAndGet(lines);
  }

  private void write(List<JournalEntry> entries) {
    int written = 0;
    try {
      writeGap();
      StringBuilder batch = new StringBuilder();
      for (int i = 0; i < entries.size(); i++) {
        batch.append(AuditLine.of(entries.get(i)));
        if (batch.length() >= Math.min(BATCH_CHARS, config.fileBytes())
            || i == entries.size() - 1) {
          append(batch.toString());
          batch.setLength(0);
          settled += i + 1 - written;
          written = i + 1;
        }
      }
    } catch (IOException e) {
      lose(entries.size() - written);
      if (logLimit.permits(System.nanoTime())) {
        LOG.error(
            "The audit log loses lines, because {} cannot be written: {}", file, e.toString());
      }
    }
    if (!entries.isEmpty()) {
      JournalEntry entry = entries.get(entries.size() - 1);
      newest = new AuditLine.Position(entry.timeMillis(), entry.zxid());
    }
  }

  private void writeGap() throws IOException {
    if (lost > 0) {
      String detail =
          lost + " lines were lost, because the disk was too slow or full, or after an error";
      append(
          AuditLine.of(
              JournalEntry.ofEnsemble(
                  newest.timeMillis(), newest.zxid(), JournalEntry.GAP, detail)));
      lost = 0;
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
    if (!thread.finish(Duration.ofSeconds(2))) {
      LOG.error("The audit log loses lines, because the server stops before {} is written.", file);
    }
  }
}
