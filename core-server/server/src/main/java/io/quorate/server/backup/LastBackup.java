package io.quorate.server.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/**
 * The time of the last backup that a client has stored. A file in the data directory keeps it over
 * a restart. If the file is lost or damaged, the server reports that it has no backup. Thread-safe.
 */
public final class LastBackup {
  private final Path file;

  /** A sent backup does not count yet, because the client may be unable to write it. */
  private volatile @Nullable Instant sent;

  private volatile @Nullable Instant saved;

  public LastBackup(Path dataDir) {
    file = dataDir.resolve("last-backup");
    try {
      saved = Instant.parse(Files.readString(file).strip());
    } catch (IOException | DateTimeParseException e) {
      saved = null;
    }
  }

  void sent(Instant at) {
    sent = at;
  }

  synchronized boolean saved() throws IOException {
    Instant at = sent;
    if (at == null) {
      return false;
    }
    Path temporary = Files.writeString(file.resolveSibling("last-backup.new"), at + "\n");
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    saved = at;
    return true;
  }

  /** Returns the age in seconds; infinity if there is no backup. */
  public double ageSeconds() {
    Instant at = saved;
    return at == null
        ? Double.POSITIVE_INFINITY
        : (double) Duration.between(at, Instant.now()).toSeconds();
  }
}
